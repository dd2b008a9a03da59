package dev.redismaintenance.server;

import dev.redismaintenance.cluster.slots.MoveWay;
import java.nio.file.Path;

/** One server of each kind that is supported; {@code make servers} puts their programs where they are looked for. */
public enum Flavour {
    REDIS_70("redis", "7.0"),
    REDIS_80("redis", "8.0"),
    REDIS_88("redis", "8.8"),
    VALKEY_81("valkey", "8.1"),
    VALKEY_91("valkey", "9.1");

    public final String product;
    public final String version;

    Flavour(String product, String version) {
        this.product = product;
        this.version = version;
    }

    /** As its fixtures and its program are named. */
    String directory() {
        return product + version.replace(".", "");
    }

    /** Has it {@code CLUSTER REPLICATE NO ONE}? */
    boolean releasesReplicas() {
        return this == VALKEY_91;
    }

    MoveWay way() {
        if (this == REDIS_88) {
            return MoveWay.ATOMIC_FROM_TARGET;
        }
        return this == VALKEY_91 ? MoveWay.ATOMIC_FROM_SOURCE : MoveWay.KEY_BY_KEY;
    }

    /** Skips the calling test where the server is one that this machine may lack. */
    Path program() {
        return dev.redismaintenance.ground.Servers.installed(product + ":" + version);
    }
}
