package dev.redismaintenance.server.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.DataFormat;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Undoes a migration whose target runs an older version and cannot read the source's keys ("DUMP payload version or
 * checksum are wrong"). Another tool or an earlier version of this operator may have set a slot to MIGRATING and
 * IMPORTING anyway. That slot would stay open for ever, and clients that write to it would get TRYAGAIN. This class
 * closes the slot again if none of its keys has moved:
 *
 * <ol>
 * <li>The source gets {@code STABLE} first, and stops redirecting clients.</li>
 * <li>The target counts its keys and gets {@code STABLE} in one pipeline, so that no client comes in between. If a
 *     client that was redirected earlier has written a key there, the slot is opened again, and a person has to
 *     decide.</li>
 * </ol>
 */
public record IncompatibleTargetRollback(Transfer transfer, Line source, Line target, String why) {

    public static Optional<IncompatibleTargetRollback> between(Transfer transfer, Line source, Line target)
            throws ServerException {
        InfoText from = Answers.info(source, "server");
        InfoText to = Answers.info(target, "server");
        if (DataFormat.of(to.flavour(), to.version()).readsKeysOf(DataFormat.of(from.flavour(), from.version()))) {
            return Optional.empty();
        }
        String why = target.server() + " runs " + to.flavour() + " " + to.version() + " and cannot read the keys of "
                + source.server() + " with " + from.flavour() + " " + from.version();
        return Optional.of(new IncompatibleTargetRollback(transfer, source, target, why));
    }

    /** Closes the slots of which no key has moved, and returns the error to report. */
    public ServerException closeSlots(SlotRanges open) throws ServerException {
        List<Integer> left = new ArrayList<>();
        for (int slot : open.stream().toArray()) {
            if (!tryToClose(slot)) {
                left.add(slot);
            }
        }
        String stillOpen = ". Until then slots " + SlotRanges.of(left)
                + " stay open, because some of their keys are there already";
        return new ServerException(Kind.Refused, why + ": update it" + (left.isEmpty() ? "" : stillOpen));
    }

    private boolean tryToClose(int slot) throws ServerException {
        if (Databases.of(target).sum(SlotRanges.of(slot, slot)) > 0) {
            return false;
        }
        source.requireOk("CLUSTER SETSLOT " + slot + " STABLE", source.ask(SlotCommands.stable(slot)));
        List<Object> answers = target.askAll(List.of(SlotCommands.count(slot), SlotCommands.stable(slot)));
        target.requireOk("CLUSTER SETSLOT " + slot + " STABLE", answers.get(1));
        if (Answers.number(target, SlotCommands.COUNT, answers.get(0)) == 0) {
            return true;
        }
        reopen(target, slot, "IMPORTING", transfer.from());
        reopen(source, slot, "MIGRATING", transfer.to());
        return false;
    }

    private static void reopen(Line line, int slot, String state, NodeId other) throws ServerException {
        line.requireOk("CLUSTER SETSLOT " + slot + " " + state, line.ask(SlotCommands.setSlot(slot, state, other)));
    }
}
