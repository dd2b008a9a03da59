package dev.redismaintenance.operator.gitops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.ground.Program;
import dev.redismaintenance.ground.ToolCache;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Argo CD's command line tool reads and runs the settings; skipped where it is missing. {@code GitOpsTest} has what is expected. */
class ArgoCdIT {
    private static final Path SETTINGS = Path.of("k8s/gitops/argocd/argocd-cm.yaml");
    private final World world = new World(Topology.of(3, 1, 0).onMachine("worker-1", "cache-1", "cache-4"));
    private final MaintenanceLoop operator = world.operator();

    @TempDir
    Path files;

    /** The lines that {@code argocd admin settings resource-overrides} prints. It reads files and calls no server. */
    private List<String> ask(String question, NodeMaintenance m, String... more) {
        Path program = ToolCache.program("argocd", "argocd-cli/bin/argocd", "gitops");
        try {
            // The settings are a patch, and the tool takes a whole ConfigMap.
            Path settings = Files.writeString(files.resolve("argocd-cm.yaml"),
                    "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: argocd-cm }\n" + Files.readString(SETTINGS));
            Path object = Files.writeString(files.resolve("object.json"), Serialization.asJson(m));
            List<String> command = new ArrayList<>(List.of("env", "-u", "KUBECTL_EXTERNAL_DIFF", program.toString(), "admin", "settings",
                    "resource-overrides", question, "--argocd-cm-path", settings.toString(), object.toString()));
            command.addAll(List.of(more));
            return Program.run("", command).lines().map(line -> line.strip().replaceAll("\\s+", " ")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void assertHealth(String status) {
        assertEquals("STATUS: " + status, ask("health", now()).get(0));
    }

    /** The lines of the object that the action removes and adds, as diff shows them. */
    private List<String> changes(NodeMaintenance m, String action) {
        return ask("run-action", m, action).stream().filter(line -> line.startsWith("<") || line.startsWith(">")).toList();
    }

    private NodeMaintenance apply(String pod, Consumer<NodeMaintenanceSpec> spec) {
        world.kubernetes.apply("patch", pod, spec);
        return now();
    }

    private NodeMaintenance now() {
        return world.kubernetes.get("patch").orElseThrow();
    }

    @Test
    void its_health_at_each_place_of_a_maintenance() {
        NodeMaintenance fresh = apply("cache-0", spec -> { });
        assertEquals(List.of("STATUS: Progressing", "MESSAGE: the operator has not looked at it yet"), ask("health", fresh));
        world.turn(operator);
        assertHealth("Progressing");
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertHealth("Healthy");
        apply("cache-0", spec -> spec.setMode(Mode.Off));
        assertHealth("Progressing");
        world.untilReady(operator, "patch", Reason.Restored);
        assertHealth("Healthy");
    }

    @Test
    void one_that_is_refused_and_one_that_only_plans() {
        apply("cache-4", spec -> { });
        world.until(operator, "refused", () -> world.ready("patch").equals("False " + Reason.GateRefused));
        assertHealth("Degraded");
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        apply("cache-0", spec -> spec.setDryRun(true));
        world.until(operator, "planned", () -> world.ready("patch").equals("False " + Reason.Planned));
        assertHealth("Suspended");
    }

    @Test
    void each_action_changes_what_it_says_and_nothing_else() {
        NodeMaintenance m = apply("cache-0", spec -> {
            spec.setMode(Mode.On);
            spec.setDryRun(true);
        });
        assertEquals(List.of("NAME DISABLED", "dry-run true", "off false", "on true", "start false"), ask("list-actions", m));
        assertEquals(List.of("< mode: \"On\"", "> mode: \"Off\""), changes(m, "off"));
        assertEquals(List.of("< dryRun: true", "> dryRun: false"), changes(m, "start"));
        assertEquals(List.of(), changes(m, "on"));
        assertEquals(List.of(), changes(m, "dry-run"));
    }
}
