package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.core.lookup.TargetLocator;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.table.NameTable;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// The cables of this peer's relay, if it has one, and those that the other peers report.
record RelayCables(PeerRelay relay, Supplier<NameTable> table) implements CableControl {

    @Override
    public boolean isOn() {
        return relay.isOn();
    }

    @Override
    public CompletionStage<Void> govern(Policy policy) {
        return relay.govern(policy);
    }

    @Override
    public CompletionStage<List<CableEntry>> cables() {
        return relay.cables().thenApply(cables -> entries(table.get().snapshot().self(), cables));
    }

    @Override
    public CompletionStage<MeshCables> meshCables() {
        List<PeerId> queried = new ArrayList<>();
        List<CompletableFuture<Optional<CableListing>>> answers = new ArrayList<>();
        for (Map.Entry<PeerId, InetSocketAddress> other :
                TargetLocator.tunnels(table.get()).entrySet()) {
            queried.add(other.getKey());
            answers.add(relay.cablesOf(other.getValue()).toCompletableFuture());
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenCombine(cables(), (_, own) -> merge(own, queried, answers));
    }

    @Override
    public long resets(Gatekeeper.Limit limit) {
        return relay.resets(limit);
    }

    /// @param answers complete, in the order of `queried`
    private MeshCables merge(
            List<CableEntry> own,
            List<PeerId> queried,
            List<CompletableFuture<Optional<CableListing>>> answers) {
        List<CableEntry> cables = new ArrayList<>(own);
        List<String> silent = new ArrayList<>();
        for (int i = 0; i < queried.size(); i++) {
            PeerId peer = queried.get(i);
            answers.get(i)
                    .join()
                    .ifPresentOrElse(
                            listing -> cables.addAll(entries(peer, listing.cables())),
                            () -> silent.add(label(table.get(), peer)));
        }
        return new MeshCables(cables, silent);
    }

    private List<CableEntry> entries(PeerId peer, List<CableView> cables) {
        String host = host(table.get(), peer);
        return cables.stream().map(cable -> new CableEntry(host, cable)).toList();
    }

    /// Formats a peer as `HOST (ID)`, for listings and warnings.
    static String label(NameTable names, PeerId peer) {
        return "%s (%s)".formatted(host(names, peer), peer);
    }

    static String host(NameTable names, PeerId peer) {
        return names.description(peer).map(it -> it.hosts().getFirst()).orElse("");
    }
}
