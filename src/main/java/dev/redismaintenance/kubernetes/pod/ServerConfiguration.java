package dev.redismaintenance.kubernetes.pod;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What one start of a server makes of its configuration file, the files that it includes, and its arguments. */
final class ServerConfiguration {
    private final ContainerFiles files;
    private final ReadingLimits limits;
    private final Map<String, String> settings = new HashMap<>();
    private Optional<List<String>> defaultUser = Optional.empty();
    private int filesAskedFor;
    private boolean hasFile;

    private ServerConfiguration(ContainerFiles files, ReadingLimits limits) {
        this.files = files;
        this.limits = limits;
    }

    /**
     * The first argument names the file, unless it is an option. The standard input ({@code -}) follows the file, and the
     * options come last ({@code main} and {@code loadServerConfig} of the servers).
     */
    static ServerConfiguration of(List<String> arguments, String input, ContainerFiles files, ReadingLimits limits) {
        ServerConfiguration configuration = new ServerConfiguration(files, limits);
        arguments.stream().findFirst().filter(first -> !first.startsWith("-")).ifPresent(configuration::include);
        if (!arguments.isEmpty()
                && (arguments.getFirst().equals("-") || arguments.getLast().equals("-"))) {
            configuration.load(input);
        }
        options(arguments).forEach(configuration::apply);
        configuration.setting("aclfile").ifPresent(configuration::loadUsers);
        return configuration;
    }

    /** An option and its values can share one argument. Except after {@code --save}, the first value can have dashes. */
    private static List<List<String>> options(List<String> arguments) {
        List<List<String>> options = new ArrayList<>();
        for (String argument : arguments) {
            boolean needsValue = !options.isEmpty()
                    && options.getLast().size() == 1
                    && !options.getLast().contains("save");
            if (argument.startsWith("--") && !needsValue) {
                options.add(new ArrayList<>(ConfigurationLine.words(argument.substring(2))));
            } else if (!options.isEmpty() && !argument.equals("-")) {
                options.getLast().add(argument);
            }
        }
        return options;
    }

    private void include(String glob) {
        for (String file : files.matching(glob)) {
            if (++filesAskedFor > ReadingLimits.MOST_INCLUDES) {
                throw new ReadingLimits.Exceeded("it includes more than " + ReadingLimits.MOST_INCLUDES + " files");
            }
            files.read(file).ifPresent(this::load);
        }
    }

    private void load(String text) {
        hasFile = true;
        for (String line : limits.counted(text).split("\n")) {
            apply(ConfigurationLine.words(line));
        }
    }

    private void apply(List<String> words) {
        if (isDefaultUser(words)) {
            defaultUser = Optional.of(words.subList(2, words.size()));
        } else if (words.size() == 2) {
            switch (words.getFirst()) {
                case "include" -> include(words.getLast());
                // The server changes its directory at once, so that later relative paths start there.
                case "dir" -> files.changeDirectory(words.getLast());
                default -> settings.put(words.getFirst(), words.getLast());
            }
        }
    }

    /** The ACL file knows no quotes: its lines are split at spaces ({@code ACLLoadFromFile}). */
    private void loadUsers(String path) {
        files.read(path).ifPresent(text -> {
            hasFile = true;
            text.lines()
                    .map(line -> List.of(line.strip().split(" +")))
                    .filter(ServerConfiguration::isDefaultUser)
                    .forEach(this::apply);
        });
    }

    private static boolean isDefaultUser(List<String> words) {
        return words.size() >= 2 && words.get(0).equals("user") && words.get(1).equals("default");
    }

    /** Returns whether the server reads any file whose text is known. */
    boolean hasFile() {
        return hasFile;
    }

    Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name)).filter(value -> !value.contains(ContainerEnvironment.UNKNOWN));
    }

    /**
     * Returns the passwords of the default user. A line {@code user default} replaces {@code requirepass}, wherever it
     * stands. The latter stays as the last choice, because the line may have only the hash of the same password.
     */
    List<String> passwords() {
        return Stream.concat(
                        defaultUser.stream().flatMap(rules -> passwordsIn(rules).stream()),
                        setting("requirepass").stream())
                .filter(password -> !password.isEmpty() && !password.contains(ContainerEnvironment.UNKNOWN))
                .distinct()
                .toList();
    }

    /** Returns whether a line of this text sets the password. */
    static boolean sets(String text, String password) {
        return text.lines()
                .map(ConfigurationLine::words)
                .anyMatch(words -> words.equals(List.of("requirepass", password))
                        || (isDefaultUser(words) && words.contains(">" + password)));
    }

    private static Set<String> passwordsIn(List<String> rules) {
        Set<String> passwords = new LinkedHashSet<>();
        for (String rule : rules) {
            if (rule.startsWith(">")) {
                passwords.add(rule.substring(1));
            } else if (rule.startsWith("<")) {
                passwords.remove(rule.substring(1));
            } else if (List.of("nopass", "resetpass", "reset").contains(rule.toLowerCase(Locale.ROOT))) {
                passwords.clear();
            }
        }
        return passwords;
    }
}
