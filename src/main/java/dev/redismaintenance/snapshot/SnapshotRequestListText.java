package dev.redismaintenance.snapshot;

import dev.redismaintenance.cluster.view.SnapshotRequestList;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the list of NodeMaintenances that share a snapshot ({@link SnapshotRequestList}) to and from text. An
 * example is {@code UID1=worker-1/superseded,UID2=worker-2/visits;OLD}. Each entry has the UID of a NodeMaintenance,
 * the pod's worker, and optional flags. The names of replaced snapshots follow after the semicolon.
 */
public final class SnapshotRequestListText {

    private static final String VISITS = "/visits";
    private static final String SUPERSEDED = "/superseded";
    private static final Pattern ENTRY = Pattern.compile("([^=]+)=([^/]*)(" + VISITS + ")?(" + SUPERSEDED + ")?");

    private SnapshotRequestListText() {}

    public static String write(SnapshotRequestList record) {
        String requests =
                record.requests().stream().map(SnapshotRequestListText::write).collect(Collectors.joining(","));
        return record.replaces().isEmpty() ? requests : requests + ";" + String.join(",", record.replaces());
    }

    private static String write(SnapshotRequestList.Entry entry) {
        return entry.uid() + "=" + entry.worker().orElse("") + (entry.visits() ? VISITS : "")
                + (entry.superseded() ? SUPERSEDED : "");
    }

    /** @throws UnreadableSnapshot if somebody has garbled the text */
    static SnapshotRequestList read(String text) {
        String[] parts = text.split(";", 2);
        return new SnapshotRequestList(
                items(parts[0]).map(SnapshotRequestListText::entry).toList(),
                items(parts.length > 1 ? parts[1] : "").toList());
    }

    private static Stream<String> items(String list) {
        return Stream.of(list.split(",")).map(String::strip).filter(item -> !item.isEmpty());
    }

    private static SnapshotRequestList.Entry entry(String text) {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.matches()) {
            throw new UnreadableSnapshot("its list of requests has an entry that is not UID=WORKER: " + text);
        }
        Optional<String> worker = Optional.of(entry.group(2)).filter(name -> !name.isEmpty());
        return new SnapshotRequestList.Entry(entry.group(1), worker, entry.group(3) != null, entry.group(4) != null);
    }
}
