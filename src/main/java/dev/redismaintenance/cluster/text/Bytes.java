package dev.redismaintenance.cluster.text;

import java.util.Locale;

/** Formats a number of bytes for messages. */
public final class Bytes {
    private static final int KIB = 1024;

    private Bytes() {}

    public static String text(long bytes) {
        String[] units = {"bytes", "KiB", "MiB", "GiB", "TiB"};
        double value = bytes;
        int unit = 0;
        while (value >= KIB && unit < units.length - 1) {
            value /= KIB;
            unit++;
        }
        return unit == 0 ? bytes + " bytes" : String.format(Locale.ROOT, "%.1f %s", value, units[unit]);
    }
}
