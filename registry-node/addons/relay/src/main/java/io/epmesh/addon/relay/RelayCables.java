package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
        Map<PeerId, CompletableFuture<Optional<CableListing>>> answers = new LinkedHashMap<>();
        TargetLocator.trunks(table.get())
                .forEach((peer, trunk) ->
                        answers.put(peer, relay.cablesOf(trunk).toCompletableFuture()));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenCombine(cables(), (_, own) -> merge(own, answers));
    }

    @Override
    public long resets(Gatekeeper.Limit limit) {
        return relay.resets(limit);
    }

    /// @param answers all complete
    private MeshCables merge(
            List<CableEntry> own, Map<PeerId, CompletableFuture<Optional<CableListing>>> answers) {
        List<CableEntry> cables = new ArrayList<>(own);
        List<String> silent = new ArrayList<>();
        answers.forEach((peer, answer) ->
                answer.join()
                        .ifPresentOrElse(
                                listing -> cables.addAll(entries(peer, listing.cables())),
                                () -> silent.add(label(table.get(), peer))));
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
