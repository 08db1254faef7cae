package io.epmesh.addon.dns.hosts;

import io.epmesh.addon.dns.hosts.BackgroundChecks.Result;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.AddressLookup;
import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocation;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The inputs of the hosts file other than the mesh. These checks use the system's resolver as a
/// node does, so its hosts file, search domains and other sources all count.
sealed interface ResolverCheck extends BackgroundChecks.Check {
    /// The addresses that the system has for a name.
    record Resolves(String name) implements ResolverCheck {
        /// The C library reports a refused query and a silent name server alike. But it waits at
        /// least this long for an answer.
        private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(1);

        @Override
        public Result run() {
            long start = System.nanoTime();
            Optional<Result> answer = AddressLookup.of(name).map(Result::of);
            boolean isLate = System.nanoTime() - start >= SHORTEST_TIMEOUT.toNanos();
            return answer.orElse(isLate ? Result.SILENT : Result.FAILED);
        }
    }

    /// Whether the system has a name for an address, which also resolves to it.
    ///
    /// @param ownName this host's name, if the address is local. The reverse name must then have
    ///   the same first label, so that a node recognizes itself, unless `ownName` also resolves to
    ///   the address
    record HasReverseName(InetAddress address, Optional<String> ownName) implements ResolverCheck {
        @Override
        public Result run() {
            return AddressLookup.namesOf(address)
                    .map(names -> names.isEmpty() ? Result.NO : fits(names.getFirst()))
                    .orElse(Result.FAILED);
        }

        private Result fits(String name) {
            Result confirmed = Addresses.parse(name).isEmpty() ? leadsHere(name) : Result.NO;
            String own = ownName.orElse(name);
            boolean hasSameLabel =
                    DomainNames.firstLabel(name).equalsIgnoreCase(DomainNames.firstLabel(own));
            return confirmed.isYes() && !hasSameLabel ? leadsHere(own) : confirmed;
        }

        private Result leadsHere(String name) {
            return AddressLookup.of(name)
                    .map(all -> Result.of(all.contains(address)))
                    .orElse(Result.FAILED);
        }
    }

    /// Whether a host without a peer has an epmd that knows its mapped nodes.
    record HasEpmd(MappedHosts hosts, HostLocation.Mapped host) implements ResolverCheck {
        @Override
        public Result run() {
            return Result.of(hosts.hasEpmd(host));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof HasEpmd it && host.equals(it.host) && hosts.equals(it.hosts);
        }

        /// Each selection looks up the checks of all hosts, and hashing all their nodes is slow.
        @Override
        public int hashCode() {
            return host.nodes().getFirst().node().hashCode();
        }
    }
}
