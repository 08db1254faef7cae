package io.epmesh.addon.relay;

import io.epmesh.addon.relay.proxy.TrunkSettings.Tls;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Supplier;

/// The current key for connections between relays. Thread-safe.
public final class TrunkKey implements Supplier<Optional<Tls>> {
    private static final Logger LOG = System.getLogger(TrunkKey.class.getName());

    private volatile Optional<Tls> tls;

    private TrunkKey(Optional<Tls> tls) {
        this.tls = tls;
    }

    /// Starts with the key that the peer read at startup.
    ///
    /// @param key of the mesh; empty: cables between hosts are in clear text, as gossip is
    /// @throws IOException if the key cannot be used; says why in one sentence
    public static TrunkKey of(Optional<MeshKey> key) throws IOException {
        return new TrunkKey(key.isPresent() ? Optional.of(tls(key.get())) : Optional.empty());
    }

    /// Uses another key for new connections. If it is unusable, that is logged and the last one
    /// stays.
    public void use(MeshKey fresh) {
        try {
            tls = Optional.of(tls(fresh));
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "relay: cannot use the new key, keeping the old one: {0}",
                    e.getMessage());
        }
    }

    private static Tls tls(MeshKey key) throws IOException {
        return new Tls(key.forServer(), key.forClient());
    }

    @Override
    public Optional<Tls> get() {
        return tls;
    }
}
