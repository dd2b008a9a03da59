package dev.redismaintenance.tools.e2e;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What is to be tried? From the environment; {@code docs/reference/tools.md} tells of each.
 *
 * @param operator     {@code E2E_OPERATOR_IMAGE}
 * @param java         {@code E2E_JAVA}, where that image has its Java
 * @param stories      {@code E2E_STORIES}
 * @param images       {@code E2E_SERVER_IMAGES}
 * @param shapes       {@code E2E_SHAPES}
 * @param routes       {@code E2E_ROUTES}
 * @param ways         {@code E2E_WAYS}
 * @param layouts      {@code E2E_LAYOUTS}, of the story that services all machines
 * @param cases        {@code E2E_CASES}, of the stories with the webhook
 * @param protections  {@code E2E_PROTECTIONS}, of the comparison
 * @param clientCases  {@code E2E_CLIENT_CASES}, of the story with client libraries
 * @param scaleCases   {@code E2E_SCALE_CASES}, of the story with many pods
 * @param loopCases    {@code E2E_LOOP_CASES}, of the loop of drains
 * @param costCases    {@code E2E_COST_CASES}, of the story about the operator's cost
 * @param holdCases    {@code E2E_HOLD_CASES}, of the story about holds
 * @param releaseCases {@code E2E_RELEASE_CASES}, of the story about releases
 * @param restraintCases {@code E2E_RESTRAINT_CASES}, of the story about restraint
 * @param stopCases    {@code E2E_STOP_CASES}, of the story about planned stops
 * @param placementCases {@code E2E_PLACEMENT_CASES}, of the story about the repair of the placement
 * @param runs         {@code E2E_RUNS}, how often a benchmark repeats each measurement
 * @param bursts       {@code E2E_BURSTS}, of evictions in that story
 * @param earlierImage {@code E2E_EARLIER_IMAGE}, the operator from which that story upgrades
 * @param earlierChart {@code E2E_EARLIER_CHART}, the directory of that version's chart
 * @param seed         {@code SEED}, of the random events
 * @param events       {@code EVENTS}, their number
 * @param storageClass {@code E2E_STORAGE_CLASS}; empty for the cluster's default
 * @param operations   {@code E2E_OPS}, of the client in a second, half of them writes
 * @param megabytes    {@code E2E_MB}, of data
 * @param unrelated    {@code E2E_UNRELATED_PODS}, pods of 10 KB in the namespace of the servers that never run
 * @param pause        {@code E2E_PAUSE}, seconds from when the pods are back until the NodeMaintenance is deleted
 * @param keep         {@code E2E_KEEP}, whether everything stays as it is at the end
 * @param write        {@code E2E_WRITE}, whether the results go into the documentation
 * @param power        {@code E2E_POWER}, a program that powers a Node off and on: PROGRAM stop|start|ready NODE; and that
 *                     signals a container: PROGRAM signal NODE CONTAINER SIGNAL
 * @param disposable   {@code E2E_DISPOSABLE}, whether the Kubernetes cluster itself goes at the end, so that nothing has to be removed from
 *                     it
 * @param shell        {@code E2E_SHELL}, which runs the commands of the quickstart
 */
record Options(String operator, String java, List<ScenarioKind> stories, List<String> images, List<Shape> shapes, List<Route> routes,
        List<Way> ways, List<PodLayout> layouts, List<DisruptionCase> cases, List<Protection> protections, List<ClientCase> clientCases,
        List<ScaleCase> scaleCases, List<LoopCase> loopCases,
        List<CostCase> costCases, List<HoldCase> holdCases,
        List<ReleaseCase> releaseCases, List<RestraintCase> restraintCases, List<StopCase> stopCases,
        List<PlacementCase> placementCases, int runs,
        int bursts, String earlierImage, Optional<String> earlierChart, long seed, int events,
        Optional<String> storageClass, int operations, int megabytes, int unrelated, int pause, boolean keep,
        boolean write, Optional<String> power, boolean disposable, String shell) {
    static final Path TABLE = Path.of("target", "e2e.md");

    Options {
        if (runs < 1) {
            throw new IllegalArgumentException("E2E_RUNS must be at least 1, and is " + runs);
        }
    }

    static Options fromEnvironment() {
        return new Options(text("E2E_OPERATOR_IMAGE", "localhost/redis-maintenance-operator:e2e"), text("E2E_JAVA", "/opt/java/bin/java"),
                constants(ScenarioKind.class, "E2E_STORIES", ScenarioKind.MACHINE),
                words("E2E_SERVER_IMAGES", "valkey/valkey:8.1 valkey/valkey:9.1"), constants(Shape.class, "E2E_SHAPES", Shape.values()),
                constants(Route.class, "E2E_ROUTES", Route.values()), constants(Way.class, "E2E_WAYS", Way.values()),
                constants(PodLayout.class, "E2E_LAYOUTS", PodLayout.values()),
                constants(DisruptionCase.class, "E2E_CASES", DisruptionCase.values()),
                constants(Protection.class, "E2E_PROTECTIONS", Comparison.PROTECTIONS.toArray(Protection[]::new)),
                constants(ClientCase.class, "E2E_CLIENT_CASES", ClientCase.values()),
                constants(ScaleCase.class, "E2E_SCALE_CASES", ScaleCase.values()),
                constants(LoopCase.class, "E2E_LOOP_CASES", LoopCase.values()),
                constants(CostCase.class, "E2E_COST_CASES", CostCase.byDefault()),
                constants(HoldCase.class, "E2E_HOLD_CASES", HoldCase.values()),
                constants(ReleaseCase.class, "E2E_RELEASE_CASES", ReleaseCase.byDefault()),
                constants(RestraintCase.class, "E2E_RESTRAINT_CASES", RestraintCase.values()),
                constants(StopCase.class, "E2E_STOP_CASES", StopCase.values()),
                constants(PlacementCase.class, "E2E_PLACEMENT_CASES", PlacementCase.values()), Integer.parseInt(text("E2E_RUNS", "3")),
                Integer.parseInt(text("E2E_BURSTS", "100")),
                text("E2E_EARLIER_IMAGE", "localhost/redis-maintenance-operator:earlier"), maybe("E2E_EARLIER_CHART"),
                maybe("SEED").map(Long::parseLong).orElseGet(() -> Instant.now().getEpochSecond()), Integer.parseInt(text("EVENTS", "20")),
                maybe("E2E_STORAGE_CLASS"),
                Integer.parseInt(text("E2E_OPS", "500")),
                Integer.parseInt(text("E2E_MB", "50")), Integer.parseInt(text("E2E_UNRELATED_PODS", "0")),
                Integer.parseInt(text("E2E_PAUSE", "0")), yes("E2E_KEEP"), yes("E2E_WRITE"),
                maybe("E2E_POWER"), yes("E2E_DISPOSABLE"), text("E2E_SHELL", "bash"));
    }

    @SafeVarargs
    private static <E extends Enum<E>> List<E> constants(Class<E> type, String name, E... otherwise) {
        List<String> words = words(name, "");
        return words.isEmpty() ? Arrays.asList(otherwise)
                : words.stream().map(word -> Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'))).toList();
    }

    private static List<String> words(String name, String otherwise) {
        return Arrays.stream(text(name, otherwise).split("[\\s,]+")).filter(word -> !word.isEmpty()).toList();
    }

    private static Optional<String> maybe(String name) {
        return Optional.of(text(name, "")).filter(value -> !value.isEmpty());
    }

    private static boolean yes(String name) {
        return Boolean.parseBoolean(text(name, "false"));
    }

    private static String text(String name, String otherwise) {
        return Optional.ofNullable(System.getenv(name)).map(String::trim).filter(value -> !value.isEmpty()).orElse(otherwise);
    }
}
