package io.epmesh.node.cables;

import io.epmesh.gossip.PeerId;
import io.epmesh.node.cuts.CableEntry;
import io.epmesh.node.naming.NameTable;
import io.epmesh.relay.CableListing;
import io.epmesh.relay.CableView;
import io.epmesh.relay.Onlooker;
import io.epmesh.relay.Policy;
import io.epmesh.relay.Relay;
import io.epmesh.relay.Treatment;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/// The cables of this peer's relay, if it has one, and those that the other peers report.
public final class RelayCables implements CableControl {
    private final Function<Policy, CompletionStage<Void>> govern;
    private final Supplier<CompletionStage<List<CableView>>> ownCables;

    /// Asks the other peers if this one has no tunnel.
    private final Optional<Onlooker> onlooker;

    private final Supplier<NameTable> table;
    private final Function<InetSocketAddress, CompletionStage<Optional<CableListing>>> ask;

    RelayCables(Relay relay, Supplier<NameTable> table) {
        this.govern = relay::govern;
        this.ownCables = relay::cables;
        this.onlooker = Optional.empty();
        this.table = table;
        this.ask = relay::cablesOf;
    }

    /// For a peer whose relay is off.
    public RelayCables(StandbyRelay standby, TunnelKey key, Supplier<NameTable> table) {
        Onlooker asking = new Onlooker(key);
        this.govern = standby::govern;
        this.ownCables = standby::cables;
        this.onlooker = Optional.of(asking);
        this.table = table;
        this.ask = asking::cablesOf;
    }

    @Override
    public boolean isOn() {
        return onlooker.isEmpty();
    }

    @Override
    public CompletionStage<Void> govern(Policy policy) {
        return govern.apply(policy);
    }

    @Override
    public CompletionStage<List<CableEntry>> cables() {
        return ownCables.get().thenApply(cables -> entries(table.get().snapshot().self(), cables));
    }

    @Override
    public CompletionStage<MeshCables> meshCables() {
        List<PeerId> asked = new ArrayList<>();
        List<CompletableFuture<Optional<CableListing>>> answers = new ArrayList<>();
        for (Map.Entry<PeerId, InetSocketAddress> other :
                TargetLocator.tunnels(table.get()).entrySet()) {
            asked.add(other.getKey());
            answers.add(ask.apply(other.getValue()).toCompletableFuture());
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenCombine(cables(), (_, own) -> together(own, asked, answers));
    }

    @Override
    public void close() {
        onlooker.ifPresent(Onlooker::close);
    }

    /// @param answers complete, in the order of `asked`
    private MeshCables together(
            List<CableEntry> own,
            List<PeerId> asked,
            List<CompletableFuture<Optional<CableListing>>> answers) {
        List<CableEntry> cables = new ArrayList<>(own);
        List<String> silent = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            PeerId peer = asked.get(i);
            answers.get(i)
                    .join()
                    .ifPresentOrElse(
                            listing -> cables.addAll(entries(peer, listing.cables())),
                            () -> silent.add("%s (%s)".formatted(host(peer), peer)));
        }
        return new MeshCables(cables, silent);
    }

    private List<CableEntry> entries(PeerId peer, List<CableView> cables) {
        String host = host(peer);
        return cables.stream().map(cable -> entry(host, cable)).toList();
    }

    private String host(PeerId peer) {
        return table.get().description(peer).map(it -> it.hosts().getFirst()).orElse("");
    }

    private static CableEntry entry(String host, CableView cable) {
        return new CableEntry(
                host,
                cable.source(),
                cable.target(),
                switch (cable.state()) {
                    case WAITING -> CableEntry.State.WAITING;
                    case JOINED -> CableEntry.State.JOINED;
                    case BROKEN -> CableEntry.State.BROKEN;
                },
                CutPolicy.effect(cable.treatment(), Treatment.Carry::toTarget),
                CutPolicy.effect(cable.treatment(), Treatment.Carry::toSource),
                cable.age(),
                cable.bytesToTarget(),
                cable.bytesToSource());
    }
}
