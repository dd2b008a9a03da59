package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.QuorumSafe;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Does a majority of the voters stay after the step, when all that may go down at any moment do?
 *
 * <p>A voter is a primary that owns at least one slot. An election needs more than half of all voters, also of those that are
 * down. Reading of the rule: the servers' {@code clusterSendFailoverAuthIfNeeded} and {@code cluster_size}.
 */
final class QuorumSafe implements Gate {
    @Override
    public Verdict ask(Question question) {
        List<Member> voters = question.after().voters().toList();
        List<Member> staying = voters.stream().filter(m -> m.goodVoter() || promoted(question, m))
                .filter(m -> !question.away().down().contains(m.id())).toList();
        int quorum = question.after().quorum();
        if (staying.size() >= quorum) {
            return Verdict.passed(QuorumSafe, staying.size() + " of " + voters.size() + " voting primaries stay, and " + quorum
                    + " are needed; the cluster survives " + Plural.of(staying.size() - quorum, "more failure"));
        }
        String gone = voters.stream().filter(m -> !staying.contains(m))
                .map(m -> m.name() + (question.away().down().contains(m.id()) ? "" : " (down)")).collect(Collectors.joining(", "));
        return Verdict.refused(QuorumSafe, "only " + staying.size() + " of " + voters.size() + " voting primaries would stay, and "
                + quorum + " are needed. Counted as gone: " + gone
                + ". A node counts as gone if its worker is released for maintenance, by another NodeMaintenance that is Ready "
                + "or by this one. End the other maintenance first, or use nodeName: it takes all primaries of a worker out of "
                + "service one after another");
    }

    /** In the cluster as it will be, a replica that is in order now votes as soon as it is promoted. */
    private static boolean promoted(Question question, Member after) {
        return question.now().member(after.id()).filter(m -> !m.voter() && m.reachable() && !m.failing()).isPresent();
    }
}
