package dev.redismaintenance.server;

import java.util.List;

/**
 * What an account lacks of what maintenance needs: each a {@code command}, a {@code command|subcommand}, {@link #ALL_KEYS}
 * or {@link #ALL_DATABASES}.
 *
 * @param always what maintenances need that move no slots
 * @param slots  what only the moving of slots needs; what this server does not have at all is not among them. If the account may not
 *               ask for its permissions, that is what it lacks
 */
public record Denied(List<String> always, List<String> slots) {
    /** Access to every key, as ACL rules name it. */
    public static final String ALL_KEYS = "~*";
    /** The same of every database. */
    public static final String ALL_DATABASES = "alldbs";
    public static final Denied NOTHING = new Denied(List.of(), List.of());

    public Denied {
        always = List.copyOf(always);
        slots = List.copyOf(slots);
    }
}
