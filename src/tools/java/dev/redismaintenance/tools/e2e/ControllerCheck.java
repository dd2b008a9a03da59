package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares {@link StatefulSetRules} with the real controller: both must replace the same pods in the same order. */
final class ControllerCheck {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The controller acts within a second. If nothing changes for this long, the controller has finished. */
    private static final Duration SILENCE = Duration.ofSeconds(6);

    private static final int NONE = -1;

    /** @param broken the ordinal of the pod that crashes in this version */
    private record Version(String name, int broken, int replicas) {}

    private record Case(String name, int first, int partition, boolean parallel, List<Version> versions) {
        StatefulSetRules rules(Version version) {
            return new StatefulSetRules(first, version.replicas(), partition, parallel, Optional.empty());
        }
    }

    private ControllerCheck() {}

    static void run() {
        Version plain = new Version("a", NONE, 3);
        Version next = new Version("b", NONE, 3);
        List.of(
                        new Case("ordinals", 2, 1, true, List.of(plain, next)),
                        new Case("cure", 0, 0, true, List.of(new Version("a", 1, 3), next)),
                        new Case("ordered", 0, 0, false, List.of(plain, new Version("b", 1, 3), plain)),
                        new Case("rollback", 0, 0, true, List.of(plain, new Version("b", 1, 3), plain)),
                        new Case("scale-up", 0, 0, true, List.of(new Version("a", NONE, 2), next)))
                .forEach(ControllerCheck::compare);
    }

    private static void compare(Case one) {
        String set = "controller-" + one.name();
        Map<Integer, Version> pods = new TreeMap<>();
        try {
            for (Version version : one.versions()) {
                List<String> expected = simulate(one.rules(version), version, pods).stream()
                        .map(n -> set + "-" + n)
                        .toList();
                int before = deleted(set).size();
                Kube.apply(manifest(set, one, version));
                String versions = pods.values().stream().map(Version::name).collect(Collectors.joining(" "));
                Polling.untilNothing(
                        "the versions " + versions + " in " + set,
                        TIMEOUT,
                        () -> Optional.of(versions(set)).filter(now -> !now.equals(versions)));
                LockSupport.parkNanos(SILENCE.toNanos());
                List<String> replaced = deleted(set).stream().skip(before).toList();
                if (!versions(set).equals(versions) || (before == 0 && !replaced.equals(expected))) {
                    throw new IllegalStateException(set + " has replaced " + replaced + " instead of " + expected
                            + ", and has " + versions(set));
                }
                Cli.say("# %s, version %s: the controller and its rules replace %s", set, version.name(), expected);
            }
        } finally {
            Kube.in("delete", "statefulset", set, "--ignore-not-found", "--wait=false");
        }
    }

    /** Applies the rules until they replace no further pod, and returns the ordinals of the replaced pods. */
    private static List<Integer> simulate(StatefulSetRules rules, Version wanted, Map<Integer, Version> pods) {
        rules.ordinals().forEach(n -> pods.putIfAbsent(n, wanted));
        List<Integer> replaced = new ArrayList<>();
        List<Integer> next;
        do {
            next = rules.toDelete(n -> new StatefulSetRules.PodState(
                    !pods.get(n).name().equals(wanted.name()), pods.get(n).broken() != n));
            next.forEach(n -> pods.put(n, wanted));
            replaced.addAll(next);
        } while (!next.isEmpty());
        return replaced;
    }

    private static String manifest(String set, Case one, Version version) {
        return Manifest.of(
                "controller",
                Map.of(
                        "SET",
                        set,
                        "PODS",
                        String.valueOf(version.replicas()),
                        "FIRST",
                        String.valueOf(one.first()),
                        "POLICY",
                        one.parallel() ? "Parallel" : "OrderedReady",
                        "PARTITION",
                        String.valueOf(one.partition()),
                        "VERSION",
                        version.name(),
                        "BROKEN",
                        set + "-" + version.broken()));
    }

    private static String versions(String set) {
        return Kube.in("get", "pods", "--selector", "app=" + set, "-o", "jsonpath={.items[*].metadata.labels.version}")
                .strip();
    }

    /**
     * Kubernetes merges the events of a pod that is deleted a second time. So the events show the order of the
     * deletions only for the first update of a StatefulSet.
     */
    private static List<String> deleted(String set) {
        String messages = Kube.in(
                "get",
                "events",
                "--field-selector=reason=SuccessfulDelete,involvedObject.name=" + set,
                "-o",
                "jsonpath={.items[*].message}");
        return Pattern.compile(set + "-\\d+")
                .matcher(messages)
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
