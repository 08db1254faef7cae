package io.epmesh.gossip.jgroups;

import io.epmesh.base.system.ResolvConf;
import io.epmesh.base.system.ShellLine;
import io.epmesh.gossip.discovery.NameServers;
import io.epmesh.gossip.discovery.Source;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.dns.DNS_PING;
import org.jgroups.protocols.dns.DefaultDNSResolver;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Responses;
import org.jspecify.annotations.Nullable;

/// `join = srv:NAME`: JGroups' `DNS_PING`, for SRV records. Owned by the calls of [#find].
///
/// In each round JGroups would resolve every record's host and send it a request, at a cost that
/// grows with the mesh. Here hosts are resolved only until a peer of the view listens there, and
/// the [AddressBook] paces the requests.
final class SrvPing extends DNS_PING implements Source {
    private static final int LOOKUPS_PER_ROUND = 8;

    /// About this many peers of a mesh query DNS in each interval.
    private static final int READERS = 10;

    /// The priority and the weight of a record are ignored.
    private record Service(String host, String port) {}

    /// Invariant: the service to resolve next comes first.
    private final SequencedMap<Service, List<Address>> services = new LinkedHashMap<>();

    private final List<InetSocketAddress> requested = new ArrayList<>();

    SrvPing(String name) {
        dnsQuery(name);
        dnsRecordType("SRV");
        dnsResolver(new Resolver(null)); // or JGroups would load JNDI while the channel starts
    }

    /// Does nothing, because each call of [#find] closes its own resolver.
    @Override
    public void destroy() {}

    @Override
    protected void sendDiscoveryRequest(Message request) {
        requested.add(NettyTransport.socketAddress(request.getDest()));
    }

    @Override
    public Found find() throws IOException {
        Resolver resolver = new Resolver(context(NameServers.url(ResolvConf.FILE)));
        try {
            requested.clear();
            dnsResolver(resolver).findMembers(null, false, new Responses(false));
        } finally {
            resolver.close();
        }
        if (resolver.listed.isEmpty()) {
            throw new IOException("the name has no SRV record, or no name server answers");
        }
        if (services.values().stream().allMatch(List::isEmpty)) {
            throw new IOException(
                    "the hosts of its records do not resolve, such as "
                            + services.lastEntry().getKey().host());
        }
        return new Found(List.copyOf(requested), Optional.empty());
    }

    /// Polls less often in a larger mesh: the DNS answer grows with the mesh, and it is enough if
    /// one peer finds a new peer.
    @Override
    public int intervals() {
        return Math.max(1, view.size() / READERS);
    }

    @Override
    public String advice() {
        return "give the full name, and check it with " + ShellLine.advice("dig SRV", dns_query);
    }

    static InitialDirContext context(String nameServers) throws IOException {
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.setProperty(Context.PROVIDER_URL, nameServers);
        settings.setProperty("com.sun.jndi.dns.timeout.retries", "2"); // 3 s for each server
        try {
            return new InitialDirContext(settings);
        } catch (NamingException e) {
            throw new IOException("cannot ask DNS: " + e.getMessage(), e);
        }
    }

    private final class Resolver extends DefaultDNSResolver {
        private final Set<Service> listed = new LinkedHashSet<>();

        Resolver(@Nullable InitialDirContext context) {
            super(context);
        }

        /// JGroups calls this for each SRV record. The host is only noted here, and
        /// [#resolveSRVEntries] decides whether to resolve it.
        @Override
        protected List<Address> resolveIPEntries(String host, String port) {
            listed.add(new Service(host, port));
            return List.of();
        }

        @Override
        protected List<Address> resolveSRVEntries(String name) {
            super.resolveSRVEntries(name);
            if (listed.isEmpty()) {
                return List.of();
            }
            services.keySet().retainAll(listed);
            listed.stream()
                    .filter(it -> !services.containsKey(it))
                    .forEach(it -> services.putFirst(it, List.of()));
            Set<Address> members =
                    view.getMembers().stream()
                            .flatMap(it -> PeerAddress.read(it).stream())
                            .map(it -> new IpAddress(it.listens()))
                            .collect(Collectors.toSet());
            List<Service> due =
                    services.entrySet().stream()
                            .filter(it -> it.getValue().stream().noneMatch(members::contains))
                            .map(Map.Entry::getKey)
                            .limit(LOOKUPS_PER_ROUND)
                            .toList();
            due.forEach(it -> services.putLast(it, super.resolveIPEntries(it.host(), it.port())));
            return services.reversed().values().stream().flatMap(List::stream).toList();
        }
    }
}
