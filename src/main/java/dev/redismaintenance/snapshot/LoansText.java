package dev.redismaintenance.snapshot;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Loan;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The loans beside a snapshot as one line: {@code <spare>=<former primary or nothing>}, comma-separated; and back. Each function library of
 * the spare follows as {@code +<name>}. The servers allow only letters, digits and underscores in such a name. A spare that serves another
 * shard than the node's recorded one has {@code @<primary>} before its libraries. A spare on its way home ends with {@code !}.
 */
public final class LoansText {
    private static final String RETURNING = "!";

    private LoansText() {
    }

    public static String write(List<Loan> loans) {
        return loans.stream().map(l -> l.spare() + "=" + l.former().map(NodeId::value).orElse("")
                + l.serves().map(primary -> "@" + primary.value()).orElse("")
                + l.libraries().stream().map(name -> "+" + name).collect(Collectors.joining())
                + (l.returning() ? RETURNING : "")).collect(Collectors.joining(","));
    }

    public static List<Loan> read(String text) {
        try {
            return Arrays.stream(text.split(",")).filter(part -> !part.isBlank()).map(part -> {
                int eq = part.indexOf('=');
                if (eq < 0) {
                    throw new IllegalArgumentException(part);
                }
                boolean returning = part.endsWith(RETURNING);
                List<String> words = List.of(part.substring(eq + 1, part.length() - (returning ? 1 : 0)).split("\\+", -1));
                String[] primaries = words.get(0).split("@", 2);
                String former = primaries[0];
                List<String> libraries = words.subList(1, words.size());
                if (!libraries.stream().allMatch(name -> name.matches("\\w+"))) {
                    throw new IllegalArgumentException(part);
                }
                return new Loan(new NodeId(part.substring(0, eq)), former.isEmpty() ? Optional.empty() : Optional.of(new NodeId(former)),
                        libraries, Arrays.stream(primaries).skip(1).map(NodeId::new).findFirst(), returning);
            }).toList();
        } catch (IllegalArgumentException e) {
            throw new UnreadableSnapshot("not a note of the spares that are lent: " + e.getMessage());
        }
    }
}
