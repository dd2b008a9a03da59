package dev.redismaintenance.cluster.node;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version of a Redis or Valkey server. */
public record ServerVersion(int major, int minor, int patch) implements Comparable<ServerVersion> {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})");
    private static final Comparator<ServerVersion> BY_SERIES =
            Comparator.comparingInt(ServerVersion::major).thenComparingInt(ServerVersion::minor);
    private static final Comparator<ServerVersion> ORDER = BY_SERIES.thenComparingInt(ServerVersion::patch);
    /** Both products give this version to builds from their development branch. */
    private static final ServerVersion DEVELOPMENT = new ServerVersion(255, 255, 255);

    /** Treats a text without a version as a development build, which is newer than every release. */
    public static ServerVersion of(String text) {
        Matcher numbers = TEXT.matcher(text);
        if (!numbers.lookingAt()) {
            return DEVELOPMENT;
        }
        return new ServerVersion(
                Integer.parseInt(numbers.group(1)),
                Integer.parseInt(numbers.group(2)),
                Integer.parseInt(numbers.group(3)));
    }

    boolean isInSeriesOf(ServerVersion other) {
        return BY_SERIES.compare(this, other) == 0;
    }

    boolean isAtLeast(ServerVersion other) {
        return compareTo(other) >= 0;
    }

    @Override
    public int compareTo(ServerVersion other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
