package io.epmesh.gossip.stack;

import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jgroups.Address;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.FILE_PING;
import org.jgroups.protocols.JDBC_PING;
import org.jgroups.protocols.JDBC_PING2;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.dns.DNSResolver;
import org.jgroups.protocols.dns.DNS_PING;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Responses;

/// Reads the discovery sources of a stack file (shared member lists, DNS and fixed hosts) to find
/// out whether this peer is the only one. Confined to the thread of a [SourceWatch].
///
/// JGroups does not distinguish a failed search from an empty result. So a source counts as working
/// only if it names this peer.
final class StackSources {
    private final StackChannel running;
    private final Predicate<InetSocketAddress> isSelf;
    private final StackLog log;
    private final Set<FILE_PING> listing = new HashSet<>();
    private final ReviewPace pace = new ReviewPace();
    private boolean namesOnlySelf;

    /// @param log is cleared when a shared list begins to name this peer
    StackSources(StackChannel running, Predicate<InetSocketAddress> isSelf, StackLog log) {
        this.running = running;
        this.isSelf = isSelf;
        this.log = log;
    }

    /// If this peer is the JGroups coordinator, makes sure that the shared member lists name it.
    /// Returns whether all sources name only this peer.
    boolean review() throws Exception {
        if (!running.isCoordinator()) {
            return false;
        }
        Set<Address> view = running.group().view();
        if (pace.isDue(view, log.lastWarning().isPresent())) {
            namesOnlySelf = readSources();
            boolean isListed =
                    running.discovery().stream()
                            .allMatch(it ->
                                    !(it instanceof FILE_PING list) || listing.contains(list));
            if (isListed && (namesOnlySelf || view.size() > 1)) {
                pace.settled(view);
            }
        }
        return namesOnlySelf;
    }

    private boolean readSources() throws Exception {
        boolean isOnly = true;
        for (Discovery source : running.discovery()) {
            List<InetSocketAddress> named =
                    switch (source) {
                        case FILE_PING list -> keepListed(list);
                        case DNS_PING dns when running.group().view().size() == 1 -> resolve(dns);
                        case TCPPING fixed
                                when running.plan().joinRole() == StackPlan.JoinRole.NONE ->
                                hosts(fixed);
                        default -> List.of(); // cannot prove that this peer is alone
                    };
            isOnly &= !named.isEmpty() && named.stream().allMatch(isSelf);
        }
        return isOnly;
    }

    /// Returns the addresses in a shared list. If this peer is missing there, adds it and returns
    /// nothing. JGroups creates its table only at startup, and writes only if the list is empty or
    /// the view changes. So a list that was unavailable at that moment would otherwise never name
    /// this peer.
    private List<InetSocketAddress> keepListed(FILE_PING list) throws Exception {
        Responses entries = read(list);
        if (entries.findResponseFrom(list.getAddress()) == null) {
            listing.remove(list);
            if (list instanceof JDBC_PING || list instanceof JDBC_PING2) {
                list.init();
            }
            list.writeInfo();
            return List.of();
        }
        if (listing.add(list)) {
            log.clear();
        }
        List<InetSocketAddress> named = new ArrayList<>();
        entries.forEach(it -> named.add(socketAddress(it.getPhysicalAddr())));
        return List.copyOf(named);
    }

    /// Reads a list through the protected method `readAll`. The public `findMembers` would also
    /// dial each entry, and dead hosts would block the bundler's thread.
    private static Responses read(FILE_PING list) throws ReflectiveOperationException {
        Method readAll =
                FILE_PING.class.getDeclaredMethod(
                        "readAll", List.class, String.class, Responses.class);
        readAll.setAccessible(true);
        Responses entries = new Responses(false);
        readAll.invoke(list, null, list.getClusterName(), entries);
        return entries;
    }

    private List<InetSocketAddress> resolve(DNS_PING dns) {
        var type = DNSResolver.DNSRecordType.valueOf(dns.dnsRecordType());
        List<InetSocketAddress> named = new ArrayList<>();
        for (String query : dns.dnsQuery().split(",", -1)) {
            List<Address> answer = dns.dnsResolver().resolveIps(query.strip(), type);
            if (answer == null || answer.isEmpty()) {
                return List.of();
            }
            answer.forEach(it -> named.add(socketAddress(it)));
        }
        return List.copyOf(named);
    }

    /// Leaves out the ports after this peer's own, which `port_range` has added.
    private List<InetSocketAddress> hosts(TCPPING fixed) {
        if (!((Collection<?>) fixed.getValue("unresolved_hosts")).isEmpty()) {
            return List.of();
        }
        return fixed.getInitialHosts().stream()
                .map(this::socketAddress)
                .filter(it ->
                        IntStream.range(
                                        Math.max(1, it.getPort() - fixed.getPortRange()),
                                        it.getPort())
                                .noneMatch(port ->
                                        isSelf.test(new InetSocketAddress(it.getAddress(), port))))
                .toList();
    }

    private InetSocketAddress socketAddress(Address physical) {
        IpAddress ip = (IpAddress) physical;
        return new InetSocketAddress(
                ip.getIpAddress(),
                ip.getPort() == 0 ? running.transport().getBindPort() : ip.getPort());
    }
}
