package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG_MILLIS;

import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.requests.Directory;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Records each call from the server as a line, and answers with what a test has put in.
public final class RecordingDirectory implements Directory, NodeHost {
    public final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    final Map<NodeName, PortInfo> known = new ConcurrentHashMap<>();
    final Map<InetAddress, List<NamedPort>> namesAt = new ConcurrentHashMap<>();
    volatile Optional<CompletionStage<List<NamedPort>>> moreNames = Optional.empty();
    final Map<InetAddress, String> hostAt = new ConcurrentHashMap<>();
    volatile boolean full;

    /// If present, all lookups are redirected, and wait for this future.
    volatile Optional<CompletableFuture<Optional<PortInfo>>> redirect = Optional.empty();

    public RecordingDirectory() {}

    @Override
    public boolean put(NodeRecord node) {
        Registration registration = node.registration();
        events.add(
                "registered "
                        + registration.name()
                        + registration.host().map(host -> "@" + host).orElse("")
                        + " "
                        + registration.source());
        return !full;
    }

    @Override
    public void remove(NodeRecord node) {
        if (!full) {
            events.add("unregistered " + node.name());
        }
    }

    @Override
    public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
        events.add("lookup " + name + " " + remote + " " + local);
        return Optional.ofNullable(known.get(name));
    }

    @Override
    public boolean redirects(InetAddress remote, InetAddress local) {
        return redirect.isPresent();
    }

    @Override
    public CompletionStage<Optional<PortInfo>> redirect(
            NodeName name,
            Optional<Registration> registered,
            InetAddress remote,
            InetAddress local) {
        // Read `redirect` before adding the event, since a test may change the field once it sees
        // that.
        CompletionStage<Optional<PortInfo>> answer = redirect.orElseThrow();
        events.add("redirect " + name + " " + registered.map(it -> it.info().port()) + " " + local);
        return answer;
    }

    @Override
    public Optional<CompletionStage<List<NamedPort>>> moreNamesAt(InetAddress local) {
        return moreNames;
    }

    @Override
    public Optional<List<NamedPort>> namesAt(InetAddress local) {
        return Optional.ofNullable(namesAt.get(local));
    }

    @Override
    public Optional<String> hostAt(InetAddress local) {
        return Optional.ofNullable(hostAt.get(local));
    }

    @Override
    public void stopRequested() {
        events.add("stop requested");
    }

    /// Waits for the next event.
    public String next() throws InterruptedException {
        String event = events.poll(HANG_MILLIS, TimeUnit.MILLISECONDS);
        return event == null ? "nothing happened" : event;
    }
}
