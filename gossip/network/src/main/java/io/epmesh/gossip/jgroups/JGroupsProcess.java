package io.epmesh.gossip.jgroups;

import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jgroups.logging.LogFactory;
import org.jgroups.util.ExtendedUUID;

/// Applies JGroups' process-wide settings: logging, deserialization, and how addresses are printed.
public final class JGroupsProcess {
    /// Minimum log levels. Configured levels stay.
    private static final Map<String, Level> LEVELS =
            Map.of(
                    "org.jgroups", Level.WARNING,
                    // This logger warns repeatedly if the host has only a loopback address.
                    "org.jgroups.stack.Configurator", Level.SEVERE);

    /// Strong references: a logger that is garbage-collected loses its level.
    private static final List<Logger> LOGGERS =
            LEVELS.keySet().stream().map(Logger::getLogger).toList();

    private JGroupsProcess() {}

    /// Applies the settings. Must be called before the first channel is made.
    public static void prepare() {
        // Forbids Java deserialization, which our messages never need. JGroups reads the property
        // once, when it first deserializes an object.
        System.setProperty("jgroups.deserialization.filter", "!*");
        LogFactory.useJdkLogger(true);
        ExtendedUUID.setPrintFunction(PeerAddress::print);
        for (Logger logger : LOGGERS) {
            if (logger.getLevel() == null) {
                logger.setLevel(LEVELS.get(logger.getName()));
            }
        }
    }
}
