package io.epmesh.addon.dns;

import io.epmesh.base.network.Addresses;
import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostLocator;
import io.epmesh.names.NodeEntry;
import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The domain in which applications discover their nodes. Used on the thread `dns`.
///
/// ```
/// NAME.epmesh.internal          A, AAAA, SRV   all nodes called NAME
/// NAME.oldest.epmesh.internal   A, AAAA, SRV   the first of them to appear
/// 10-0-0-2.ip.epmesh.internal   A or AAAA      the target of SRV where no host name fits
/// ```
///
/// @param isJoined whether the index has the whole mesh. Until then all lists are empty, because a
///   node that finds only itself would start a new cluster. An error would make it try other name
///   servers
record MeshZone(NameIndex index, boolean isJoined) {
    private static final String DOMAIN = DomainNames.MESH_ZONE;

    private static final String NODES = "." + DOMAIN;
    private static final String NODES_WITH_SUFFIX = NODES + ".";
    private static final String OLDEST = ".oldest" + NODES;
    private static final String ADDRESSES = ".ip" + NODES;
    private static final Set<String> PARENTS = Set.of(NODES, OLDEST, ADDRESSES);

    /// A DNS message has no room for more records.
    private static final int MAX_RECORDS = 4_096;

    /// Whether a client has appended a search domain to a name of the zone, after an empty answer.
    /// Such a query is not forwarded: a wildcard in that domain would return an address that
    /// belongs to no node.
    static boolean hasSearchSuffix(String name) {
        return name.contains(NODES_WITH_SUFFIX);
    }

    /// Answers a query for a name in the zone.
    DnsAnswer answer(String name, DnsRecordType type) {
        if (name.endsWith(ADDRESSES)) {
            return DomainNames.fromLabel(before(ADDRESSES, name))
                    .map(address -> DnsAnswer.ofAddresses(type, List.of(address)))
                    .orElse(DnsAnswer.NO_SUCH_NAME);
        }
        if (!isJoined) {
            return DnsAnswer.NO_SUCH_TYPE;
        }
        Collection<NodeEntry> nodes = nodes(name);
        if (nodes.isEmpty()) {
            return PARENTS.contains("." + name) ? DnsAnswer.NO_SUCH_TYPE : DnsAnswer.NO_SUCH_NAME;
        }
        Set<DnsAnswer.Data> records = new LinkedHashSet<>();
        for (Iterator<NodeEntry> each = nodes.iterator();
                each.hasNext() && records.size() < MAX_RECORDS; ) {
            NodeEntry node = each.next();
            for (String literal : HostLocator.addressesOf(node, index.table())) {
                Addresses.parseRemote(literal)
                        .map(address -> record(type, node, address))
                        .filter(data -> data.answers(type))
                        .ifPresent(records::add);
            }
        }
        return DnsAnswer.of(type, records);
    }

    private Collection<NodeEntry> nodes(String name) {
        if (name.endsWith(OLDEST)) {
            return index.named(before(OLDEST, name)).stream()
                    .min(Comparator.comparing(NodeEntry::since))
                    .stream()
                    .toList();
        }
        return name.equals(DOMAIN) ? List.of() : index.named(before(NODES, name));
    }

    private DnsAnswer.Data record(DnsRecordType type, NodeEntry node, InetAddress address) {
        if (!type.equals(DnsRecordType.SRV)) {
            return new DnsAnswer.Address(address);
        }
        String host = node.node().host();
        boolean leadsThere =
                DomainNames.isValid(host)
                        && index.peer(DomainNames.lower(host))
                                .filter(peer -> peer.advertise().contains(node.address()))
                                .isPresent();
        return new DnsAnswer.Service(
                leadsThere ? host : DomainNames.label(address) + ADDRESSES, node.port());
    }

    private static String before(String suffix, String name) {
        return name.substring(0, name.length() - suffix.length());
    }
}
