package dev.redismaintenance.tier;

import org.jboss.logmanager.configuration.DefaultConfiguratorFactory;

/**
 * Has the log manager read {@code logging.properties}. Otherwise, the factory of Quarkus wins: it turns all levels on and prints nothing,
 * because it expects Quarkus to start. {@code META-INF/services} registers this.
 */
public final class LogConfiguration extends DefaultConfiguratorFactory {
    @Override
    public int priority() {
        return 0;
    }
}
