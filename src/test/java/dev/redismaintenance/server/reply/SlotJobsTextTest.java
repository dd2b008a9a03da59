package dev.redismaintenance.server.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.server.Fixtures;
import dev.redismaintenance.server.Flavour;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.RedisInputStream;

class SlotJobsTextTest {
    private static final NodeId SOURCE = new NodeId("36499a062599293097d99f88944735bd0c32ada4");
    private static final NodeId TARGET = new NodeId("79c4072665708ccd88efb190c8b8793418964730");
    private static final Reply NOTHING = new Reply.Items(List.of());
    private static final Reply UNKNOWN = new Reply.Failure("ERR unknown subcommand 'MIGRATION'. Try CLUSTER HELP.");
    private static final Reply FORBIDDEN = new Reply.Failure("NOPERM User op has no permissions to run the 'cluster|getslotmigrations' command");

    private static Reply captured(String name) {
        byte[] bytes = Fixtures.of(Flavour.VALKEY_91, name).getBytes(StandardCharsets.UTF_8);
        return Reply.of(Protocol.read(new RedisInputStream(new ByteArrayInputStream(bytes))));
    }

    private static Reply job(String... pairs) {
        return new Reply.Nested(List.of(new Reply.Items(List.of(pairs))));
    }

    private static Reply redisJob(String operation, String state) {
        return job("id", "24cf41718b20f7f05901743dffc40bc9b15db339", "slots", "0-1000 2000-3000", "source", SOURCE.value(), "dest", TARGET.value(),
                "operation", operation, "state", state, "last_error", "", "retries", "0");
    }

    @Test
    void the_jobs_of_a_source_newest_first() {
        List<SlotJob> jobs = SlotJobsText.ofValkey(captured("slot-migrations-source"));
        assertEquals(List.of("reading-establish-response", "cancelled", "failed", "success"), jobs.stream().map(SlotJob::state).toList());
        assertEquals(List.of(true, false, false, false), jobs.stream().map(SlotJob::active).toList());
        assertEquals(new SlotJob("c2d58792de90a12688ecdabdcc4d7ae308196727", true, SlotRanges.of(7000, 8000), SOURCE, TARGET,
                "reading-establish-response", true, ""), jobs.get(0));
        assertTrue(jobs.get(2).message().startsWith("Connection lost to target."));
        assertEquals(SlotRanges.parse("0-5 9"), jobs.get(3).slots());
    }

    /** @param state of Valkey's only job */
    @ParameterizedTest
    @CsvSource({"connecting,true", "waiting-to-snapshot,true", "success,true", "cancelled,true",
        "snapshotting,false", "replicating,false", "waiting-to-pause,false", "failover-paused,false", "failover-granted,false"})
    void only_a_job_that_is_not_being_copied_yet_is_cancelled(String state, boolean harmless) {
        Reply export = job("name", "c2d58792de90a12688ecdabdcc4d7ae308196727", "operation", "EXPORT", "slot_ranges", "0-5", "state", state,
                "source_node", SOURCE.value(), "target_node", TARGET.value());
        assertEquals(harmless, SlotJobsText.noneCopiedYet(SlotJobsText.ofValkey(export)));
    }

    @Test
    void the_jobs_of_a_target_have_the_same_names_and_tell_why_they_failed() {
        List<SlotJob> jobs = SlotJobsText.ofValkey(captured("slot-migrations-target"));
        assertEquals(3, jobs.size());
        assertFalse(jobs.get(1).export());
        assertEquals(SlotJobsText.ofValkey(captured("slot-migrations-source")).get(2).id(), jobs.get(1).id());
        assertEquals("Ran out of memory (OOM) during slot import", jobs.get(1).message());
    }

    @Test
    void what_a_replica_keeps_in_mind_of_its_primary_is_no_job_of_its_own() {
        assertEquals(List.of(), SlotJobsText.ofValkey(job("name", "c2d58792de90a12688ecdabdcc4d7ae308196727", "operation", "IMPORT", "slot_ranges", "0-5",
                "create_time", "1795533316", "state", "occurring-on-primary", "message", "")));
    }

    @Test
    void a_failed_import_of_redis_goes_on_and_a_failed_export_does_not() {
        assertTrue(SlotJobsText.ofRedis(redisJob("import", "accumulate-buffer")).get(0).active());
        assertTrue(SlotJobsText.ofRedis(redisJob("import", "failed")).get(0).active());
        assertFalse(SlotJobsText.ofRedis(redisJob("import", "canceled")).get(0).active());
        assertFalse(SlotJobsText.ofRedis(redisJob("import", "completed")).get(0).active());
        SlotJob export = SlotJobsText.ofRedis(redisJob("migrate", "failed")).get(0);
        assertTrue(export.export());
        assertFalse(export.active());
        assertEquals(SlotRanges.parse("0-1000 2000-3000"), export.slots());
    }

    @Test
    void an_answer_that_is_no_list_of_jobs_is_not_taken_for_one() {
        assertThrows(IllegalArgumentException.class, () -> SlotJobsText.ofValkey(new Reply.Text("strange")));
        assertThrows(IllegalArgumentException.class, () -> SlotJobsText.ofRedis(job("id", "1")));
    }

    @Test
    void the_way_is_what_the_server_knows_and_the_account_may_ask() {
        assertEquals(MoveWay.ATOMIC_FROM_SOURCE, WayAnswers.of(NOTHING, UNKNOWN).way());
        assertEquals(MoveWay.ATOMIC_FROM_TARGET, WayAnswers.of(UNKNOWN, NOTHING).way());
        assertEquals(MoveWay.KEY_BY_KEY, WayAnswers.of(UNKNOWN, UNKNOWN).way());
        assertEquals(MoveWay.KEY_BY_KEY, WayAnswers.of(FORBIDDEN, UNKNOWN).way());
        assertEquals(1, WayAnswers.of(UNKNOWN, redisJob("import", "none")).jobs().size());
    }

    /** The set of fields has grown from version to version. */
    @Test
    void an_answer_of_another_form_costs_only_the_atomic_way() {
        Reply later = new Reply.Nested(List.of(new Reply.Nested(List.of(new Reply.Text("name"), new Reply.Items(List.of("a", "b"))))));
        for (Reply strange : List.of(later, job("source_node", "1"), new Reply.Text("strange"))) {
            assertEquals(new WayAnswers(MoveWay.KEY_BY_KEY, List.of()), WayAnswers.of(strange, UNKNOWN));
            assertEquals(new WayAnswers(MoveWay.KEY_BY_KEY, List.of()), WayAnswers.of(UNKNOWN, strange));
        }
    }

    /** Lines as 9.1.2 writes them; its Lua is a module too. */
    @Test
    void a_module_that_has_not_declared_that_it_stands_atomic_migrations_keeps_its_server_from_them() {
        WayAnswers atomic = WayAnswers.of(NOTHING, UNKNOWN);
        String lua = "# Modules\r\nmodule:name=lua,ver=1,api=1,filters=0,usedby=[],using=[],options=[handle-repl-async-load|handle-atomic-slot-migration]\r\n";
        assertEquals(MoveWay.ATOMIC_FROM_SOURCE, atomic.beside(lua).way());
        assertEquals(MoveWay.KEY_BY_KEY,
                atomic.beside(lua + "module:name=json,ver=10002,api=1,filters=0,usedby=[],using=[],options=[handle-io-errors]\r\n").way());
        WayAnswers fromTarget = WayAnswers.of(UNKNOWN, NOTHING);
        assertEquals(MoveWay.ATOMIC_FROM_TARGET, fromTarget.beside("module:name=vectorset,ver=1,options=[]").way(),
                "Redis has no such rule");
    }
}
