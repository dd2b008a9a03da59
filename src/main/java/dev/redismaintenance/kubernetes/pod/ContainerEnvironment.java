package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Kind;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Name;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.ObjectKey;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives a container's variables and command as the kubelet does. An object is read only if one of its values is needed. */
record ContainerEnvironment(Container container, ObjectValues values, ReadingLimits limits) {
    /** Stands for a text that the pod's spec does not explain, such as the output of a program. It is no Unicode character. */
    static final String UNKNOWN = "\uFFFF";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([\\w.-]+)\\)");

    Optional<String> variable(String name) {
        return variable(name, container.getEnv().size());
    }

    List<String> command() {
        return Stream.concat(container.getCommand().stream(), container.getArgs().stream())
                .map(word -> expanded(word, container.getEnv().size()))
                .toList();
    }

    /** A value can refer only to the variables before it, and {@code env} hides {@code envFrom}. */
    private Optional<String> variable(String name, int before) {
        limits.spend(before);
        for (int i = before - 1; i >= 0; i--) {
            EnvVar variable = container.getEnv().get(i);
            if (name.equals(variable.getName())) {
                return variable.getValueFrom() == null
                        ? Optional.of(expanded(Objects.requireNonNullElse(variable.getValue(), ""), i))
                        : from(variable.getValueFrom());
            }
        }
        return container.getEnvFrom().reversed().stream()
                .map(source -> fromAllKeys(source, name))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> from(EnvVarSource source) {
        if (source.getSecretKeyRef() != null) {
            return value(
                    Kind.Secret,
                    source.getSecretKeyRef().getName(),
                    source.getSecretKeyRef().getKey());
        }
        if (source.getConfigMapKeyRef() != null) {
            return value(
                    Kind.ConfigMap,
                    source.getConfigMapKeyRef().getName(),
                    source.getConfigMapKeyRef().getKey());
        }
        return Optional.of(UNKNOWN);
    }

    private Optional<String> fromAllKeys(EnvFromSource source, String name) {
        String prefix = Objects.requireNonNullElse(source.getPrefix(), "");
        if (!name.startsWith(prefix)) {
            return Optional.empty();
        }
        String key = name.substring(prefix.length());
        return source.getSecretRef() != null
                ? value(Kind.Secret, source.getSecretRef().getName(), key)
                : Optional.ofNullable(source.getConfigMapRef())
                        .flatMap(map -> value(Kind.ConfigMap, map.getName(), key));
    }

    private Optional<String> value(Kind kind, String object, String key) {
        return object == null || object.isEmpty() || key == null
                ? Optional.empty()
                : values.of(new ObjectKey(new Name(kind, object), key, true));
    }

    /** The kubelet leaves a reference to an unknown variable as it is, and turns {@code $$} into {@code $}. */
    private String expanded(String text, int before) {
        return limits.nested(() -> REFERENCE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(limits.counted(
                        found.group(1) == null
                                ? "$"
                                : variable(found.group(1), before).orElse(found.group())))));
    }
}
