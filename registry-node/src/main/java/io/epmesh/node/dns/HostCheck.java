package io.epmesh.node.dns;

import io.epmesh.node.dns.BackgroundChecks.Result;
import io.epmesh.node.lookup.HostRoute;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// What the hosts file depends on, besides the mesh. The system's resolver is asked as a node asks
/// it, so its hosts file, search domains and other sources all count.
sealed interface HostCheck extends BackgroundChecks.Check {
    /// Whether the system resolves a name.
    record Resolves(String name) implements HostCheck {
        /// Only its message tells `EAI_AGAIN` apart: these are the words of glibc and of musl.
        private static final Pattern OUTAGE = Pattern.compile("Temporary failure|Try again");

        @Override
        public Result run() {
            try {
                return Result.of(InetAddress.getAllByName(name).length > 0);
            } catch (UnknownHostException e) {
                return OUTAGE.matcher(String.valueOf(e.getMessage())).find()
                        ? Result.FAILED
                        : Result.NO;
            }
        }
    }

    /// Whether the system has a name for an address.
    ///
    /// @param ownName this host's, if the address is its own. A node must then recognize itself by
    ///   the answer, unless the system has both names for the address
    record HasReverseName(InetAddress address, Optional<String> ownName) implements HostCheck {
        @Override
        public Result run() {
            // A new object, since each one keeps its first answer.
            String name = InetAddress.ofLiteral(address.getHostAddress()).getCanonicalHostName();
            return Result.of(
                    DomainNames.literal(name).isEmpty()
                            && ownName.map(own -> fits(name, own)).orElse(true));
        }

        private boolean fits(String name, String own) {
            return DomainNames.firstLabel(name).equalsIgnoreCase(DomainNames.firstLabel(own))
                    || addresses(own).contains(address);
        }
    }

    /// Whether a host without a peer has an epmd that knows its mapped nodes.
    record HasEpmd(MappedHosts hosts, HostRoute.Mapped host) implements HostCheck {
        @Override
        public Result run() {
            return Result.of(hosts.hasEpmd(host));
        }
    }

    private static List<InetAddress> addresses(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
