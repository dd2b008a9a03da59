package dev.redismaintenance.kubernetes.pod;

import java.util.Map;

/** Gives the keys and values of the ConfigMaps and Secrets that a pod refers to. */
public interface ReferencedObjects {
    enum Kind {
        ConfigMap,
        Secret
    }

    record Name(Kind kind, String name) {
        @Override
        public String toString() {
            return kind + " " + name;
        }
    }

    /** @param certain false if the pod takes all keys of the object, so that this key may not exist */
    record ObjectKey(Name object, String key, boolean certain) {
        @Override
        public String toString() {
            return object + ", key " + key;
        }
    }

    /** Returns no keys for an object that is missing or cannot be read. The implementation reports that. */
    Map<String, String> keysOf(Name object);
}
