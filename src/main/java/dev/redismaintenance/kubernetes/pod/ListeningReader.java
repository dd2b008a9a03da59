package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.Listening;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * At which port does a pod's server listen, and does it speak TLS there? Only what the pod's spec says plainly counts:
 *
 * <ol>
 * <li>The container is the only one, else the only one that runs {@code redis-server} or {@code valkey-server}, else the only one
 *     with an image of that name, else the only one with a port of a client port's name, or 6379.</li>
 * <li>Its words {@code --port}, {@code --tls-port} and {@code --tls-cluster}, said once each. Of two ports, the one at which the
 *     servers speak with each other.</li>
 * <li>Else the one container port with a name of a client port, else the only one that is no bus port and no other program's. What is
 *     called {@code cluster} may be either: a bus port is 10000 above the other, and so above 10000.</li>
 * <li>A variable such as {@code REDIS_TLS_ENABLED} says that this port has TLS.</li>
 * </ol>
 *
 * <p>What the words are besides may be secret, so no other word is kept or told. No Secret and no ConfigMap is read.
 */
final class ListeningReader {
    private static final Pattern SERVER = Pattern.compile("(?:.*/)?(?:redis|valkey)-server");
    private static final Pattern IMAGE = Pattern.compile("(?:.*/)?(?:redis|valkey)(?:-cluster|-stack-server|-bundle)?(?:[:@].*)?", Pattern.DOTALL);
    private static final Pattern CLIENT = Pattern.compile("(?:tcp-)?(?:redis|valkey|client)(?:-(?:client|server|port|tls))?");
    private static final Pattern OTHERS = Pattern.compile(".*(?:bus|gossip|metric|export|http|sentinel|health|prom).*");
    private static final Pattern CLUSTER = Pattern.compile(".*cluster.*");
    /** Between the words of a script; quotes stand around them. */
    private static final Pattern BETWEEN = Pattern.compile("[\\s;&|'\"]+");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,5}");
    /** Those of Bitnami's charts, valkey-operator and the redis-operator of OT-CONTAINER-KIT. */
    private static final List<String> TLS_SWITCHES = List.of("REDIS_TLS_ENABLED", "VALKEY_TLS_ENABLED", "TLS_MODE");
    private static final Pattern ON = Pattern.compile("(?i)yes|true|1");
    private static final int BUS = 10_000;
    private static final int CUSTOMARY = 6379;

    private final Container container;
    private final List<String> words;

    private ListeningReader(Container container, List<String> words) {
        this.container = container;
        this.words = words;
    }

    /** Reads these words in place of the container's command. */
    static Listening read(Container container, List<String> words) {
        return new ListeningReader(container, words).read();
    }

    static Listening read(List<Container> containers) {
        List<Container> servers = servers(containers);
        return servers.size() == 1 ? read(servers.get(0), words(servers.get(0)))
                : new Listening(Optional.empty(), false, "its containers " + containers.stream().map(Container::getName).collect(Collectors.joining(", "))
                        + " leave open which of them is the server");
    }

    /** Those that may be the server's: one where the spec says it plainly. */
    static List<Container> servers(List<Container> containers) {
        if (containers.size() == 1) {
            return containers;
        }
        return Stream.<Predicate<Container>>of(c -> runsServer(words(c)), ListeningReader::startsByItself,
                ListeningReader::hasServersImage, ListeningReader::hasClientPort)
                .map(sign -> containers.stream().filter(sign).toList()).filter(those -> !those.isEmpty()).findFirst().orElse(List.of());
    }

    private static boolean hasServersImage(Container container) {
        return container.getImage() != null && IMAGE.matcher(container.getImage()).matches();
    }

    static boolean hasClientPort(Container container) {
        return container.getPorts().stream().anyMatch(p -> Integer.valueOf(CUSTOMARY).equals(p.getContainerPort())
                || p.getName() != null && CLIENT.matcher(p.getName()).matches());
    }

    private static boolean runsServer(List<String> words) {
        return words.stream().anyMatch(w -> SERVER.matcher(w).matches());
    }

    static List<String> words(Container container) {
        Map<String, String> environment = container.getEnv().stream().filter(e -> e.getValue() != null)
                .collect(Collectors.toMap(e -> "$(" + e.getName() + ")", e -> e.getValue(), (a, b) -> b));
        return Stream.concat(container.getCommand().stream(), container.getArgs().stream()).flatMap(BETWEEN::splitAsStream)
                .map(word -> environment.getOrDefault(word, word)).filter(word -> !word.isEmpty()).toList();
    }

    /** The last variable of a name wins, as in the kubelet. */
    static Optional<String> variable(Container container, String name) {
        return container.getEnv().stream().filter(one -> name.equals(one.getName())).reduce((first, last) -> last).map(EnvVar::getValue);
    }

    private Listening read() {
        List<String> plain = values("--port");
        List<String> tls = values("--tls-port");
        boolean tlsCluster = values("--tls-cluster").equals(List.of("yes"));
        if (doubtful(plain) || doubtful(tls)) {
            // a variable's value may stand in a Secret, and the port beside it
            Optional<Listening> beside = Optional.of(declared(0, Optional.of("--tls-cluster yes").filter(said -> tlsCluster)))
                    .filter(d -> plain.size() == 1 && tls.isEmpty() && d.port().isPresent());
            return beside.orElseGet(() -> unclear(false, "the arguments of container " + container.getName()
                    + " say --port or --tls-port more than once, or not as a number"));
        }
        boolean noPlain = plain.contains("0");
        if (port(tls) > 0 && (noPlain || tlsCluster)) {
            return plain(port(tls), true, "--tls-port " + port(tls) + " and " + (noPlain ? "--port 0" : "--tls-cluster yes"));
        }
        if (port(plain) > 0) {
            return plain(port(plain), false, "--port " + port(plain));
        }
        if (noPlain) {
            return unclear(true, "container " + container.getName() + " has --port 0 and no --tls-port");
        }
        Optional<String> variable = TLS_SWITCHES.stream()
                .filter(name -> tls.isEmpty() && variable(container, name).filter(ON.asMatchPredicate()).isPresent()).findFirst();
        return declared(port(tls), tlsCluster ? Optional.of("--tls-cluster yes") : variable);
    }

    /** @param besides a port at which it listens as well, but not this one; 0 is none */
    private Listening declared(int besides, Optional<String> tlsBy) {
        boolean tls = tlsBy.isPresent();
        Map<Integer, String> ports = new TreeMap<>();
        container.getPorts().stream().filter(p -> p.getContainerPort() != null && p.getContainerPort() != besides)
                .filter(p -> p.getProtocol() == null || p.getProtocol().equals("TCP"))
                .forEach(p -> ports.merge(p.getContainerPort(), Optional.ofNullable(p.getName()).orElse(""), (a, b) -> CLIENT.matcher(a).matches() ? a : b));
        List<Integer> named = ports.keySet().stream().filter(p -> CLIENT.matcher(ports.get(p)).matches()).toList();
        List<Integer> possible = named.isEmpty() ? ports.keySet().stream()
                .filter(p -> !OTHERS.matcher(ports.get(p)).matches() && !ports.containsKey(p - BUS))
                .filter(p -> p <= BUS || !CLUSTER.matcher(ports.get(p)).matches()).toList() : named;
        if (possible.size() == 1) {
            int port = possible.get(0);
            return plain(port, tls, (named.isEmpty() ? "the only client port " + port : "the port " + ports.get(port) + " (" + port + ")")
                    + tlsBy.map(by -> " and " + by).orElse(""));
        }
        return unclear(tls, "container " + container.getName() + (possible.isEmpty() ? " declares no client port" : " declares the ports " + possible));
    }

    private Listening plain(int port, boolean tls, String what) {
        return new Listening(Optional.of(port), tls, what + " of container " + container.getName(), keepsData());
    }

    private Listening unclear(boolean tls, String why) {
        return new Listening(Optional.empty(), tls, why, keepsData());
    }

    private boolean keepsData() {
        return (runsServer(words) || startsByItself(container)) && !words.contains("--sentinel");
    }

    /** The images of the servers start one where they are told nothing else: no program, only its options or its file. */
    private static boolean startsByItself(Container container) {
        return hasServersImage(container) && container.getCommand().isEmpty()
                && container.getArgs().stream().findFirst().filter(first -> !first.startsWith("-") && !first.endsWith(".conf")).isEmpty();
    }

    /** What follows the option, each once. */
    private List<String> values(String option) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).equals(option)) {
                values.add(i + 1 < words.size() ? words.get(i + 1) : "");
            }
        }
        return List.copyOf(new TreeSet<>(values));
    }

    private static boolean doubtful(List<String> values) {
        return values.size() > 1 || values.stream().anyMatch(v -> !NUMBER.matcher(v).matches() || Integer.parseInt(v) > 65_535);
    }

    private static int port(List<String> values) {
        return values.isEmpty() ? 0 : Integer.parseInt(values.get(0));
    }
}
