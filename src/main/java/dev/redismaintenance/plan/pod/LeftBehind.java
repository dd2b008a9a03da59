package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.settings.SettingsBack;
import java.util.ArrayList;
import java.util.List;

/** What is left behind that would have been put right if it could? One clause each, for a person to act on. */
public final class LeftBehind {
    private LeftBehind() {
    }

    public static List<String> of(Situation s) {
        List<String> left = new ArrayList<>();
        s.recorded().ifPresent(r -> {
            left.addAll(new SettingsBack(s, r).left());
            SlotRanges open = s.view().open(slot -> true).common(s.ours());
            if (!open.isEmpty()) {
                left.add("slots " + open + " are open after an interrupted migration; close them with redis-cli --cluster fix");
            }
        });
        return left;
    }
}
