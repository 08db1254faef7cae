package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.addon.relay.proxy.Relays;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.lookup.Resolvers;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.names.MeshState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A [FakeMesh] that also has rules, and whose sessions answer the relay's calls.
public final class FakeRelayMesh extends FakeMesh implements Rules {
    /// The result of [#cables()].
    public volatile CableList cables = CableSamples.CABLES;

    /// The result of all commands that make or end rules.
    public volatile CompletionStage<RuleResult> ruleResult =
            CompletableFuture.completedFuture(CableSamples.done(CableSamples.WARNINGS));

    /// {@return the hooks of a relay that is configured off}
    @Override
    public SessionHooks hooks() {
        try {
            HostFacts facts = new HostFacts(List.of("h1"), List.of(), Map.of(), Path.of("unused"));
            Configuration configuration =
                    Configuration.of(Sources.read(Map.of(), Optional.empty(), Map.of()), facts);
            PeerRelay relay =
                    new PeerRelay(
                            configuration,
                            TrunkKey.of(Optional.empty()),
                            Resolvers.of(
                                    configuration,
                                    Resolvers.host(new MeshState().own(1), _ -> Optional.empty())),
                            () -> history().table(),
                            Relays.NO_SOURCES,
                            RelayLimits.of(Deadlines.DEFAULT));
            return new RelaySessions(relay, this);
        } catch (ConfigurationException | IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public CompletionStage<CableList> cables() {
        return CompletableFuture.completedFuture(cables);
    }

    @Override
    public CompletionStage<RuleResult> hold(RuleRequest request, CompletionStage<Void> released) {
        return cut(request);
    }

    @Override
    public CompletionStage<RuleResult> cut(RuleRequest request) {
        writes.add(
                "%s %s %s %s"
                        .formatted(
                                request.effect(),
                                request.links(),
                                request.oneWay() ? "->" : "<->",
                                request.lasts().map(Duration::toString).orElse("ever")));
        return ruleResult;
    }

    @Override
    public CompletionStage<RuleResult> end(RuleId rule) {
        writes.add("end " + rule);
        return ruleResult;
    }

    @Override
    public CompletionStage<RuleResult> fix(Optional<Sides> sides) {
        writes.add("fix " + sides.map(Sides::toString).orElse("all"));
        return ruleResult;
    }
}
