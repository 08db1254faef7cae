package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.Policy;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Lists the cables of the mesh, and cuts, slows and opens those of this peer's relay. Any thread
/// may call; nothing blocks, and no stage fails.
///
/// A cable between two hosts is in the relays of both, under the same two names. It is cut as soon
/// as one of them cuts it.
public interface CableControl {
    /// {@return whether this peer is configured to have a relay}
    boolean isOn();

    /// Applies a policy to all cables of this peer, now and later. Call it again when the policy
    /// would decide differently. Until the first call all cables are open.
    ///
    /// @param policy decides by the full names of source and target. A source may also be `?@HOST`,
    ///   if the node has no name, or `unknown@HOST`, if it could not be identified. Called on the
    ///   relay's thread: a pure function that returns at once
    /// @return done when every cable follows it
    CompletionStage<Void> govern(Policy policy);

    /// {@return the cables of this peer, the oldest first}
    CompletionStage<List<CableEntry>> cables();

    /// {@return the cables of all peers that have a relay, within about 1 s}
    CompletionStage<MeshCables> meshCables();

    /// {@return how many connections this peer's relay has reset at a limit}
    long resets(Gatekeeper.Limit limit);
}
