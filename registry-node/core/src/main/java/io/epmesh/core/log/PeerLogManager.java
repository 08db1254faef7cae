package io.epmesh.core.log;

import java.util.logging.LogManager;

/// Keeps the log open until the JVM exits. The JDK's log manager removes all handlers as soon as a
/// signal arrives, which would lose the messages logged during shutdown.
///
/// The property `java.util.logging.manager` must name it before anything is logged. A method here
/// could not set that: its call would first initialise the superclass, which reads the property.
public final class PeerLogManager extends LogManager {
    /// Called by the JVM.
    public PeerLogManager() {}

    @Override
    public void reset() {}
}
