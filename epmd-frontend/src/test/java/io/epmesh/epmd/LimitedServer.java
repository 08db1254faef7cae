package io.epmesh.epmd;

import java.util.concurrent.CountDownLatch;

/// A server in its own process, whose limits a test sets. It prints its port.
final class LimitedServer {
    private LimitedServer() {}

    public static void main(String[] arguments) throws InterruptedException {
        System.out.println(Servers.start(Servers.ANY_PORT, new RecordingDirectory()).port());
        new CountDownLatch(1).await();
    }
}
