package io.epmesh.node.doctor;

import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationException;
import io.epmesh.node.config.Setting;
import io.epmesh.node.naming.FullName;
import java.util.List;

/// Examines this host, or the way to a node.
public final class Doctor {
    private Doctor() {}

    /// Examines this host.
    ///
    /// @param configuration of its peer
    /// @param next the settings that a start would use now
    /// @return the findings, in order
    public static List<Finding> host(Configuration configuration, List<Setting> next) {
        try (SystemInspector inspector = new SystemInspector()) {
            return new HostCheck(configuration, next, inspector).run();
        }
    }

    /// Reports a configuration with which no peer can start.
    ///
    /// @param reason what is wrong with it
    /// @return that alone
    public static List<Finding> host(ConfigurationException reason) {
        return List.of(
                Finding.wrong(
                        "configuration",
                        String.valueOf(reason.getMessage()),
                        "correct it: no peer can start with this configuration"));
    }

    /// Examines a name in `epmesh.internal`.
    ///
    /// @param name without a final dot
    /// @param epmdPort of this host's peer, 1..65535
    /// @return the findings, in order
    public static List<Finding> discovery(String name, int epmdPort) {
        try (SystemInspector inspector = new SystemInspector()) {
            return new DiscoveryCheck(name, epmdPort, inspector).run();
        }
    }

    /// Examines the way to a node.
    ///
    /// @param node its full name
    /// @param epmdPort EPMD's port on all hosts, 1..65535
    /// @return the findings, in order
    public static List<Finding> node(FullName node, int epmdPort) {
        try (SystemInspector inspector = new SystemInspector()) {
            return new NodeCheck(node, epmdPort, inspector).run();
        }
    }
}
