package dev.redismaintenance.snapshot;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.text.YamlProblem;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.untrusted.UntrustedText;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A snapshot as YAML that a person reads, diffs and, if need be, writes by hand; and back. */
public final class SnapshotText {
    /** Grows when a reader of an older version could misunderstand the text. */
    static final int FORMAT = 1;
    private static final String CLUSTER = "cluster";

    private SnapshotText() {
    }

    public static String write(Placement placement) {
        Position own = placement.own();
        Map<String, Object> doc = new LinkedHashMap<>();
        doc.put("format", FORMAT);
        doc.put("pod", placement.podName());
        doc.put("nodeId", placement.node().value());
        doc.put("role", own.role().word());
        doc.put("slots", own.slots().toString());
        own.primary().ifPresent(p -> doc.put("replicaOf", podOf(placement, p)));
        doc.put("replicas", placement.positions().values().stream().filter(p -> p.primary().filter(own.id()::equals).isPresent())
                .map(Position::podName).sorted().toList());
        doc.put("address", own.address().toString());
        doc.put("volumes", placement.volumes());
        placement.controller().ifPresent(controller -> doc.put("controller", controller));
        doc.put("inServiceGate", placement.gated());
        doc.put("dataBytes", placement.dataBytes());
        doc.put("server", placement.server());
        doc.put("takenBy", placement.takenBy());
        doc.put("takenAt", placement.takenAt());
        doc.put("reason", placement.reason());
        doc.put("activation", placement.activation());
        doc.put("currentEpoch", placement.currentEpoch());
        Map<String, Object> settings = new LinkedHashMap<>();
        placement.settings().entrySet().stream().sorted(Map.Entry.comparingByKey())
                .forEach(e -> settings.put(e.getKey().value(), new java.util.TreeMap<>(e.getValue())));
        doc.put("settings", settings);
        doc.put(CLUSTER, positions(placement.positions()));
        if (!placement.afterwards().isEmpty()) {
            doc.put("afterwards", positions(placement.afterwards()));
        }
        return Serialization.asYaml(doc);
    }

    private static List<Map<String, Object>> positions(Map<NodeId, Position> positions) {
        return positions.values().stream().sorted(Comparator.comparing(Position::podName).thenComparing(Position::id)).map(SnapshotText::position).toList();
    }

    private static Map<String, Object> position(Position p) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("pod", p.podName());
        entry.put("nodeId", p.id().value());
        p.kubernetesNode().ifPresent(machine -> entry.put("kubernetesNode", machine));
        entry.put("host", p.address().host());
        entry.put("port", p.address().port());
        entry.put("role", p.role().word());
        p.primary().ifPresent(primary -> entry.put("primary", primary.value()));
        entry.put("slots", p.slots().toString());
        entry.put("configEpoch", p.configEpoch());
        return entry;
    }

    private static String podOf(Placement placement, NodeId id) {
        Position p = placement.positions().get(id);
        return p == null ? id.value() : p.podName();
    }

    /** @throws UnreadableSnapshot with what is wrong, for a person */
    public static Placement read(String text) {
        try {
            Fields doc = new Fields("", yaml(text));
            if (doc.number("format") != FORMAT) {
                throw new UnreadableSnapshot("its format is " + doc.number("format") + ", this version reads " + FORMAT);
            }
            Map<NodeId, Position> positions = positions(doc, CLUSTER);
            Map<NodeId, Map<String, String>> settings = new LinkedHashMap<>();
            doc.map("settings").forEach((id, values) -> {
                Map<String, String> texts = new LinkedHashMap<>();
                new Fields("settings." + id + ".", values).values().forEach((name, value) -> texts.put(name, String.valueOf(value)));
                settings.put(new NodeId(id), texts);
            });
            NodeId node = doc.read("nodeId", NodeId::new);
            if (!positions.containsKey(node)) {
                throw new UnreadableSnapshot("the node " + node + " is not in its list 'cluster'");
            }
            agree(doc, positions.get(node));
            eachOnce(positions);
            // slots that nobody has are no slip: somebody may have passed over ClusterHealthy, or named some nodes only
            return new Placement(node, doc.text("pod"), doc.text("activation"), doc.text("takenBy"), doc.time("takenAt"), doc.text("reason"),
                    doc.text("server"), doc.number("currentEpoch"), doc.number("dataBytes"),
                    doc.list("volumes").stream().map(String::valueOf).toList(), positions, settings,
                    doc.optional("inServiceGate").filter("true"::equals).isPresent(),
                    doc.optional("afterwards").isPresent() ? positions(doc, "afterwards") : Map.of(), doc.optional("controller"));
        } catch (IllegalArgumentException e) {
            throw new UnreadableSnapshot(e.getMessage());
        } catch (ClassCastException e) {
            throw new UnreadableSnapshot("a key in it is no text: " + e.getMessage());
        }
    }

    /** What a person sees first says the same as the list, which is what is restored. */
    private static void agree(Fields doc, Position own) {
        doc.optional("role").filter(role -> !role.equalsIgnoreCase(own.role().word())).ifPresent(role -> {
            throw new UnreadableSnapshot("the field 'role' says " + role + " and the list 'cluster' says " + own.role().word()
                    + " of the same node; write the same in both");
        });
        doc.optional("slots").map(text -> doc.read("slots", SlotRanges::parse)).filter(slots -> !slots.equals(own.slots()))
                .ifPresent(slots -> {
            throw new UnreadableSnapshot("the field 'slots' says " + slots + " and the list 'cluster' says " + own.slots()
                    + " of the same node; write the same in both");
        });
    }

    private static void eachOnce(Map<NodeId, Position> positions) {
        SlotRanges before = SlotRanges.NONE;
        for (Position p : positions.values()) {
            SlotRanges twice = before.common(p.slots());
            if (!twice.isEmpty()) {
                Position other = positions.values().stream().filter(o -> o.slots().intersects(twice)).findFirst().orElseThrow();
                throw new UnreadableSnapshot("its list '" + CLUSTER + "' gives the slots " + twice + " both to " + place(positions, other)
                        + " and to " + place(positions, p) + "; a slot has one owner");
            }
            before = before.plus(p.slots());
        }
    }

    private static String place(Map<NodeId, Position> positions, Position p) {
        return p.podName() + " (" + CLUSTER + "[" + List.copyOf(positions.keySet()).indexOf(p.id()) + "].slots: " + p.slots() + ")";
    }

    private static Role role(Fields entry) {
        String word = entry.text("role");
        return Arrays.stream(Role.values()).filter(r -> r.word().equalsIgnoreCase(word)).findFirst().orElseThrow(() ->
                new IllegalArgumentException("the field '" + entry.path() + "role' is " + word + "; it is primary or replica"));
    }

    private static Map<NodeId, Position> positions(Fields doc, String name) {
        Map<NodeId, Position> positions = new LinkedHashMap<>();
        List<Object> entries = doc.list(name);
        for (int i = 0; i < entries.size(); i++) {
            Position p = position(new Fields(name + "[" + i + "].", entries.get(i)));
            if (positions.put(p.id(), p) != null) {
                throw new UnreadableSnapshot("the field '" + name + "[" + i + "].nodeId' has the id of another entry: " + p.id());
            }
        }
        return positions;
    }

    private static Object yaml(String text) {
        try {
            return UntrustedText.yaml(text);
        } catch (IllegalArgumentException e) {
            throw new UnreadableSnapshot("it is not YAML: " + YamlProblem.of(e, text));
        }
    }

    private static Position position(Fields entry) {
        return new Position(entry.read("nodeId", NodeId::new), entry.text("pod"), entry.optional("kubernetesNode"),
                new Address(entry.text("host"), (int) entry.number("port")), role(entry),
                entry.optional("primary").map(id -> entry.read("primary", NodeId::new)), entry.read("slots", SlotRanges::parse),
                entry.number("configEpoch"));
    }

    /** Typed access to one mapping of the YAML, with errors that name the place. */
    private record Fields(String path, Map<String, Object> values) {
        @SuppressWarnings("unchecked")
        Fields(String path, Object values) {
            this(path, values instanceof Map ? (Map<String, Object>) values : fail(path.isEmpty()
                    ? "it is empty, or holds no names with values" : "'" + path + "' is not a mapping"));
        }

        Optional<String> optional(String name) {
            return Optional.ofNullable(values.get(name)).map(String::valueOf);
        }

        String text(String name) {
            return optional(name).orElseThrow(() -> new IllegalArgumentException("the field '" + path + name + "' is missing"));
        }

        /** An error of the reader does not know where it stood. */
        <T> T read(String name, Function<String, T> reader) {
            String text = text(name);
            try {
                return reader.apply(text);
            } catch (NumberFormatException e) {
                return fail("the field '" + path + name + "' cannot be read: " + text);
            } catch (IllegalArgumentException e) {
                return fail("the field '" + path + name + "' cannot be read: " + e.getMessage());
            }
        }

        /** The status quotes it, and the API server refuses a status in which it is none. */
        String time(String name) {
            String text = text(name);
            return TimeText.isTime(text) ? text : fail("the field '" + path + name + "' is not a time such as " + TimeText.EXAMPLE + ": " + text);
        }

        long number(String name) {
            try {
                return Long.parseLong(text(name));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("the field '" + path + name + "' is not a number: " + text(name));
            }
        }

        List<Object> list(String name) {
            return values.get(name) instanceof List<?> list ? new ArrayList<>(list) : fail("the field '" + path + name + "' is not a list");
        }

        Map<String, Object> map(String name) {
            return new Fields(path + name, values.get(name)).values();
        }

        private static <T> T fail(String message) {
            throw new IllegalArgumentException(message);
        }
    }
}
