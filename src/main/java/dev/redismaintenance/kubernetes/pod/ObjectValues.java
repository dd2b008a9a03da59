package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Name;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.ObjectKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** Reads keys of ConfigMaps and Secrets for one pod, and notes which were used, so that a password's source can be named. */
final class ObjectValues {
    private final ReferencedObjects objects;
    private final Map<Name, Map<String, String>> known = new HashMap<>();
    private final SequencedMap<ObjectKey, String> used = new LinkedHashMap<>();

    ObjectValues(ReferencedObjects objects) {
        this.objects = objects;
    }

    Map<String, String> of(Name object) {
        if (!known.containsKey(object) && known.size() == ReadingLimits.MOST_OBJECTS) {
            throw new ReadingLimits.Exceeded(
                    "it needs more than " + ReadingLimits.MOST_OBJECTS + " ConfigMaps and Secrets");
        }
        return known.computeIfAbsent(object, objects::keysOf);
    }

    Optional<String> of(ObjectKey key) {
        Optional<String> value = Optional.ofNullable(of(key.object()).get(key.key()));
        value.ifPresent(text -> used.putLast(key, text));
        return value;
    }

    /** Returns the keys that were read, the last one first. */
    SequencedMap<ObjectKey, String> used() {
        return used.reversed();
    }
}
