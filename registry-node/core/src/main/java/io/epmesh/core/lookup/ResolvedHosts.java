package io.epmesh.core.lookup;

import io.epmesh.names.NodeEntry;
import io.epmesh.names.ResolvedHost;
import java.util.List;
import java.util.function.Function;

/// The addresses to which the mesh's host names resolve on this host. The DNS add-on looks them up
/// in the background, so no caller waits for a name server. Thread-safe.
public final class ResolvedHosts {
    private volatile Function<String, ResolvedHost> source = _ -> ResolvedHost.UNKNOWN;

    ResolvedHosts() {}

    /// Sets the function that answers [#of]. It must not block.
    public void readFrom(Function<String, ResolvedHost> answers) {
        source = answers;
    }

    public ResolvedHost of(String host) {
        return source.apply(host);
    }

    /// The address that callers on this host dial for a node; see [NodeEntry#addressFor].
    String addressOf(NodeEntry entry) {
        return entry.otherAddresses().isEmpty()
                ? entry.address()
                : entry.addressFor(of(entry.node().host()).addresses().orElse(List.of()));
    }
}
