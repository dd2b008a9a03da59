package dev.redismaintenance.kubernetes.pod;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Imitates the programs with which start scripts put a configuration file together. They act on {@link ContainerFiles}. */
record FileCommands(ContainerFiles files, ShellWords.Scope scope, ReadingLimits limits) {
    static final Set<String> NAMES =
            Set.of("cat", "cp", "mv", "ln", "install", "echo", "printf", "tee", "sed", "envsubst");

    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{([A-Za-z_]\\w*+)}|([A-Za-z_]\\w*+))");
    private static final Pattern CONVERSION = Pattern.compile("%[sdb%]");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([nt\\\\])");

    /** Returns what the program writes to its standard output. */
    String run(String program, List<String> arguments, String input) {
        List<String> operands = arguments.stream()
                .filter(word -> word.equals("-") || !word.startsWith("-"))
                .toList();
        return switch (program) {
            case "cat" -> joined(operands, input);
            case "echo" -> echo(arguments);
            case "printf" ->
                arguments.isEmpty() ? "" : printf(arguments.getFirst(), arguments.subList(1, arguments.size()));
            case "tee" -> {
                operands.forEach(file -> write(file, input, arguments.contains("-a")));
                yield input;
            }
            case "sed" -> sed(arguments, input);
            case "envsubst" -> envsubst(operands, input);
            default -> {
                copy(operands);
                yield "";
            }
        };
    }

    void write(String file, String text, boolean appends) {
        files.write(file, (appends ? files.read(file).orElse("") : "") + text);
    }

    /** A file of the image is an unknown line. */
    private String joined(List<String> operands, String input) {
        return operands.isEmpty()
                ? input
                : operands.stream()
                        .flatMap(glob -> files.matching(glob).stream())
                        .map(file -> file.equals("-")
                                ? limits.counted(input)
                                : files.read(file).orElse(ContainerEnvironment.UNKNOWN + "\n"))
                        .collect(Collectors.joining());
    }

    private static String echo(List<String> arguments) {
        String options = arguments.stream()
                .findFirst()
                .filter(word -> word.matches("-[ne]{1,2}"))
                .orElse("");
        String text = String.join(" ", arguments.subList(options.isEmpty() ? 0 : 1, arguments.size()));
        return (options.contains("e") ? unescaped(text) : text) + (options.contains("n") ? "" : "\n");
    }

    /** The format is used again while arguments are left. */
    private String printf(String format, List<String> arguments) {
        Iterator<String> next = arguments.iterator();
        StringBuilder output = new StringBuilder();
        do {
            output.append(CONVERSION
                    .matcher(unescaped(limits.counted(format)))
                    .replaceAll(found -> Matcher.quoteReplacement(
                            found.group().equals("%%") ? "%" : next.hasNext() ? next.next() : "")));
        } while (next.hasNext() && format.contains("%s"));
        return output.toString();
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(found.group().translateEscapes()));
    }

    private String envsubst(List<String> operands, String input) {
        Set<String> only = operands.stream()
                .flatMap(list -> VARIABLE.matcher(list).results())
                .map(found -> found.group(1) == null ? found.group(2) : found.group(1))
                .collect(Collectors.toSet());
        return VARIABLE.matcher(limits.counted(input)).replaceAll(found -> {
            String name = found.group(1) == null ? found.group(2) : found.group(1);
            boolean replaced = operands.isEmpty() || only.contains(name);
            return Matcher.quoteReplacement(
                    limits.counted(replaced ? String.join(" ", scope.variable(name)) : found.group()));
        });
    }

    private String sed(List<String> arguments, String input) {
        List<String> scripts = new ArrayList<>();
        List<String> operands = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            if (!arguments.get(i).startsWith("-")) {
                (i > 0 && arguments.get(i - 1).equals("-e") ? scripts : operands).add(arguments.get(i));
            }
        }
        if (scripts.isEmpty() && !operands.isEmpty()) {
            scripts.add(operands.removeFirst());
        }
        boolean extended = arguments.stream().anyMatch(word -> word.matches("-[Er]i?"));
        if (arguments.stream().noneMatch(word -> word.matches("(?s)-[Er]?i.*|--in-place.*"))) {
            return edited(scripts, extended, joined(operands, input));
        }
        operands.forEach(file ->
                files.read(file).ifPresent(text -> files.write(file, edited(scripts, extended, text))));
        return "";
    }

    private String edited(List<String> scripts, boolean extended, String text) {
        String result = text;
        for (String script : scripts) {
            result = SedScript.apply(script, extended, result, limits);
        }
        return result;
    }

    /** The directories of the image are unknown. So the copy is noted both as the target, and as a file in the target. */
    private void copy(List<String> operands) {
        if (operands.size() < 2) {
            return;
        }
        String target = operands.getLast();
        for (String glob : operands.subList(0, operands.size() - 1)) {
            files.matching(glob).forEach(source -> copy(files.absolute(source), target));
        }
    }

    private void copy(String source, String target) {
        Optional<String> text = files.read(source);
        String inside = target + "/" + ContainerFiles.nameOf(source);
        if (text.isPresent()) {
            files.write(target, text.get());
            files.write(inside, text.get());
            return;
        }
        for (String file : files.below(source)) {
            String rest = "/" + file.substring(source.length());
            files.read(file)
                    .ifPresent(
                            content -> List.of(target, inside).forEach(folder -> files.write(folder + rest, content)));
        }
    }
}
