package dev.redismaintenance.plan.settings;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Several settings on several servers in a person's words: those of the same servers together. */
final class SettingsText {
    /** More servers than a person wants to read the names of. */
    private static final int FEW = 5;

    private SettingsText() {
    }

    /** @param to what stands between a setting's name and its value */
    static String of(List<Step.SetSetting> settings, String to, ClusterView view) {
        Map<String, Set<String>> servers = new LinkedHashMap<>();
        settings.forEach(s -> servers.computeIfAbsent(s.name() + to + s.value(), first -> new LinkedHashSet<>()).add(view.nameOf(s.node())));
        Map<Set<String>, List<String>> together = new LinkedHashMap<>();
        servers.forEach((setting, on) -> together.computeIfAbsent(on, first -> new ArrayList<>()).add(setting));
        return together.entrySet().stream().map(e -> joined(e.getValue()) + " on " + (e.getKey().size() > FEW ? e.getKey().size() + " servers" : joined(List.copyOf(e.getKey()))))
                .collect(Collectors.joining(", and "));
    }

    static String joined(List<String> all) {
        String last = all.get(all.size() - 1);
        return all.size() == 1 ? last : String.join(", ", all.subList(0, all.size() - 1)) + " and " + last;
    }
}
