package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;

import io.epmesh.epmd.admission.EpmdLimits;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/// A server in its own process, started the way a service manager starts one.
final class ActivatedPeer {
    private ActivatedPeer() {}

    public static void main(String[] arguments) throws InterruptedException {
        Settings settings =
                Settings.DEFAULTS.withLimits(EpmdLimits.DEFAULTS.withPacketTimeout(HANG));
        StartResult result = EpmdServer.start(settings.value(), new RecordingDirectory(), Map.of());
        if (result instanceof StartResult.Started(EpmdServer server)) {
            server.ready();
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "shutdown"));
            new CountDownLatch(1).await();
        }
        System.err.println(result);
        System.exit(1);
    }
}
