package io.epmesh.node.doctor;

import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationException;
import io.epmesh.node.config.Setting;
import io.epmesh.node.naming.FullName;
import java.util.List;

/// The checks of `epmesh doctor`. Each blocks, and returns its findings in order.
public final class Doctor {
    private Doctor() {}

    /// Checks this host and its peer.
    ///
    /// @param next the settings that the next start would use
    public static List<Finding> host(Configuration configuration, List<Setting> next) {
        try (SystemInspector inspector = new SystemInspector()) {
            return new HostCheck(configuration, next, inspector).run();
        }
    }

    /// Reports a configuration with which no peer can start.
    public static List<Finding> host(ConfigurationException reason) {
        return List.of(
                new Finding(
                        "configuration",
                        false,
                        String.valueOf(reason.getMessage()),
                        "correct it: no peer can start with this configuration"));
    }

    /// Checks a name in `epmesh.internal`, given without a final dot.
    public static List<Finding> discovery(String name, int epmdPort) {
        try (SystemInspector inspector = new SystemInspector()) {
            return new DiscoveryCheck(name, epmdPort, inspector).run();
        }
    }

    /// Checks whether this host can reach a node.
    ///
    /// @param epmdPort the EPMD port of all hosts
    public static List<Finding> node(FullName node, int epmdPort) {
        try (SystemInspector inspector = new SystemInspector()) {
            return new NodeCheck(node, epmdPort, inspector).run();
        }
    }
}
