package io.epmesh.daemon;

import io.epmesh.addon.dns.PeerDns;
import io.epmesh.addon.http.HttpPorts;
import io.epmesh.addon.http.PeerMonitoring;
import io.epmesh.addon.relay.RelayAddon;
import io.epmesh.core.Core;
import io.epmesh.core.LookupParts;
import io.epmesh.core.RegistryParts;
import io.epmesh.core.RelayHooks;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.util.Optional;

/// Starts the relay, and the HTTP interface that shows it. This class needs the relay's jar.
final class AddOns {
    private AddOns() {}

    static RelayHooks relay(RegistryParts registry, LookupParts lookups, Optional<MeshKey> key)
            throws IOException {
        return new RelayAddon(registry, lookups, key);
    }

    static HttpPorts http(Core core, EpmdServer epmd, PeerDns dns, RelayHooks hooks)
            throws IOException {
        RelayAddon relay = (RelayAddon) hooks;
        return HttpPorts.start(
                core, relay.rules(), new PeerMonitoring(core, epmd, dns, relay.statistics()));
    }
}
