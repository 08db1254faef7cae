package io.epmesh.names;

import java.util.regex.Pattern;

/// Recognizes the nodes that the commands of Mix and relx releases, RabbitMQ and ejabberd start.
/// They come and go with each health check, and their registrations look like any other.
public final class ToolNames {

    private static final Pattern NAME =
            Pattern.compile(
                    "(rpc|rem|ctl|debug)-[0-9a-f]{4,}-.+|remsh[0-9a-f]+-.+|.+_maint_[0-9a-f]{4,}"
                            + "|(rabbitmqcli|epmd-starter)-[0-9]+(-.+)?|rabbit_prelaunch_[0-9]+");

    private ToolNames() {}

    /// {@return whether a node has the name of such a command}
    public static boolean isTool(FullName node) {
        return NAME.matcher(node.name()).matches();
    }
}
