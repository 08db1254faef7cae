package io.epmesh.node.log;

import java.util.logging.LogManager;

/// Keeps the log open until the JVM exits. The JDK's log manager removes all handlers as soon as a
/// signal arrives, which would lose the messages logged during shutdown.
public final class PeerLogManager extends LogManager {
    /// Called by the JVM.
    public PeerLogManager() {}

    /// Makes this the log manager. Call it before anything is logged.
    public static void install() {
        System.setProperty("java.util.logging.manager", PeerLogManager.class.getName());
    }

    @Override
    public void reset() {}
}
