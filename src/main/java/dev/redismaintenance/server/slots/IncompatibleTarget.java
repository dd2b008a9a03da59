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
 * A target of an older version, which refuses the source's keys ("DUMP payload version or checksum are wrong"). A slot that is open all the
 * same, told so by somebody else or by an earlier version of this operator, would stay half-way for ever, and clients that write to it
 * would get TRYAGAIN. Where no key of it has moved it goes back:
 * <ol>
 * <li>the source is told first ({@code STABLE}): from then on it sends nobody on;</li>
 * <li>the target counts its keys and is told in one write, so that no client comes in between. Who was sent on before may have written a
 * key there meanwhile: then the slot is opened again, for a person to decide.</li>
 * </ol>
 */
public final class IncompatibleTarget {
    private final Transfer transfer;
    private final Line source;
    private final Line target;
    private final String why;

    private IncompatibleTarget(Transfer transfer, Line source, Line target, String why) {
        this.transfer = transfer;
        this.source = source;
        this.target = target;
        this.why = why;
    }

    public static Optional<IncompatibleTarget> between(Transfer transfer, Line source, Line target)
            throws ServerException {
        InfoText from = Answers.info(source, "server");
        InfoText to = Answers.info(target, "server");
        if (DataFormat.of(to.flavour(), to.version()).readsKeysOf(DataFormat.of(from.flavour(), from.version()))) {
            return Optional.empty();
        }
        String why = target.server() + " runs " + to.flavour() + " " + to.version() + " and cannot read the keys of "
                + source.server() + " with " + from.flavour() + " " + from.version();
        return Optional.of(new IncompatibleTarget(transfer, source, target, why));
    }

    /** Closes what can be closed, and says what is left. */
    public ServerException settled(SlotRanges open) throws ServerException {
        List<Integer> left = new ArrayList<>();
        for (int slot : open.stream().toArray()) {
            if (!closed(slot)) {
                left.add(slot);
            }
        }
        String stillOpen = ". Until then slots " + SlotRanges.of(left) + " stay open, because some of their keys are there already";
        return new ServerException(Kind.Refused, why + ": update it" + (left.isEmpty() ? "" : stillOpen));
    }

    private boolean closed(int slot) throws ServerException {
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
