package dev.redismaintenance.tier;

import org.jboss.logmanager.configuration.DefaultConfiguratorFactory;

/**
 * Makes the log manager read {@code logging.properties}. Without this class, the log manager uses the factory of
 * Quarkus. That factory turns all levels on and prints nothing, because it expects Quarkus to start.
 * {@code META-INF/services} registers this class.
 */
public final class LogConfiguration extends DefaultConfiguratorFactory {
    @Override
    public int priority() {
        return 0;
    }
}
