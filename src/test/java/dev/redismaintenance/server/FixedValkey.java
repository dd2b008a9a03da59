package dev.redismaintenance.server;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Forces Valkey's atomic migration, by reporting each Valkey 9.1 as the first version without its known faults. No
 * package of that version is among the tested servers.
 */
public final class FixedValkey {
    private static final String VERSION = "9.1.5";

    private FixedValkey() {}

    public static JedisSlotWork slotWork() {
        return new JedisSlotWork(pretendedBy(new JedisServers()));
    }

    public static Servers pretendedBy(Servers real) {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(), new Class<?>[] {Servers.class}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof NodeReport report ? fixed(report) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static NodeReport fixed(NodeReport report) {
        boolean faulty = report.flavour().equals("valkey") && report.version().startsWith("9.1.");
        return faulty ? Values.withVersion(report, VERSION) : report;
    }
}
