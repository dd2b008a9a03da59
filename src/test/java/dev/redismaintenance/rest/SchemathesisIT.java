package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.ToolCache;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random requests that Schemathesis generates from openapi.json with a fixed seed. No response may be a server error or differ from
 * the description. The test is skipped unless {@code make rest-tools} has installed the program.
 */
class SchemathesisIT {
    private static final long MINUTES = 5;

    @Test
    void random_requests_get_no_server_error_and_answers_are_as_described(@TempDir Path files)
            throws IOException, InterruptedException {
        Path program = ToolCache.optional("rest-tools/bin/schemathesis", "rest-tools");
        Path description = Files.writeString(files.resolve("openapi.json"), RestRoutes.openApi());
        Path log = Files.createDirectories(Path.of("target")).resolve("schemathesis.log");
        try (RestFixture rest = new RestFixture(KeyPairFiles.in(files))) {
            Process process = new ProcessBuilder(List.of(
                            program.toString(),
                            "run",
                            description.toString(),
                            "--url",
                            "https://127.0.0.1:" + rest.server.port(),
                            "--tls-verify",
                            "false",
                            "--header",
                            "Authorization: Bearer " + FakeApiServer.ADMIN,
                            "--phases",
                            "examples,coverage,fuzzing",
                            "--max-examples",
                            "20",
                            "--seed",
                            "20261224",
                            "--checks",
                            "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance",
                            "--workers",
                            "1",
                            "--no-color"))
                    .directory(files.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertEquals(true, process.waitFor(MINUTES, TimeUnit.MINUTES), "Schemathesis did not finish in time");
                assertEquals(0, process.exitValue(), () -> text(log));
            } finally {
                process.destroyForcibly();
            }
        }
    }

    private static String text(Path log) {
        try {
            return Files.readString(log, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
