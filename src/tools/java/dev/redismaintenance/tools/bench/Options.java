package dev.redismaintenance.tools.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What is to be measured? From the environment.
 *
 * @param servers     {@code BENCH_SERVERS}, names such as {@code valkey91}
 * @param megabytes   {@code BENCH_MB}, values of the shard that moves, in millions of bytes
 * @param rounds      {@code BENCH_ROUNDS}, how often each contender has its turn
 * @param parts       {@code BENCH_PARTS}, some of {@code slots spare handover}; {@code page} alone writes the page from stored results
 * @param only        {@code BENCH_ONLY}, names of contenders; empty for all
 * @param check       {@code BENCH_CHECK}, whether a bar that is missed makes the exit status 1
 * @param directory   {@code BENCH_DIR}, where the results go
 */
record Options(List<String> servers, int megabytes, int rounds, List<String> parts, List<String> only, boolean check, Path directory) {

    /** Settings of earlier versions of this benchmark. */
    private static final List<String> WITHOUT_MEANING = List.of("BENCH_SLOW_ROUNDS", "BENCH_SAMPLE", "BENCH_STOLEN");

    static Options fromEnvironment() {
        WITHOUT_MEANING.stream().filter(name -> System.getenv(name) != null)
                .forEach(name -> System.out.println(name + " has no meaning any more:"
                        + " every contender moves all slots in each round, and all rounds are shown"));
        return new Options(words("BENCH_SERVERS", "redis70 redis80 redis88 valkey81 valkey91"), number("BENCH_MB", 512),
                number("BENCH_ROUNDS", 3), words("BENCH_PARTS", "slots spare handover"), words("BENCH_ONLY", ""),
                Boolean.parseBoolean(text("BENCH_CHECK", "false")), Path.of(text("BENCH_DIR", "docs/benchmarks")));
    }

    boolean wants(Contender contender) {
        return only.isEmpty() || only.contains(contender.name())
                || only.contains(Ratio.TOOL) && Ratio.TOOL_MODES.contains(contender.name());
    }

    /** The same, of these servers. */
    Options showing(List<String> others, int measuredMegabytes) {
        return new Options(others, measuredMegabytes, rounds, parts, only, check, directory);
    }

    /** Returns {@code Valkey 9.1} for {@code valkey91}. */
    static String title(String server) {
        return Character.toUpperCase(server.charAt(0)) + image(server).substring(1).replace(':', ' ');
    }

    /** {@code valkey91} as a container image. */
    static String image(String server) {
        if (!server.matches("(redis|valkey)\\d\\d")) {
            throw new IllegalArgumentException("not a server, such as valkey91: " + server);
        }
        int digits = server.length() - 2;
        return server.substring(0, digits) + ":" + server.charAt(digits) + "." + server.charAt(digits + 1);
    }

    /** The settings as one would type them to have this server measured so again. */
    String commandLine(String server) {
        String some = only.isEmpty() ? "" : Text.of(" BENCH_ONLY=\"%s\"", String.join(" ", only));
        return Text.of("BENCH_SERVERS=%s BENCH_MB=%d BENCH_ROUNDS=%d BENCH_PARTS=\"%s\"%s make bench",
                server, megabytes, rounds, String.join(" ", parts), some);
    }

    private static List<String> words(String name, String otherwise) {
        return List.of(text(name, otherwise).trim().split("[\\s,]+")).stream().filter(word -> !word.isEmpty()).toList();
    }

    private static int number(String name, int otherwise) {
        return Integer.parseInt(text(name, String.valueOf(otherwise)));
    }

    private static String text(String name, String otherwise) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank()).orElse(otherwise);
    }
}
