package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import java.time.Instant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts a {@link ProgressRecord} to and from the text of its annotation. The text is {@code UID TIME GENERATION
 * STAGE}, followed by each fact as {@code NAME} or {@code NAME=VALUE}.
 */
public final class ProgressAnnotation {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressAnnotation.class);
    private static final String STALLED_BY = "STALLED_BY";
    private static final int HEAD = 4;

    /** @param time when the record was written */
    record Stored(ProgressRecord progress, String time) {}

    private ProgressAnnotation() {}

    public static String write(NodeMaintenance m, ProgressRecord progress, Instant now) {
        return Stream.of(
                        Stream.of(
                                m.getMetadata().getUid(),
                                TimeText.of(now),
                                "" + progress.generation(),
                                progress.stage().name()),
                        progress.stalledBy().map(reason -> STALLED_BY + "=" + reason).stream(),
                        progress.facts().stream().map(Enum::name).sorted(),
                        progress.texts().entrySet().stream()
                                .map(e -> e.getKey() + "=" + e.getValue())
                                .sorted())
                .flatMap(words -> words)
                .collect(Collectors.joining(" "));
    }

    /**
     * Reads the record, unless it was written for another UID. A copy of a resource, for example from a backup,
     * inherits the annotation but has not made the recorded progress.
     */
    static Optional<Stored> read(NodeMaintenance m) {
        try {
            return MaintenanceIntent.annotation(m, NodeMaintenance.PROGRESS)
                    .map(text -> text.split(" "))
                    .filter(words -> words.length >= HEAD
                            && words[0].equals(m.getMetadata().getUid()))
                    .map(words -> new Stored(parse(words), words[1]));
        } catch (IllegalArgumentException e) {
            LOG.debug(
                    "the annotation {} is unreadable, and is written again: {}",
                    NodeMaintenance.PROGRESS,
                    e.getMessage());
            return Optional.empty();
        }
    }

    private static ProgressRecord parse(String[] words) {
        Optional<Reason> stalledBy = Optional.empty();
        Set<ProgressRecord.Fact> facts = EnumSet.noneOf(ProgressRecord.Fact.class);
        Map<ProgressRecord.Text, String> texts = new EnumMap<>(ProgressRecord.Text.class);
        for (int i = HEAD; i < words.length; i++) {
            String[] parts = words[i].split("=", 2);
            if (parts.length == 1) {
                facts.add(ProgressRecord.Fact.valueOf(parts[0]));
            } else if (parts[0].equals(STALLED_BY)) {
                stalledBy = Optional.of(Reason.valueOf(parts[1]));
            } else {
                texts.put(ProgressRecord.Text.valueOf(parts[0]), parts[1]);
            }
        }
        return new ProgressRecord(
                Long.parseLong(words[2]), MaintenanceStage.valueOf(words[HEAD - 1]), stalledBy, facts, texts);
    }
}
