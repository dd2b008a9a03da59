package dev.redismaintenance.cluster.node;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides from two server versions whether one server can read the data of the other.
 *
 * <p>Each migrated key and each full copy carries its RDB version, and no server reads a newer RDB version than its
 * own. According to {@code rdb.h}, Redis 7.0 has version 10, 7.2 has 11, and 7.4 and 8.0 have 12. Valkey 7.2 to 8.1
 * have 11. Valkey 9.0 and 9.1 have 80 and cannot read 12 to 79. Each later release is assumed to have a new format.
 *
 * @param flavour {@code redis} or {@code valkey}
 * @param release major and minor version: 804 is 8.4
 */
public record DataFormat(String flavour, int release) {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,2})\\b.*");
    private static final int MAJOR = 100;
    private static final String VALKEY = "valkey";
    /** Version 7.2, the last version whose data format both Redis and Valkey read. */
    private static final int COMMON = 702;
    /** The Redis versions that introduced a new data format, and the last version whose format is known. */
    private static final Formats OF_REDIS = new Formats(List.of(700, COMMON, 704), 800);

    private static final Formats OF_VALKEY = new Formats(List.of(COMMON, 900), 901);

    private record Formats(List<Integer> introducedIn, int lastKnown) {
        int formatRelease(int release) {
            return release > lastKnown
                    ? release
                    : introducedIn.stream()
                            .filter(r -> r <= release)
                            .max(Comparator.naturalOrder())
                            .orElse(0);
        }
    }

    /** Treats a version that cannot be parsed as a development build, which is newer than every release. */
    public static DataFormat of(String flavour, String version) {
        Matcher m = VERSION.matcher(version);
        return new DataFormat(
                flavour,
                m.matches() ? Integer.parseInt(m.group(1)) * MAJOR + Integer.parseInt(m.group(2)) : Integer.MAX_VALUE);
    }

    /** Returns whether this server can read keys that the writer migrates to it. */
    public boolean readsKeysOf(DataFormat writer) {
        return formatRelease() >= writer.formatRelease()
                && (writer.formatRelease() <= COMMON || flavour.equals(writer.flavour));
    }

    /**
     * Returns whether this server can be a replica of the primary. Valkey writes an older format for an older replica ({@code
     * replication.c} of 9.1). Redis does not, and its replication stream may contain commands that an older replica does not know.
     */
    public boolean canReplicate(DataFormat primary) {
        if (flavour.equals(primary.flavour)) {
            return flavour.equals(VALKEY) || release >= primary.release;
        }
        return readsKeysOf(primary);
    }

    /** Returns the release that introduced this server's format. */
    private int formatRelease() {
        return (flavour.equals(VALKEY) ? OF_VALKEY : OF_REDIS).formatRelease(release);
    }
}
