package dev.redismaintenance.kubernetes.watch;

import java.util.Comparator;

/** Orders the resourceVersions of one kind as numbers, like the mutation cache of client-go. */
final class ResourceVersions {

    private static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private ResourceVersions() {}

    static String later(String one, String other) {
        return BY_NUMBER.compare(other, one) > 0 ? other : one;
    }
}
