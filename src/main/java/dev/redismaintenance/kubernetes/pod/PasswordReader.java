package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PasswordSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the keys of Secrets from which the server's own container may take its password, the likeliest first:
 *
 * <ol>
 * <li>the variable or file that follows {@code requirepass} in its command;</li>
 * <li>the variables of the well-known charts, and those of the command line clients, which probes use;</li>
 * <li>other variables that are named like a password, unless the name says that it is for something else.</li>
 * </ol>
 *
 * <p>Other containers do not count, because they may log in as another user or to another server. No Secret is read.
 */
public final class PasswordReader {
    private static final String FILE = "_FILE";
    private static final List<String> WELL_KNOWN = List.of(
            "REDIS_PASSWORD_FILE",
            "VALKEY_PASSWORD_FILE",
            "REDIS_PASSWORD",
            "VALKEY_PASSWORD",
            "REDISCLI_AUTH",
            "VALKEYCLI_AUTH");
    private static final Pattern PASSWORD =
            Pattern.compile("(?i)(?:.*_)?(?:PASSWORD|PASSWD|PASS|REQUIREPASS|AUTH)(?:_FILE)?");
    private static final Pattern PASSWORD_SUFFIX = Pattern.compile("[^_]*(?:_FILE)?$");
    /** valkey-operator names the user of {@code VALKEYCLI_AUTH} in {@code VALKEY_USER} ({@code valkeynode_resources.go}). */
    private static final List<String> WELL_KNOWN_USERS =
            List.of("VALKEY_USER", "REDIS_USER", "VALKEY_USERNAME", "REDIS_USERNAME");

    private static final Pattern OTHER_PURPOSE =
            Pattern.compile("(?i)TLS|SSL|CERT|(?:^|_)KEY_|SENTINEL|MASTER|PRIMARY|REPLICA|EXPORTER|METRICS");

    private static final String REQUIREPASS = "requirepass[\\s\"'\\\\]{1,20}";
    /** The forms are {@code $(NAME)} of Kubernetes, and {@code $NAME} and <code>${NAME}</code> of a shell. */
    private static final Pattern REQUIRED_VARIABLE = Pattern.compile(REQUIREPASS + "\\$[({]?(\\w+)");
    /** The forms are {@code $(cat FILE)}, {@code $(< FILE)} and backticks. The file is a path or a variable. */
    private static final Pattern REQUIRED_FILE =
            Pattern.compile(REQUIREPASS + "(?:\\$\\(|`) ?(?:cat |< ?)[\"']?(?:(/[\\w./-]+)|\\$[({]?(\\w+))");

    private final Container container;
    private final SecretMountResolver files;
    private final Map<String, EnvVar> variables = new LinkedHashMap<>();

    private PasswordReader(PodSpec pod, Container container) {
        this.container = container;
        this.files = new SecretMountResolver(pod, container);
        // If several variables have the same name, the last variable wins, as it does in the kubelet.
        container.getEnv().forEach(variable -> variables.put(variable.getName(), variable));
    }

    /** Returns an empty list if the spec does not show which container runs the Redis server. */
    public static List<PasswordSource> read(PodSpec pod) {
        return ServerContainerReader.container(pod)
                .map(server -> new PasswordReader(pod, server).sources())
                .orElse(List.of());
    }

    private List<PasswordSource> sources() {
        Stream<String> others = variables.keySet().stream()
                .filter(PASSWORD.asMatchPredicate())
                .filter(OTHER_PURPOSE.asPredicate().negate());
        Map<List<String>, PasswordSource> byKey = new LinkedHashMap<>();
        Stream.concat(required(), Stream.concat(WELL_KNOWN.stream(), others).flatMap(this::named))
                .forEach(source -> byKey.putIfAbsent(List.of(source.secret(), source.key()), source));
        return List.copyOf(byKey.values());
    }

    private Stream<PasswordSource> required() {
        String command = String.join(" ", container.getCommand()) + " " + String.join(" ", container.getArgs());
        return Stream.concat(
                REQUIRED_FILE.matcher(command).results().flatMap(this::requiredFile),
                REQUIRED_VARIABLE
                        .matcher(command)
                        .results()
                        .map(match -> match.group(1))
                        .filter(name -> !name.equals("cat"))
                        .flatMap(this::value));
    }

    private Stream<PasswordSource> requiredFile(MatchResult match) {
        String path = match.group(1);
        return path == null ? file(match.group(2)) : files.at(path, path).stream();
    }

    private Stream<PasswordSource> named(String name) {
        return (name.endsWith(FILE) ? file(name) : value(name)).map(source -> source.of(user(name)));
    }

    /**
     * Finds the user name that belongs to a password variable. A variable with the same prefix is preferred, such as
     * {@code APP_USER} for {@code APP_PASSWORD}.
     */
    private Optional<PasswordSource.User> user(String password) {
        String prefix = PASSWORD_SUFFIX.matcher(password).replaceFirst("");
        Stream<String> alike = Stream.of(prefix + "USER", prefix + "USERNAME").filter(name -> !prefix.isEmpty());
        return Stream.concat(alike, WELL_KNOWN.contains(password) ? WELL_KNOWN_USERS.stream() : Stream.empty())
                .filter(variables::containsKey)
                .flatMap(name -> isSet(variables.get(name).getValue())
                        ? Stream.<PasswordSource.User>of(new PasswordSource.User.Named(
                                variables.get(name).getValue()))
                        : value(name).<PasswordSource.User>map(PasswordSource.User.InSecret::new))
                .findFirst();
    }

    private Stream<PasswordSource> file(String name) {
        return Optional.ofNullable(variables.get(name)).map(EnvVar::getValue).stream()
                .flatMap(path -> files.at(path, name).stream());
    }

    /** A variable in {@code env} hides one from {@code envFrom}, and a later entry of {@code envFrom} hides an earlier one. */
    private Stream<PasswordSource> value(String name) {
        if (variables.containsKey(name)) {
            return Stream.ofNullable(variables.get(name).getValueFrom())
                    .map(EnvVarSource::getSecretKeyRef)
                    .filter(ref -> ref != null && isSet(ref.getName()) && isSet(ref.getKey()))
                    .map(ref -> new PasswordSource(name, ref.getName(), ref.getKey(), true));
        }
        List<EnvFromSource> lastFirst = new ArrayList<>(container.getEnvFrom());
        Collections.reverse(lastFirst);
        return lastFirst.stream().flatMap(source -> fromAllKeys(source, name).stream());
    }

    private static Optional<PasswordSource> fromAllKeys(EnvFromSource source, String name) {
        String prefix = Optional.ofNullable(source.getPrefix()).orElse("");
        return Optional.ofNullable(source.getSecretRef())
                .filter(ref -> isSet(ref.getName()) && name.startsWith(prefix))
                .map(ref -> new PasswordSource(name, ref.getName(), name.substring(prefix.length()), false));
    }

    private static boolean isSet(String text) {
        return text != null && !text.isEmpty();
    }
}
