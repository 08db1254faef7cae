package io.epmesh.bench;

import io.epmesh.bench.Observation.State;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A client that watches the names of one peer, and reconnects when the peer comes back. It reads
/// on its own thread; any thread may call it.
final class NameWatch implements AutoCloseable {
    private static final int WATCHED = 160;
    private static final int SNAPSHOT = 1;
    private static final long PAUSE_MILLIS = 20;

    private final Connector peer;
    private final int number;
    private final Consumer<Observation> listener;
    private final Map<String, State> names = new ConcurrentHashMap<>();
    private final Thread thread;
    private volatile boolean closed;

    /// Connects to the peer.
    interface Connector {
        /// Opens a new connection.
        SocketChannel connect() throws IOException, InterruptedException;
    }

    /// @param number the host's number, which each [Observation] carries
    /// @param listener called on the watch's thread
    NameWatch(Connector peer, int number, Consumer<Observation> listener) {
        this.peer = peer;
        this.number = number;
        this.listener = listener;
        this.thread = Thread.ofPlatform().name("watch-" + number).daemon().start(this::run);
    }

    /// The names known now, with their states.
    Map<String, State> names() {
        return names;
    }

    private void run() {
        try {
            while (!closed) {
                try (SocketChannel channel = peer.connect()) {
                    watch(channel);
                } catch (IOException peerIsAway) {
                    LockSupport.parkNanos(PAUSE_MILLIS * 1_000_000L);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch(SocketChannel channel) throws IOException {
        channel.write(SessionFrames.watch());
        DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
        Set<String> snapshot = new HashSet<>();
        while (!closed) {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            ByteBuffer frame = ByteBuffer.wrap(bytes);
            long now = System.nanoTime();
            if ((frame.get() & 0xff) == WATCHED) {
                frame.getInt();
                take(frame, snapshot, now);
            }
        }
    }

    private void take(ByteBuffer frame, Set<String> snapshot, long now) {
        boolean whole = frame.get() == SNAPSHOT;
        boolean last = frame.get() == 0;
        frame.position(frame.position() + 16);
        for (int left = frame.getInt(); left > 0; left--) {
            ByteBuffer node = frame.slice(frame.position() + 4, frame.getInt(frame.position()));
            frame.position(frame.position() + 4 + node.remaining());
            String name = string(node);
            node.get();
            string(node);
            node.position(node.position() + 4);
            see(name, node.get() == 0 ? State.UP : State.ORPHANED, now);
            if (whole) {
                snapshot.add(name);
            }
        }
        for (int left = frame.getInt(); left > 0; left--) {
            see(string(frame), State.GONE, now);
        }
        if (whole && last) {
            for (String name : Set.copyOf(names.keySet())) {
                if (!snapshot.contains(name)) {
                    see(name, State.GONE, now);
                }
            }
            snapshot.clear();
        }
    }

    private void see(String name, State state, long now) {
        if (state == State.GONE) {
            names.remove(name);
        } else {
            names.put(name, state);
        }
        listener.accept(new Observation(number, name, state, now));
    }

    private static String string(ByteBuffer from) {
        byte[] text = new byte[from.getShort() & 0xffff];
        from.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
