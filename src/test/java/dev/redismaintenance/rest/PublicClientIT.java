package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.Program;
import dev.redismaintenance.ground.ToolCache;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a published client of Redis Enterprise works unchanged: {@code redis-enterprise} from PyPI, whose types reject responses of
 * another shape.
 */
class PublicClientIT {
    private static final String SCRIPT = """
            import sys
            from redis_enterprise import EnterpriseClient
            client = EnterpriseClient(sys.argv[1], "admin@example.com", sys.argv[2], insecure=True)
            print(len(client.nodes_sync()), client.node_sync(1)["status"], client.databases_sync()[0]["name"])
            asked = client.post_sync("/v1/nodes/1/actions/maintenance_on", {})
            print(client.get_sync("/v1/actions/" + asked["action_uid"])["status"])
            print(client.get_sync("/v1/nodes/1/actions/maintenance_on")["name"])
            client.delete_sync("/v1/nodes/1/actions/maintenance_on")
            """;

    @Test
    void the_client_reads_nodes_and_databases_and_switches_maintenance_on(@TempDir Path files) throws Exception {
        Path python = ToolCache.optional("rest-tools/bin/python", "rest-tools");
        try (RestFixture rest = new RestFixture(KeyPairFiles.in(files))) {
            String printed = Program.run(
                    SCRIPT,
                    List.of(python.toString(), "-", "https://127.0.0.1:" + rest.server.port(), FakeApiServer.ADMIN));
            assertEquals("6 active cache\nqueued\nmaintenance_on\n", printed);
            assertEquals(
                    "Off",
                    rest.kubernetes
                            .maintenance("rladmin-cache-0")
                            .at("/spec/mode")
                            .asText());
        }
    }
}
