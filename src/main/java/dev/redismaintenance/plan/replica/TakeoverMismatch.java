package dev.redismaintenance.plan.replica;

import java.util.Optional;

/**
 * One ACL user, module or setting in which a primary differs from the node that is to take over from it.
 *
 * @param subject what differs, such as a user or a setting; the text is equal for the same difference on several nodes
 * @param difference a clause that follows the name of the node that takes over
 * @param breakage present if the difference would certainly break the application. The text continues that clause with
 *     the reason and the fix
 */
record TakeoverMismatch(String subject, String difference, Optional<String> breakage) {
    static TakeoverMismatch of(String subject, String difference) {
        return new TakeoverMismatch(subject, difference, Optional.empty());
    }

    TakeoverMismatch breakingIf(boolean breaks, String why) {
        return breaks ? new TakeoverMismatch(subject, difference, Optional.of(why)) : this;
    }

    boolean breaks() {
        return breakage.isPresent();
    }

    String text() {
        return difference + breakage.map(why -> ", " + why).orElse("");
    }
}
