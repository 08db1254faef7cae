package io.epmesh.node.hosts;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.AddressLookup;
import io.epmesh.node.hosts.BackgroundChecks.Result;
import io.epmesh.node.lookup.DomainNames;
import io.epmesh.node.lookup.HostRoute;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The inputs of the hosts file other than the mesh. These checks use the system's resolver as a
/// node does, so its hosts file, search domains and other sources all count.
sealed interface ResolverCheck extends BackgroundChecks.Check {
    /// The addresses that the system has for a name.
    record Resolves(String name) implements ResolverCheck {
        @Override
        public Result run() {
            return AddressLookup.of(name).map(Result::of).orElse(Result.FAILED);
        }
    }

    /// Whether the system has a name for an address.
    ///
    /// @param ownName this host's name, if the address is local. The reverse name must then have
    ///   the same first label, so that a node recognizes itself, unless `ownName` also resolves to
    ///   the address
    record HasReverseName(InetAddress address, Optional<String> ownName) implements ResolverCheck {
        @Override
        public Result run() {
            // An InetAddress caches its canonical name, so use a new one.
            String name = InetAddress.ofLiteral(address.getHostAddress()).getCanonicalHostName();
            return Result.of(
                    Addresses.parse(name).isEmpty()
                            && ownName.map(own -> fits(name, own)).orElse(true));
        }

        private boolean fits(String name, String own) {
            return DomainNames.firstLabel(name).equalsIgnoreCase(DomainNames.firstLabel(own))
                    || AddressLookup.of(own).orElse(List.of()).contains(address);
        }
    }

    /// Whether a host without a peer has an epmd that knows its mapped nodes.
    record HasEpmd(MappedHosts hosts, HostRoute.Mapped host) implements ResolverCheck {
        @Override
        public Result run() {
            return Result.of(hosts.hasEpmd(host));
        }
    }
}
