package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.CapacityAvailable;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Do the nodes that take a shard, a copy or slots have the memory for them, and those that send them? {@link Room} has the rule. */
final class CapacityAvailable implements Gate {
    @Override
    public Verdict ask(Question question) {
        return question.now().all().stream().flatMap(m -> lack(question, m).map(why -> m.name() + " " + why).stream()).findFirst()
                .map(why -> Verdict.refused(CapacityAvailable, why + ". Raise that limit, or delete data"))
                .orElseGet(() -> askForSlots(question));
    }

    /** Every change of roles comes by here, whichever planner asks for it. */
    private static Optional<String> lack(Question question, Member node) {
        Optional<Member> after = question.after().member(node.id());
        Optional<Member> takenOver = after.filter(m -> m.voter() && !node.voter()).flatMap(m -> question.now().voters()
                .filter(primary -> question.after().member(primary.id()).filter(p -> p.replicaOf(node.id())).isPresent()).findFirst());
        Optional<Member> copied = after.filter(m -> m.role() == Role.REPLICA && !m.primary().equals(node.primary()))
                .flatMap(Member::primary).flatMap(question.now()::member).filter(Member::voter)
                .filter(primary -> question.now().primaryOf(node.id()).filter(p -> p.id().equals(primary.id())).isEmpty());
        Room.Data data = question.moving().to(node.id());
        return takenOver.flatMap(primary -> Room.cannotServe(node, primary, question.moving().allowed(), data))
                .or(() -> copied.flatMap(primary -> Room.cannotReplicate(node, primary, data)))
                .or(() -> Room.cannotSend(node, question.moving().sending().getOrDefault(node.id(), 0L)));
    }

    private static Verdict askForSlots(Question question) {
        Map<NodeId, Long> incoming = question.moving().incoming();
        long unplaced = question.moving().unplaced();
        long all = incoming.values().stream().mapToLong(Long::longValue).sum() + unplaced;
        if (all == 0 && incoming.isEmpty()) {
            return Verdict.passed(CapacityAvailable, "no slot has to move");
        }
        KeyLoss allowed = question.moving().allowed();
        long missing = unplaced + missing(question, allowed);
        String rooms = Plural.some(question.now().all().stream()
                .filter(m -> incoming.containsKey(m.id()) || unplaced > 0 && takes(question, m)).map(m -> roomText(question, m)).toList(), 2);
        if (missing > 0) {
            List<Member> unavailable = question.now().all().stream().filter(m -> m.role() == Role.PRIMARY && !m.available()
                    && !question.away().leaving().contains(m.id()) && !incoming.containsKey(m.id())).toList();
            String away = Plural.some(unavailable.stream().map(m -> m.name() + " (" + whyUnavailable(m) + ")").toList(), 2);
            if (rooms.isEmpty() && !away.isEmpty()) {
                return Verdict.refused(CapacityAvailable, Bytes.text(all) + " of data must move, and no other primary is available: " + away
                        + ". Get them ready first");
            }
            return Verdict.refused(CapacityAvailable, Bytes.text(all) + " of data must move, but there is no room for " + Bytes.text(missing)
                    + ". " + (rooms.isEmpty() ? "There is no other primary" : "Room left: " + rooms)
                    + (unavailable.isEmpty() ? "" : ". Not available: " + Plural.some(unavailable.stream().map(Member::name).toList(), 2))
                    + ". Raise maxmemory or the memory limit"
                    + wayOfCaches(allowed));
        }
        long lost = allowed == KeyLoss.NONE ? 0 : missing(question, KeyLoss.NONE);
        return Verdict.passed(CapacityAvailable, Bytes.text(all) + " of data must move. Free memory: " + rooms
                + (lost == 0 ? "" : ". About " + Bytes.text(lost) + " of it will be lost, which allowKeyLoss permits"));
    }

    private static String roomText(Question question, Member primary) {
        long room = room(question, primary.id(), KeyLoss.NONE);
        return primary.name() + " " + Room.text(room) + (room == Room.UNLIMITED ? "" : Room.backlogClause(primary));
    }

    private static String whyUnavailable(Member primary) {
        if (!primary.reachable()) {
            return "it does not answer";
        }
        if (primary.pod().filter(PodFacts::closed).isPresent()) {
            return "it is in maintenance";
        }
        return primary.failing() ? "other nodes report it as failing" : "its pod is not ready";
    }

    private static long missing(Question question, KeyLoss allowed) {
        return question.moving().incoming().entrySet().stream()
                .mapToLong(e -> Math.max(0, e.getValue() - room(question, e.getKey(), allowed))).sum();
    }

    private static String wayOfCaches(KeyLoss allowed) {
        return switch (allowed) {
            case NONE -> ". To accept lost keys, set allowKeyLoss: Evict";
            case EVICTED -> ". To move the slots without their keys, set allowKeyLoss: Drop";
            case DROPPED -> "";
        };
    }

    private static boolean takes(Question question, Member m) {
        return m.role() == Role.PRIMARY && m.available() && !question.away().leaving().contains(m.id());
    }

    private static long room(Question question, NodeId id, KeyLoss allowed) {
        return question.now().member(id).map(m -> Room.of(question.now(), m, allowed, question.moving().to(id))).orElse(0L);
    }
}
