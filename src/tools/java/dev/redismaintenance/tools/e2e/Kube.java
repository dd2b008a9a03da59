package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Kubectl;
import java.util.stream.Stream;

/** {@code kubectl}, of the PATH or beside the API server's programs, in the namespace of the servers. */
final class Kube {
    /** Of the servers; the one that the operator serves. */
    static final String NAMESPACE = "redis-maintenance-e2e-caches";
    static final String PROGRAM = Cli.onPath("kubectl") ? "kubectl" : Kubectl.program();

    private Kube() {
    }

    /** A command of the whole cluster. */
    static String ctl(String... arguments) {
        return Cli.quiet(command(arguments));
    }

    static String in(String... arguments) {
        return Cli.quiet(command(namespaced(arguments)));
    }

    static void apply(String manifest) {
        Cli.given(manifest, command(namespaced("apply", "-f", "-")));
    }

    static void post(String path, String body, String... options) {
        Cli.given(body, command(Stream.concat(Stream.of(options), Stream.of("create", "--raw", path, "-f", "-")).toArray(String[]::new)));
    }

    /** As a person types it, and shown. */
    static String typed(String... arguments) {
        Cli.say("$ kubectl %s", String.join(" ", arguments));
        return ctl(arguments);
    }

    /** The same, with what it writes as errors: of evictions that are refused it tells there. */
    static String typedWithErrors(String... arguments) {
        Cli.say("$ kubectl %s", String.join(" ", arguments));
        return Cli.quiet(Stream.concat(Stream.of("sh", "-c", "exec \"$@\" 2>&1", "sh"), Stream.of(command(arguments)))
                .toArray(String[]::new));
    }

    private static String[] namespaced(String... arguments) {
        return Stream.concat(Stream.of("--namespace", NAMESPACE), Stream.of(arguments)).toArray(String[]::new);
    }

    private static String[] command(String... arguments) {
        return Stream.concat(Stream.of(PROGRAM), Stream.of(arguments)).toArray(String[]::new);
    }
}
