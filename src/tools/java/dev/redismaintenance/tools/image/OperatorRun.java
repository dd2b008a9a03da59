package dev.redismaintenance.tools.image;

import dev.redismaintenance.tools.demo.OperatorProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** One run of the operator with a Java of its own, against a real API server: how soon is it ready, and what memory does it take? */
public final class OperatorRun implements AutoCloseable {
    private final Instant begun = Instant.now();
    private final long started = System.nanoTime();
    private final OperatorProcess process;
    private final HttpClient http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();

    private OperatorRun(ProcessBuilder builder) throws IOException {
        process = OperatorProcess.start(builder, Optional.empty());
    }

    /** @param environment the whole of it, besides where it listens */
    public static OperatorRun start(List<String> command, Path directory, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().putAll(Map.of("PATH", "/usr/bin:/bin", "QUARKUS_HTTP_HOST", "127.0.0.1", "QUARKUS_HTTP_PORT", "0"));
        return new OperatorRun(builder);
    }

    /** The jar runs on this Java, with the options that start it soonest. */
    public static OperatorRun startJar(Path jar, Path directory, Map<String, String> environment) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar", jar.toAbsolutePath().toString());
        return start(command, directory, environment);
    }

    /** How long it took until Kubernetes would have called the pod ready. */
    public Duration awaitReady() throws IOException, InterruptedException {
        return awaitReady(Duration.ofSeconds(60));
    }

    /** @param bound counts from the start of the process */
    public Duration awaitReady(Duration bound) throws IOException, InterruptedException {
        try {
            Awaitility.await().pollInSameThread().dontCatchUncaughtExceptions().pollInterval(Duration.ofMillis(20))
                    .atMost(bound.minusNanos(System.nanoTime() - started)).until(this::ready);
        } catch (ConditionTimeoutException e) {
            throw new IOException("not ready after " + bound.toSeconds() + " s:\n" + log(), e);
        }
        return Duration.ofNanos(System.nanoTime() - started);
    }

    private boolean ready() throws IOException, InterruptedException {
        if (!process.running()) {
            throw new IOException("the operator has ended:\n" + log());
        }
        Optional<URI> address = process.http();
        return address.isPresent() && ready(address.get());
    }

    private boolean ready(URI address) throws InterruptedException {
        try {
            HttpRequest question = HttpRequest.newBuilder(address.resolve("/q/health/ready")).timeout(Duration.ofSeconds(2)).build();
            return http.send(question, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** The answer to a request for this path, such as a probe's. */
    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI address = process.http().orElseThrow(() -> new IOException("the operator does not listen yet"));
        HttpRequest request = HttpRequest.newBuilder(address.resolve(path)).timeout(Duration.ofSeconds(30)).build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Fails if the process has ended, has run out of heap, or fails its liveness probe. */
    public void requireLive() throws IOException, InterruptedException {
        if (!process.running() || log().contains("OutOfMemoryError:") || get("/q/health/live").statusCode() != 200) {
            throw new IOException("the operator needs a restart:\n" + log());
        }
    }

    /** Resident memory in MiB. */
    public long resident() throws IOException {
        return mebibytes("VmRSS:");
    }

    /** The most resident memory since the start, in MiB. */
    public long peakResident() throws IOException {
        return mebibytes("VmHWM:");
    }

    /** The resident memory that the kernel cannot drop and read again from a file, in MiB. */
    public long anonymous() throws IOException {
        return mebibytes("RssAnon:");
    }

    private long mebibytes(String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream().filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024).findFirst().orElseThrow();
    }

    public long pid() {
        return process.pid();
    }

    public Instant begun() {
        return begun;
    }

    /** SIGTERM, and its whole end: writing the cache of classes takes its time. */
    public void end() throws IOException, InterruptedException {
        if (!process.end(120)) {
            throw new IOException("it does not end:\n" + log());
        }
    }

    public String log() throws IOException {
        return Files.readString(process.log());
    }

    @Override
    public void close() {
        process.close();
    }
}
