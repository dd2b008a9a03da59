package dev.redismaintenance.cluster.node;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whose data can a server read? Before each key that it hands over, and before each full copy, a server writes the version of its format,
 * and none reads a newer one (their {@code rdb.h}: redis 7.0 has 10, 7.2 has 11, 7.4 and 8.0 have 12; valkey 7.2 to 8.1 have 11, 9.0 and
 * 9.1 have 80, and read nothing from 12 to 79). Of a later release it is not known here whether its format is a new one, so it is taken for
 * that.
 *
 * @param flavour {@code redis} or {@code valkey}
 * @param release major and minor version: 804 is 8.4
 */
public record DataFormat(String flavour, int release) {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,2})\\b.*");
    private static final int MAJOR = 100;
    private static final String VALKEY = "valkey";
    /** The last release whose format both families read. */
    private static final int COMMON = 702;
    /** By family, the releases that brought a new format, and the last one of which that is known. */
    private static final Formats OF_REDIS = new Formats(List.of(700, COMMON, 704), 800);

    private static final Formats OF_VALKEY = new Formats(List.of(COMMON, 900), 901);

    private record Formats(List<Integer> brought, int last) {
        int since(int release) {
            return release > last
                    ? release
                    : brought.stream()
                            .filter(r -> r <= release)
                            .max(Comparator.naturalOrder())
                            .orElse(0);
        }
    }

    /** What is no version is one that somebody has built: the newest. */
    public static DataFormat of(String flavour, String version) {
        Matcher m = VERSION.matcher(version);
        return new DataFormat(
                flavour,
                m.matches() ? Integer.parseInt(m.group(1)) * MAJOR + Integer.parseInt(m.group(2)) : Integer.MAX_VALUE);
    }

    /** Could keys be handed over from there to here? */
    public boolean readsKeysOf(DataFormat writer) {
        return since() >= writer.since() && (writer.since() <= COMMON || flavour.equals(writer.flavour));
    }

    /**
     * Could this server be a replica of that one? A Valkey writes an older format for an older replica ({@code replication.c} of 9.1). A
     * Redis does not, and its stream may hold commands that an older one does not know.
     */
    public boolean follows(DataFormat primary) {
        if (flavour.equals(primary.flavour)) {
            return flavour.equals(VALKEY) || release >= primary.release;
        }
        return readsKeysOf(primary);
    }

    /** The release that brought its format. */
    private int since() {
        return (flavour.equals(VALKEY) ? OF_VALKEY : OF_REDIS).since(release);
    }
}
