package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Another NodeMaintenance of the same cluster.
 *
 * @param podName the pod it names
 * @param node    the node behind that pod, where it could be told
 * @param machine the Kubernetes Node that is serviced, wherever the pod is now: the one that its owner names, else the one in its own
 *                snapshot. Empty without both; then it may be the one on which the pod is now
 * @param is      how far it is
 */
public record Peer(String name, String podName, Optional<NodeId> node, Optional<String> machine, Set<Is> is) {
    /** What can be said of one. */
    public enum Is {
        /** It asks for maintenance (mode On, not being deleted). */
        WANTING,
        /** Of two requests that are equally far, it goes first. */
        EARLIER,
        /** Its snapshot is there or its node carries the mark: it has changed something and not yet undone it all. */
        BEGUN,
        /** It has reached what it asked for, or waits for a person. */
        SETTLED,
        /** It opens the same pod without giving back what it took; settings are put back all the same. */
        OPENING,
        /** It says that its machine may be serviced, which may go down at any moment. */
        RELEASED,
        /** It belongs to the same maintenance of a worker as the one that is being decided. */
        SIBLING,
        /** It goes first, until a pod of the own worker has begun in this cluster. */
        BEFORE_WORKER,
        /** It goes first, until the own pod has begun. */
        BEFORE_POD,
        /** It goes first at every step. */
        BEFORE_STEP,
        /** Its pod leaves alone, and its worker stays in service. */
        ALONE,
        /** It can disturb any step: it has moved slots, it began in the same shard, or an update or an announced drain waits for it. */
        EXCLUSIVE,
        /** It takes the steps into maintenance, and waits for nothing that takes long. */
        ENTERING,
        /** Its pod has left its worker, and is an ordinary node. */
        AWAY,
        /** Its pod is still to leave. No other pod is evicted or promoted for its return meanwhile. */
        LEAVING,
        /** Its pod has left its worker, which is in service again. The roles are chosen when the pod has its place. */
        HOMEWARD,
        /** It is a drain that has no NodeMaintenance yet. Its name is that of the worker. */
        BARE_DRAIN,
        /** Its server is empty. It is about to make that server a replica of the old shard. */
        REJOINING;

        /** Those that hold. */
        public static Set<Is> of(Map<Is, Boolean> answers) {
            Set<Is> holding = EnumSet.noneOf(Is.class);
            answers.forEach((one, holds) -> {
                if (holds) {
                    holding.add(one);
                }
            });
            return holding;
        }
    }

    public Peer {
        is = Set.copyOf(is);
    }

    /** The same; the pod that it names was made anew under another name. */
    public Peer ofPod(String pod) {
        return new Peer(name, pod, node, machine, is);
    }

    public String request() {
        return (is(Is.BARE_DRAIN) ? "the drain of worker " : "NodeMaintenance ") + name;
    }

    /** Returns the clause that tells another maintenance why it waits. */
    public String goesFirst() {
        return request() + (is(Is.BARE_DRAIN) || name.equals(podName()) ? "" : " (pod " + podName() + ")") + " goes first";
    }

    public boolean wants() {
        return is.contains(Is.WANTING);
    }

    public boolean earlier() {
        return is.contains(Is.EARLIER);
    }

    public boolean begun() {
        return is.contains(Is.BEGUN);
    }

    public boolean settled() {
        return is.contains(Is.SETTLED);
    }

    public boolean opening() {
        return is.contains(Is.OPENING);
    }

    public boolean released() {
        return is.contains(Is.RELEASED);
    }

    public boolean is(Is fact) {
        return is.contains(fact);
    }
}
