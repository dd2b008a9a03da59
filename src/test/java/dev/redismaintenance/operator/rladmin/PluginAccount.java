package dev.redismaintenance.operator.rladmin;

import dev.redismaintenance.ground.Kubectl;
import dev.redismaintenance.operator.support.Accounts;
import dev.redismaintenance.operator.support.Ground;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A ServiceAccount that uses the plugin with the same token as the REST API. */
record PluginAccount(String token, Rladmin plugin) {
    /** Returns an account that may change NodeMaintenances and snapshots, and read pods. */
    static PluginAccount editor(Ground ground, Path directory) throws IOException {
        return of(ground, directory, "editor", "get", "list", "watch", "create", "patch", "delete", "deletecollection");
    }

    static PluginAccount viewer(Ground ground, Path directory) throws IOException {
        return of(ground, directory, "viewer", "get", "list", "watch");
    }

    private static PluginAccount of(Ground ground, Path directory, String name, String... verbs) throws IOException {
        String token = Accounts.token(ground.client, ground.namespace, name, verbs);
        String kubeconfig = ground.api
                .kubeconfig()
                .replace("namespace: default", "namespace: " + ground.namespace)
                .replaceFirst("user: \\{token: [^}]*}", "user: {token: " + token + "}");
        Path file = Files.writeString(directory.resolve(name), kubeconfig);
        return new PluginAccount(token, new Rladmin(Path.of(Kubectl.program()), Map.of("KUBECONFIG", file.toString())));
    }
}
