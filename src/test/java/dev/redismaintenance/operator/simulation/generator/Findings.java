package dev.redismaintenance.operator.simulation.generator;

import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Collects the rule violations of one random test case. The case continues after a violation, so that one bug does not
 * hide another bug.
 */
public final class Findings {
    private final Map<Rule, String> violations = new EnumMap<>(Rule.class);
    private final Set<Exemption> exemptions = EnumSet.noneOf(Exemption.class);
    private final Set<CoverageGoal> reached = EnumSet.noneOf(CoverageGoal.class);
    private final CaseLog story;

    Findings(CaseLog story) {
        this.story = story;
    }

    /** Returns the first violation of each rule. */
    public Map<Rule, String> violations() {
        return Collections.unmodifiableMap(violations);
    }

    public Set<Exemption> exemptions() {
        return Set.copyOf(exemptions);
    }

    public Set<CoverageGoal> reached() {
        return Set.copyOf(reached);
    }

    public String story() {
        return story.toString();
    }

    void violated(Rule rule, String how) {
        if (violations.putIfAbsent(rule, how) == null) {
            story.tell("VIOLATED " + rule + ": " + how);
        }
    }

    /** Returns {@code applies}, and records the exemption as used if it applies. */
    boolean exempts(Exemption exemption, boolean applies) {
        if (applies) {
            exemptions.add(exemption);
        }
        return applies;
    }

    void reach(CoverageGoal state, boolean isSo) {
        if (isSo) {
            reached.add(state);
        }
    }
}
