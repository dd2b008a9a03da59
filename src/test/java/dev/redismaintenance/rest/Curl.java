package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs curl without certificate verification, as the documentation and scripts of Redis Enterprise do. */
public record Curl(int port, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The status and body of a response. */
    public record Reply(int status, String text) {
        public JsonNode json() {
            try {
                return JSON.readTree(text);
            } catch (IOException e) {
                throw new UncheckedIOException(text, e);
            }
        }
    }

    public Reply get(String path) {
        return run("-X", "GET", path);
    }

    public Reply post(String path, String body) {
        return run("-X", "POST", "-H", "Content-Type: application/json", "-d", body, path);
    }

    /** @param arguments options of curl, followed by the path */
    public Reply run(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "curl",
                "-s",
                "-k",
                "--max-time",
                "60",
                "-u",
                "admin@example.com:" + token,
                "-H",
                "Accept: application/json",
                "-w",
                "\n%{http_code}"));
        command.addAll(List.of(arguments).subList(0, arguments.length - 1));
        command.add("https://127.0.0.1:" + port + arguments[arguments.length - 1]);
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor(1, TimeUnit.MINUTES);
            int end = output.lastIndexOf('\n');
            return new Reply(Integer.parseInt(output.substring(end + 1).strip()), output.substring(0, end));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
