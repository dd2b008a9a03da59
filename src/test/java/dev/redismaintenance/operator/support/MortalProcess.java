package dev.redismaintenance.operator.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** A {@link MortalOperator} that was started from a test. */
public final class MortalProcess implements AutoCloseable {
    private final Process process;
    private final Path log;
    private final Path kubeconfig;

    public MortalProcess(String kubeconfigText, String namespace, int lastCall) throws IOException {
        kubeconfig = Files.createTempFile("mortal-", ".kubeconfig");
        Files.writeString(kubeconfig, kubeconfigText);
        log = Files.createTempFile("mortal-", ".log");
        process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager", "-cp", System.getProperty("java.class.path"),
                MortalOperator.class.getName(), kubeconfig.toString(), namespace, String.valueOf(lastCall))
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        awaitStart();
    }

    /** The start must not count as the operator's work: it takes 54 s beside 20 busy processes on two cores (measured). */
    private void awaitStart() throws IOException {
        try {
            Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(20))
                    .failFast(() -> !alive() && !killed())
                    .until(() -> killed() || output().contains(MortalOperator.STARTED));
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            String output = output();
            close();
            throw new IOException("the operator did not start: " + output, e);
        }
    }

    public boolean alive() {
        return process.isAlive();
    }

    /** Whether the count killed it. */
    public boolean killed() {
        return !alive() && process.exitValue() == MortalOperator.KILLED;
    }

    /** The external calls it has made so far. */
    public List<String> calls() throws IOException {
        return Files.readAllLines(log).stream().filter(line -> line.startsWith("call ")).toList();
    }

    public String output() throws IOException {
        return Files.readString(log);
    }

    /** SIGKILL. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor(10, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        log.toFile().delete();
        kubeconfig.toFile().delete();
    }
}
