package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailClosedEntriesTest {
    private static final Set<FailClosedWorkload> TWO =
            Set.of(new FailClosedWorkload("ns", "lone.pod", false), new FailClosedWorkload("ns", "cache", true));

    static List<JsonNode> first(String failurePolicy, int conditions) {
        ObjectNode entry =
                JsonNodeFactory.instance.objectNode().put("name", "first").put("failurePolicy", failurePolicy);
        entry.putObject("clientConfig").put("caBundle", "Y2E=");
        ArrayNode list = entry.putArray("matchConditions");
        IntStream.range(0, conditions)
                .forEach(i -> list.addObject().put("name", "c" + i).put("expression", "true // " + i));
        return List.of(entry);
    }

    @Test
    void the_entry_is_a_copy_that_fails_closed_and_selects_the_names_of_the_pods() {
        ArrayNode entries = FailClosedEntries.write(first("Ignore", 2), TWO);

        assertEquals(1, entries.size());
        assertEquals("held.redis-maintenance.dev", entries.at("/0/name").asText());
        assertEquals("Fail", entries.at("/0/failurePolicy").asText());
        assertEquals("Y2E=", entries.at("/0/clientConfig/caBundle").asText());
        assertEquals(
                "(request.namespace + '/' + request.name).matches('^(ns/cache-[0-9]+|ns/lone[.]pod)$')",
                entries.at("/0/matchConditions/2/expression").asText());
        assertEquals(TWO, FailClosedEntries.read(entries));
    }

    @Test
    void the_token_that_a_failed_call_shows_is_good_only_for_checks() {
        TokenKey key = TokenKey.random();
        Duration period = Duration.ofMinutes(10);
        String path = key.path(Instant.EPOCH, period);
        List<JsonNode> first = first("Ignore", 0);
        first.getFirst().withObject("/clientConfig/service").put("path", path);

        String shown = FailClosedEntries.write(first, TWO)
                .at("/0/clientConfig/service/path")
                .asText();

        WebhookCredentials credentials = WebhookCredentials.of(new WebhookCredential(key, Optional.empty()));
        assertEquals(Optional.of(TokenScope.FULL), credentials.scopeOf(path, Instant.EPOCH, period));
        assertEquals(Optional.of(TokenScope.CHECK_ONLY), credentials.scopeOf(shown, Instant.EPOCH, period));
        assertEquals(Optional.empty(), credentials.scopeOf(shown, Instant.EPOCH.plus(period.multipliedBy(2)), period));
    }

    @Test
    void there_is_no_entry_without_workloads_or_without_a_first_entry_that_fails_open() {
        assertTrue(FailClosedEntries.write(first("Ignore", 2), Set.of()).isEmpty());
        assertTrue(FailClosedEntries.write(first("Fail", 2), TWO).isEmpty());
        assertTrue(FailClosedEntries.write(List.of(), TWO).isEmpty());
    }

    @Test
    void a_full_list_of_conditions_gets_the_selection_in_its_last_one() {
        ArrayNode entries = FailClosedEntries.write(first("Ignore", 64), TWO);

        assertEquals(64, entries.at("/0/matchConditions").size());
        assertTrue(entries.at("/0/matchConditions/63/expression").asText().startsWith("(true // 63\n) && (request"));
        assertEquals(TWO, FailClosedEntries.read(entries));
    }

    private static JsonNode deletions(int conditions) {
        return ((ObjectNode) first("Ignore", conditions).getFirst()).put("name", "deletions.redis-maintenance.dev");
    }

    @Test
    void the_entry_for_deletions_is_copied_also_if_the_other_one_fails_closed_by_itself() {
        JsonNode failing = first("Fail", 2).getFirst();

        ArrayNode entries = FailClosedEntries.write(List.of(failing, deletions(2)), TWO);

        assertEquals(1, entries.size());
        assertEquals(
                "deletions.held.redis-maintenance.dev", entries.at("/0/name").asText());
        assertEquals("Fail", entries.at("/0/failurePolicy").asText());
        assertEquals(TWO, FailClosedEntries.read(entries));
    }

    @Test
    void a_full_list_of_conditions_for_deletions_keeps_the_exemptions_apart() {
        ArrayNode entries = FailClosedEntries.write(List.of(deletions(64)), TWO);

        assertEquals(64, entries.at("/0/matchConditions").size());
        assertEquals(
                "redis-maintenance.dev/can-wait",
                entries.at("/0/matchConditions/0/name").asText());
        assertTrue(entries.at("/0/matchConditions/63/expression")
                .asText()
                .startsWith("(true // 62\n) && (true // 63\n) && (request"));
        assertEquals(TWO, FailClosedEntries.read(entries));
    }

    @Test
    void very_many_workloads_are_spread_over_entries_with_different_names() {
        Set<FailClosedWorkload> many = IntStream.range(0, 5000)
                .mapToObj(i -> new FailClosedWorkload("team-" + i, "cache-" + i, i % 2 == 0))
                .collect(Collectors.toSet());

        ArrayNode entries = FailClosedEntries.write(first("Ignore", 2), many);

        assertEquals("2.held.redis-maintenance.dev", entries.at("/1/name").asText());
        assertTrue(
                entries.findValuesAsText("expression").stream().allMatch(expression -> expression.length() < 21_000));
        assertEquals(many, FailClosedEntries.read(entries));
    }
}
