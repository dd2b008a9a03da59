package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.TlsFiles;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes the shell commands that a person can run to send Redis commands to servers. The shell commands take the
 * password from the pod's own environment or files, or else from the person's shell, so no message contains a password.
 */
public final class CliCommand {
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_]\\w*");
    /** The password passes through standard input, because the arguments of {@code kubectl exec} appear in the audit log. */
    private static final String FROM_PERSON = "printf '%s\\n' \"${PASSWORD:?set it to the present password}\"";

    private static final String FROM_INPUT = "IFS= read -r REDISCLI_AUTH || exit; export REDISCLI_AUTH; ";

    private CliCommand() {}

    /** Returns a shell command that runs redis-cli or valkey-cli with these arguments in each server's pod. */
    public static String on(Collection<Member> servers, String words) {
        return script(servers, "", true, cli -> cli + " " + words);
    }

    /**
     * Returns the command that runs a script in the container of each server.
     *
     * @param input a shell command whose output the script reads, or an empty text
     * @param verifies whether the client checks the certificate of the server
     * @param script builds the script from the command line that starts redis-cli or valkey-cli
     */
    public static String script(
            Collection<Member> servers, String input, boolean verifies, UnaryOperator<String> script) {
        Map<String, List<String>> pods = new LinkedHashMap<>();
        boolean asks = servers.stream().anyMatch(server -> server.credentials().fromFile());
        servers.stream().sorted(Comparator.comparing(Member::name)).forEach(server -> {
            Reach reach = server.pod().orElseThrow().reach();
            String login = server.credentials().fromFile() ? FROM_INPUT : (asks ? "read -r _; " : "") + password(reach);
            String arguments =
                    option("-n", Optional.of(reach.container().namespace()).filter(name -> !name.isEmpty()))
                            + option("-c", reach.container().name())
                            + " -- sh -c " + ShellText.quote(login + script.apply(cli(server, reach, verifies)));
            pods.computeIfAbsent(arguments, none -> new ArrayList<>()).add(ShellText.quote(server.name()));
        });
        String piped = !asks ? input : input.isEmpty() ? FROM_PERSON : "{ " + FROM_PERSON + "; " + input + "; }";
        String exec = piped.isEmpty() ? "kubectl exec " : piped + " | kubectl exec -i ";
        return pods.entrySet().stream()
                .map(e -> e.getValue().size() == 1
                        ? exec + e.getValue().get(0) + e.getKey()
                        : "for pod in " + String.join(" ", e.getValue()) + "; do " + exec + "$pod" + e.getKey()
                                + "; done")
                .collect(Collectors.joining("; "));
    }

    private static String cli(Member server, Reach reach, boolean verifies) {
        String program = server.report()
                        .filter(report -> report.flavour().equals("valkey"))
                        .isPresent()
                ? "valkey-cli"
                : "redis-cli";
        Optional<String> user = source(reach)
                .filter(source -> !server.credentials().fromFile())
                .flatMap(PasswordSource::user)
                .filter(PasswordSource.User.Named.class::isInstance)
                .map(named -> ((PasswordSource.User.Named) named).name());
        boolean tls = reach.listening().tls()
                || server.setting(Setting.TLS_REPLICATION).equals(Optional.of("yes"));
        return program + " -p "
                + reach.listening().port().orElse(server.address().port()) + option("--user", user)
                + (tls ? tls(reach.container().tls(), verifies) : "");
    }

    private static String tls(TlsFiles files, boolean verifies) {
        Optional<String> authority = files.authority().filter(file -> verifies).map(TlsFiles.File::path);
        return " --tls" + (authority.isPresent() ? option("--cacert", authority) : " --insecure")
                + option("--cert", files.certificate().map(TlsFiles.File::path))
                + option("--key", files.key().map(TlsFiles.File::path));
    }

    private static String password(Reach reach) {
        return source(reach)
                .map(PasswordSource::usedAs)
                .map(name -> "export REDISCLI_AUTH=\"" + value(name) + "\"; ")
                .orElse("");
    }

    private static String value(String usedAs) {
        if (usedAs.startsWith("/")) {
            return "$(cat " + ShellText.quote(usedAs) + ")";
        }
        return usedAs.endsWith("_FILE") ? "$(cat \"$" + usedAs + "\")" : "$" + usedAs;
    }

    /**
     * Returns the likeliest source of the server's password that a shell can read: a file, or a variable with a valid
     * name.
     */
    public static Optional<PasswordSource> source(Reach reach) {
        return reach.passwords().stream()
                .filter(source -> source.usedAs().startsWith("/")
                        || VARIABLE.matcher(source.usedAs()).matches())
                .min(Comparator.comparing(source -> !source.certain()));
    }

    private static String option(String name, Optional<String> value) {
        return value.map(text -> " " + name + " " + ShellText.quote(text)).orElse("");
    }
}
