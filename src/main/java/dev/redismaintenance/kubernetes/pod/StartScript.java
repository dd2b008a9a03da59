package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.pod.ShellSyntax.Command;
import dev.redismaintenance.kubernetes.pod.ShellSyntax.Pipeline;
import dev.redismaintenance.kubernetes.pod.ShellSyntax.Redirection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Follows the command of a container through its shell scripts to the start of the server. Nothing is executed: files
 * change only in {@link ContainerFiles}, and an unknown program has an unknown output. No condition is evaluated, so
 * every branch and every loop is followed once.
 */
final class StartScript implements ShellWords.Scope {
    private static final Set<String> SERVERS = Set.of("redis-server", "valkey-server", "redis-stack-server");
    private static final Set<String> SHELLS = Set.of("sh", "bash", "ash", "dash");
    private static final Set<String> DECLARATIONS = Set.of("export", "local", "readonly", "declare");
    /** These programs run a command that follows their own options. */
    private static final Set<String> WRAPPERS = Set.of(
            "exec",
            "env",
            "nohup",
            "nice",
            "tini",
            "dumb-init",
            "gosu",
            "su-exec",
            "setpriv",
            "taskset",
            "numactl",
            "busybox");

    private static final String ENTRYPOINT = "docker-entrypoint.sh";
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)([A-Za-z_]\\w*+)(\\+?)=(.*)");
    private static final Pattern COMMAND_OPTION = Pattern.compile("-[a-bd-z]*+c[a-z]*+");

    private final ContainerEnvironment environment;
    private final ContainerFiles files;
    private final ReadingLimits limits;
    private final BiConsumer<List<String>, String> server;
    private final Map<String, List<String>> variables = new HashMap<>();
    private final Map<String, Command> functions = new HashMap<>();
    /** The name of the running script, and its arguments. */
    private List<String> parameters = List.of("sh");

    /** @param server receives the arguments and the standard input of each start of a server */
    StartScript(
            ContainerEnvironment environment,
            ContainerFiles files,
            ReadingLimits limits,
            BiConsumer<List<String>, String> server) {
        this.environment = environment;
        this.files = files;
        this.limits = limits;
        this.server = server;
    }

    void follow() {
        List<String> command = environment.command();
        if (environment.container().getCommand().isEmpty()) {
            entrypoint(command, "");
        } else {
            run(command, "");
        }
    }

    /** The entry point of the official images starts the server if it gets only options or a configuration file. */
    private String entrypoint(List<String> arguments, String input) {
        if (!arguments.isEmpty()
                && (arguments.getFirst().startsWith("-") || arguments.getFirst().endsWith(".conf"))) {
            server.accept(arguments, input);
            return "";
        }
        return run(arguments, input);
    }

    @Override
    public List<String> variable(String name) {
        if (name.equals("@") || name.equals("*")) {
            return rest(parameters);
        }
        if (name.matches("\\d{1,4}")) {
            return parameters.stream().skip(Integer.parseInt(name)).limit(1).toList();
        }
        return variables.containsKey(name)
                ? variables.get(name)
                : environment.variable(name).stream().toList();
    }

    @Override
    public void assign(String name, String value) {
        variables.put(name, List.of(limits.counted(value)));
    }

    @Override
    public String outputOf(String script) {
        return pipelines(ShellSyntax.parse(script, limits), "");
    }

    private String pipelines(List<Pipeline> pipelines, String input) {
        return limits.nested(() -> {
            StringBuilder output = new StringBuilder();
            for (Pipeline pipeline : pipelines) {
                String piped = input;
                for (Command command : pipeline.commands()) {
                    piped = limits.counted(command(command, piped));
                }
                output.append(piped);
            }
            return output.toString();
        });
    }

    private String command(Command command, String piped) {
        limits.spend(ReadingLimits.STEPS_OF_COMMAND);
        return switch (command) {
            case ShellSyntax.Function function -> {
                functions.put(function.name(), function.body());
                yield "";
            }
            case ShellSyntax.Group group ->
                output(group.redirections(), pipelines(group.body(), input(group.redirections(), piped)));
            case ShellSyntax.Simple simple ->
                output(simple.redirections(), simple(simple.words(), input(simple.redirections(), piped)));
        };
    }

    private String input(List<Redirection> redirections, String piped) {
        String input = piped;
        for (Redirection one : redirections) {
            input = switch (one.operator()) {
                case "<" -> files.read(text(one.word())).orElse(ContainerEnvironment.UNKNOWN);
                case "<<<" -> text(one.word()) + "\n";
                case "<<", "<<-" -> document(one);
                default -> input;
            };
        }
        return input;
    }

    private String document(Redirection here) {
        String lines = here.document().stream().map(line -> line + "\n").collect(Collectors.joining());
        return here.word().chars().anyMatch(c -> "'\"\\".indexOf(c) >= 0)
                ? limits.counted(lines)
                : ShellWords.document(lines, this, limits);
    }

    private String output(List<Redirection> redirections, String text) {
        Optional<Redirection> last = redirections.reversed().stream()
                .filter(one -> one.operator().matches("[1&]?>[>|&]?"))
                .findFirst();
        last.filter(one -> !one.operator().endsWith("&") && !one.word().equals("/dev/null"))
                .ifPresent(one -> new FileCommands(files, this, limits)
                        .write(text(one.word()), text, one.operator().endsWith(">>")));
        return last.isPresent() ? "" : text;
    }

    private String simple(List<String> words, String input) {
        if (words.isEmpty()) {
            // This is $(< FILE).
            return input;
        }
        boolean declares = DECLARATIONS.contains(words.getFirst());
        List<String> expanded = new ArrayList<>();
        for (String word : declares ? rest(words) : words) {
            Matcher assignment = ASSIGNMENT.matcher(word);
            if (expanded.isEmpty() && assignment.matches()) {
                assign(assignment);
            } else if (!declares) {
                expanded.addAll(ShellWords.fields(word, this, limits));
            }
        }
        return run(expanded, input);
    }

    private void assign(Matcher assignment) {
        String name = assignment.group(1);
        String value = assignment.group(3);
        List<String> before = assignment.group(2).isEmpty() ? List.of() : variable(name);
        if (!value.startsWith("(") || !value.endsWith(")")) {
            assign(name, String.join(" ", before) + text(value));
            return;
        }
        limits.spend(before.size());
        List<String> elements = new ArrayList<>(before);
        ShellSyntax.parse(value.substring(1, value.length() - 1), limits).stream()
                .flatMap(line -> line.commands().stream())
                .flatMap(line -> line instanceof ShellSyntax.Simple simple ? simple.words().stream() : Stream.empty())
                .forEach(word -> elements.addAll(ShellWords.fields(word, this, limits)));
        variables.put(name, elements);
    }

    private String run(List<String> words, String input) {
        if (words.isEmpty()) {
            return "";
        }
        String program = ContainerFiles.nameOf(words.getFirst());
        List<String> arguments = rest(words);
        if (functions.containsKey(words.getFirst())) {
            return with(words, () -> command(functions.get(words.getFirst()), input));
        }
        if (SERVERS.contains(program)) {
            server.accept(arguments, input);
            return "";
        }
        if (FileCommands.NAMES.contains(program)) {
            return new FileCommands(files, this, limits).run(program, arguments, input);
        }
        if (WRAPPERS.contains(program)) {
            return limits.nested(() -> run(wrapped(arguments), input));
        }
        if (SHELLS.contains(program)) {
            return shell(arguments, input);
        }
        return builtIn(words.getFirst(), arguments)
                .or(() -> words.getFirst().contains("/") ? script(words, input) : Optional.empty())
                .orElseGet(() -> program.equals(ENTRYPOINT)
                        ? limits.nested(() -> entrypoint(arguments, input))
                        : ContainerEnvironment.UNKNOWN + "\n");
    }

    private Optional<String> builtIn(String name, List<String> arguments) {
        switch (name) {
            case "eval" -> {
                return Optional.of(outputOf(String.join(" ", arguments)));
            }
            case ".", "source" -> {
                return arguments.stream().findFirst().flatMap(files::read).map(this::outputOf);
            }
            case "cd" -> arguments.stream().findFirst().ifPresent(files::changeDirectory);
            case "shift" -> parameters = parameters.size() > 1 ? parameters.subList(1, parameters.size()) : parameters;
            case "set" -> {
                if (arguments.contains("--")) {
                    parameters = arguments.subList(arguments.indexOf("--"), arguments.size());
                }
            }
            case "[", "[[", "test", "true", ":" -> {}
            default -> {
                return Optional.empty();
            }
        }
        return Optional.of("");
    }

    /** The options of the wrappers differ. So the command begins at the first word that is a path or a known program. */
    private List<String> wrapped(List<String> arguments) {
        return arguments.stream()
                .dropWhile(word -> word.contains("=")
                        || !(word.contains("/")
                                || word.equals(ENTRYPOINT)
                                || SERVERS.contains(word)
                                || SHELLS.contains(word)
                                || WRAPPERS.contains(word)
                                || FileCommands.NAMES.contains(word)))
                .toList();
    }

    private String shell(List<String> arguments, String input) {
        int first = IntStream.range(0, arguments.size())
                .filter(i ->
                        !arguments.get(i).startsWith("-") && !arguments.get(i).equals("pipefail"))
                .findFirst()
                .orElse(arguments.size());
        List<String> operands = arguments.subList(first, arguments.size());
        if (operands.isEmpty()) {
            return outputOf(input);
        }
        if (arguments.subList(0, first).stream().noneMatch(COMMAND_OPTION.asMatchPredicate())) {
            return script(operands, input).orElse(ContainerEnvironment.UNKNOWN + "\n");
        }
        return with(operands.size() > 1 ? rest(operands) : List.of("sh"), () -> outputOf(operands.getFirst()));
    }

    private Optional<String> script(List<String> words, String input) {
        return files.read(words.getFirst())
                .map(text -> with(words, () -> pipelines(ShellSyntax.parse(text, limits), input)));
    }

    private String with(List<String> inner, Supplier<String> work) {
        List<String> outer = parameters;
        parameters = inner;
        String output = work.get();
        parameters = outer;
        return output;
    }

    private String text(String word) {
        return ShellWords.text(word, this, limits);
    }

    private static List<String> rest(List<String> words) {
        return words.subList(1, words.size());
    }
}
