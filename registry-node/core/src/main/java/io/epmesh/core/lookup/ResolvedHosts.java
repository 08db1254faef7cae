package io.epmesh.core.lookup;

import io.epmesh.core.local.PeerAddresses;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// The addresses to which the mesh's host names resolve on this host. The DNS add-on looks them up
/// in the background, so no caller waits for a name server. Thread-safe.
public final class ResolvedHosts {
    private volatile Function<String, ResolvedHost> source = _ -> ResolvedHost.UNKNOWN;
    private volatile Consumer<String> resolveAgain = _ -> {};

    ResolvedHosts() {}

    /// Sets the functions that give a name's last answer and that renew it. Neither may block.
    public void readFrom(Function<String, ResolvedHost> answers, Consumer<String> renew) {
        source = answers;
        resolveAgain = renew;
    }

    /// The last answer for a name that a node is about to dial. The name is then resolved again, so
    /// that the peer knows the network that the node has used, even if the name server ends.
    public ResolvedHost forConnection(String host, NameTable table) {
        resolveAgain.accept(host);
        Optional<List<InetAddress>> last = source.apply(host).addresses();
        return new ResolvedHost(
                last,
                last.isEmpty()
                        && table.peerHosts().withName(host).stream()
                                .flatMap(it -> table.description(it.peer()).stream())
                                .anyMatch(PeerAddresses::sharesSecondNetwork));
    }

    /// The address that callers on this host dial for a node; see [NodeEntry#addressFor].
    public String addressOf(NodeEntry entry) {
        if (entry.otherAddresses().isEmpty()) {
            return entry.address();
        }
        return entry.addressFor(source.apply(entry.node().host()).addresses().orElse(List.of()));
    }
}
