package io.epmesh.chaos.workloads;

import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.MeshSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adds and removes mappings at its host's peer. It writes both to keys that all writers share and
/// to one private key at a time. It moves to a new private key after a fixed number of writes, the
/// last of which is usually a removal, or after a write with an unknown outcome. Records `put`
/// (`key`, `value`) and `remove` (`key`) operations, each with the peer's `warning`.
final class MappingWriter {
    private static final int WRITES_PER_KEY = 16;
    private static final int SHARED_KEYS = 4;
    private static final int CYCLES_PER_SHARED_KEY = 4;

    private final Host host;
    private final Clients clients;
    private final String name;
    private final Duration pause;
    private final Random random;
    private @Nullable MeshSession session;
    private int keys;
    private int writes;

    private MappingWriter(Host host, String name, Clients clients, Duration pause, long seed) {
        this.host = host;
        this.clients = clients;
        this.name = name;
        this.pause = pause;
        this.random = new Random(seed ^ (host.name() + name).hashCode() * 31L);
    }

    /// Starts a writer.
    ///
    /// @param name of this client, distinct on its host
    /// @param pause between two writes
    static void start(Host host, String name, Clients clients, Duration pause, long seed) {
        MappingWriter writer = new MappingWriter(host, name, clients, pause, seed);
        clients.start(host, name, writer::run);
    }

    /// Adds one mapping at a host's peer, and records the write.
    static void put(Host at, Clients clients, String key, String address, int port) {
        once(at, clients, writer -> writer.writeTo(key, false, address, port));
    }

    /// Removes one mapping at a host's peer, and records the write.
    static void remove(Host at, Clients clients, String key) {
        once(at, clients, writer -> writer.writeTo(key, true));
    }

    private static void once(Host at, Clients clients, Function<MappingWriter, Outcome> write) {
        MappingWriter writer = new MappingWriter(at, "writer", clients, Duration.ZERO, 0);
        var _ = at.call(() -> write.apply(writer));
        writer.close();
    }

    private void run() {
        while (!clients.hasEnded()) {
            clients.writing().readLock().lock();
            try {
                write();
            } finally {
                clients.writing().readLock().unlock();
            }
            LockSupport.parkNanos((long) (pause.toNanos() * (0.5 + random.nextDouble())));
        }
        close();
    }

    private void write() {
        if (random.nextInt(10) < 3) {
            int epoch = clients.cycle() / CYCLES_PER_SHARED_KEY;
            String key = "s%dx%d@elsewhere".formatted(epoch, random.nextInt(SHARED_KEYS));
            var _ = writeTo(key, random.nextInt(10) < 3);
            return;
        }
        String key = "%s%sk%d@elsewhere".formatted(host.name(), name, keys);
        boolean last = ++writes >= WRITES_PER_KEY;
        boolean remove = random.nextInt(10) < (last ? 8 : 3);
        if (writeTo(key, remove) == Outcome.INFO || last) {
            keys++;
            writes = 0;
        }
    }

    private Outcome writeTo(String key, boolean remove) {
        int number = clients.nextValue();
        String address =
                "10.%d.%d.%d".formatted(number >> 16 & 0xff, number >> 8 & 0xff, number & 0xff);
        return writeTo(key, remove, address, 8001);
    }

    private Outcome writeTo(String key, boolean remove, String address, int port) {
        long start = clients.history().now();
        Outcome outcome = Outcome.FAIL;
        String error = "";
        String warning = "";
        try {
            MeshSession open = session();
            outcome = Outcome.INFO; // from here on the write may take effect
            if (remove) {
                open.remove(key);
            } else {
                clients.written(key);
                open.add(key, address, port);
            }
            outcome = Outcome.OK;
            warning = open.warning();
        } catch (MeshSession.RefusedException refused) {
            outcome = Outcome.FAIL;
            error = refused.getMessage();
        } catch (IOException broken) {
            error = broken.toString();
            close();
        }
        clients.history()
                .add(
                        host.name() + "/" + name,
                        remove ? "remove" : "put",
                        outcome,
                        start,
                        remove
                                ? Map.of("key", key, "error", error, "warning", warning)
                                : Map.of(
                                        "key",
                                        key,
                                        "value",
                                        address + ":" + port,
                                        "error",
                                        error,
                                        "warning",
                                        warning));
        return outcome;
    }

    private MeshSession session() throws IOException {
        MeshSession open = session;
        if (open == null) {
            open = MeshSession.open(Containers.REQUEST_TIMEOUT).authorized();
            session = open;
        }
        return open;
    }

    private void close() {
        MeshSession open = session;
        session = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }
}
