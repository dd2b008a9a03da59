package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.Listener;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.pod.ConfigurationReader;
import dev.redismaintenance.kubernetes.pod.ConfigurationReader.Password;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the configuration files of pods, at most once for each pod in one observation. The pod cache keeps no commands
 * and volumes. So a pod's spec is fetched when it is first needed, and then kept, because these parts cannot change.
 */
final class PodConfigurations {
    private final SecretValues objects;
    private final AcceptedCredentials<PodSpec> specs;
    private final Map<String, Reading<List<Password>>> passwords = new ConcurrentHashMap<>();
    private final Map<String, Reading<Optional<Listener>>> listeners = new ConcurrentHashMap<>();

    /** @param problems a sentence for each reason why the result may be incomplete */
    record Reading<T>(T found, List<String> problems) {}

    private interface Reader<T> {
        T read(PodSpec pod, ReferencedObjects objects) throws ConfigurationReader.TooLarge;
    }

    PodConfigurations(SecretValues objects, AcceptedCredentials<PodSpec> specs) {
        this.objects = objects;
        this.specs = specs;
    }

    Reading<List<Password>> passwords(PodFacts pod) {
        return passwords.computeIfAbsent(pod.uid(), uid -> read(pod, ConfigurationReader::passwords, List.of()));
    }

    Reading<Optional<Listener>> listener(PodFacts pod) {
        return listeners.computeIfAbsent(pod.uid(), uid -> read(pod, ConfigurationReader::listener, Optional.empty()));
    }

    private <T> Reading<T> read(PodFacts pod, Reader<T> reader, T nothing) {
        Optional<PodSpec> spec = pod.reach().container().mayHaveConfiguration()
                ? specs.of(pod).or(() -> objects.specOf(pod))
                : Optional.empty();
        if (spec.isEmpty()) {
            return new Reading<>(nothing, List.of());
        }
        specs.remember(pod, spec.get());
        List<String> problems = new ArrayList<>();
        try {
            return new Reading<>(reader.read(spec.get(), object -> keysOf(object, problems)), problems);
        } catch (ConfigurationReader.TooLarge e) {
            return new Reading<>(
                    nothing, List.of("The operator does not read the pod's configuration, because " + e.getMessage()));
        }
    }

    private Map<String, String> keysOf(ReferencedObjects.Name object, List<String> problems) {
        try {
            return objects.keysOf(object).orElseThrow(() -> new InvalidConnection("it does not exist"));
        } catch (InvalidConnection e) {
            problems.add("Its pod refers to the " + object + ", but " + e.getMessage());
            return Map.of();
        }
    }
}
