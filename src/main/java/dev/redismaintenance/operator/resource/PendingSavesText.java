package dev.redismaintenance.operator.resource;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.plan.PendingSave;
import dev.redismaintenance.plan.PendingSaves;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts {@link PendingSaves} to and from one word of the progress annotation. Each entry is
 * {@code NODE:holds|tried:SAVES:ATTEMPTS}, and commas separate the entries.
 */
public final class PendingSavesText {
    private static final Pattern ENTRY = Pattern.compile("([0-9a-f]{40}):(holds|tried):(\\d{0,18}):(\\d)");

    private PendingSavesText() {}

    public static String write(PendingSaves saves) {
        return saves.all().stream()
                .map(save -> String.join(
                        ":",
                        save.node().value(),
                        save.holds() ? "holds" : "tried",
                        save.savesBefore().isPresent()
                                ? Long.toString(save.savesBefore().getAsLong())
                                : "",
                        Integer.toString(save.attempts())))
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the pending saves of a request. It inherits those of the other requests for its pod, because it may
     * release the pod or outlast the request that has moved the slots.
     */
    public static PendingSaves read(MaintenanceRequest own, List<MaintenanceRequest> all) {
        Stream<MaintenanceRequest> others = all.stream()
                .filter(other -> !other.isOfWorker()
                        && other.pod().equals(own.pod())
                        && !other.uid().equals(own.uid()));
        // An entry without a count is from a later migration than an entry with one.
        return PendingSaves.of(Stream.concat(Stream.of(own), others)
                .flatMap(request -> request.progress().get(ProgressRecord.Text.UNSAVED).stream())
                .flatMap(text -> ENTRY.matcher(text).results())
                .map(PendingSavesText::entry)
                .sorted(Comparator.comparingLong(
                                (PendingSave save) -> save.savesBefore().orElse(Long.MAX_VALUE))
                        .reversed())
                .toList());
    }

    private static PendingSave entry(MatchResult match) {
        return new PendingSave(
                new NodeId(match.group(1)),
                match.group(2).equals("holds"),
                match.group(3).isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(match.group(3))),
                Integer.parseInt(match.group(4)));
    }
}
