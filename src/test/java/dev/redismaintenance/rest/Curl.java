package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** curl, as pages and scripts of the original call it: they all switch the verification of the certificate off. */
public record Curl(int port, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What came back. */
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

    /** @param words the last one is a path */
    public Reply run(String... words) {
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
        command.addAll(List.of(words).subList(0, words.length - 1));
        command.add("https://127.0.0.1:" + port + words[words.length - 1]);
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
