package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.QuorumSafe;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Optional;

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
        return Verdict.refused(QuorumSafe, "only " + staying.size() + " of " + voters.size() + " voting primaries would stay, and "
                + quorum + " are needed" + whyGone(question, voters.stream().filter(m -> !staying.contains(m)).toList()));
    }

    private static String whyGone(Question question, List<Member> gone) {
        List<String> down = gone.stream().filter(m -> !question.away().down().contains(m.id())).map(Member::name).toList();
        if (!down.isEmpty()) {
            return ". Repair these primaries first: " + Plural.some(down);
        }
        Optional<Member> own = question.moving().home().flatMap(question.now()::member);
        boolean sameWorker = own.filter(node -> gone.stream().allMatch(node::onMachineOf)).isPresent();
        return ", because " + Plural.some(gone.stream().map(Member::name).toList()) + " may stop. "
                + (sameWorker ? "Use nodeName, which hands all primaries of the worker over first" : "End the other maintenance first");
    }

    /** In the cluster as it will be, a replica that is in order now votes as soon as it is promoted. */
    private static boolean promoted(Question question, Member after) {
        return question.now().member(after.id()).filter(m -> !m.voter() && m.reachable() && !m.failing()).isPresent();
    }
}
