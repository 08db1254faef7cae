package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;

import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.epmd.requests.Extension;
import io.epmesh.epmd.sockets.ServiceManager;
import io.epmesh.epmd.sockets.Transport;
import java.time.Duration;
import java.util.Map;

/// Starts servers whose clock stands still, so that no connection times out unless a test says so.
public final class Servers {
    public static final Settings ANY_PORT = Settings.DEFAULTS.withPort(0);

    /// A frozen clock. `close` does not wait for the connections that a test has left open.
    static final ServerTiming STILL = new ServerTiming(() -> 0, Duration.ZERO, HANG);

    private Servers() {}

    public static EpmdServer start(Settings settings, Directory directory) {
        return start(settings, directory, Map.of(), Transport.best());
    }

    public static EpmdServer start(
            Settings settings,
            Directory directory,
            Map<Integer, Extension> extensions,
            Transport transport) {
        return started(attempt(settings, directory, extensions, transport, ServiceManager.NONE));
    }

    public static StartResult attempt(
            Settings settings,
            Directory directory,
            Map<Integer, Extension> extensions,
            Transport transport,
            ServiceManager manager) {
        NodeHost host = directory instanceof NodeHost both ? both : NodeHost.PLAIN;
        EpmdThread thread = EpmdThread.of(transport, settings.value().limits(), 0, host);
        StartResult result =
                EpmdServer.start(settings.value(), directory, extensions, thread, manager, STILL);
        if (!(result instanceof StartResult.Started)) {
            thread.stop(HANG);
        }
        return result;
    }

    static EpmdServer started(StartResult result) {
        if (result instanceof StartResult.Started(EpmdServer server)) {
            return server;
        }
        throw new AssertionError(result);
    }
}
