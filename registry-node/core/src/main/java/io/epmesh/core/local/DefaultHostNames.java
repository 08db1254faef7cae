package io.epmesh.core.local;

import io.epmesh.api.config.HostFacts;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.HostName;
import io.epmesh.names.FullName;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameTable;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps the default names of `host-name` (without the IP addresses) up to date when the system is
/// renamed. A former name stays while it is in use: a running node needs it in the certificate, and
/// a mapping for `localhost` belongs to the host name under which it was written. Owned by the
/// thread that calls [#check].
public final class DefaultHostNames {
    private static final System.Logger LOG = System.getLogger(DefaultHostNames.class.getName());

    /// The most former names that are kept, because all names must fit into one gossiped value.
    private static final int MAX_FORMER = 8;

    private final LocalNodes nodes;
    private final Supplier<NameTable> table;
    private final Consumer<List<String>> onChange;

    private List<Object> systemVersion = List.of();
    private List<String> ofSystem;

    /// The system's name at the last check. Any thread may read it.
    private volatile String checkedName = HostName.read();

    /// The system's current names, followed by the former names that are still in use.
    private List<String> published;

    public DefaultHostNames(
            LocalNodes nodes, Supplier<NameTable> table, Consumer<List<String>> onChange) {
        this.nodes = nodes;
        this.table = table;
        this.onChange = onChange;
        this.ofSystem = nodes.hosts().stream().filter(it -> Addresses.parse(it).isEmpty()).toList();
        this.published = ofSystem;
    }

    /// Reads the system's names if their sources have changed, and reports a new default.
    public void check() {
        String name = HostName.read();
        List<Object> version = HostFacts.namesVersion();
        if (!version.equals(systemVersion)) {
            systemVersion = version;
            take(HostFacts.readNames());
        }
        publish();
        checkedName = name;
    }

    /// {@return whether the system was renamed since the last check} Any thread may call this.
    public boolean isOutdated() {
        return !HostName.read().equals(checkedName);
    }

    void take(List<String> names) {
        if (names.stream()
                .allMatch(it -> !it.contains(",") && FullName.read("x@" + it).isPresent())) {
            ofSystem = names;
        } else {
            LOG.log(
                    Level.WARNING,
                    "host-name: no node can have the host part {0}, so it stays {1}. Rename the host, or set host-name",
                    names,
                    published);
        }
    }

    void publish() {
        Stream<String> former =
                published.stream()
                        .filter(it -> !ofSystem.contains(it) && isUsed(it))
                        .limit(MAX_FORMER);
        List<String> names = Stream.concat(ofSystem.stream(), former).toList();
        if (!names.equals(published)) {
            LOG.log(Level.INFO, "host-name: this host is now called {0}", String.join(", ", names));
            published = names;
            onChange.accept(names);
        }
    }

    private boolean isUsed(String name) {
        return nodes.all().stream().anyMatch(node -> mayHave(node, name))
                || writersOfLoopbackMappings().anyMatch(name::equals);
    }

    /// Whether the name may be the node's host part. If the host part is only assumed, the real one
    /// may have a domain appended.
    private static boolean mayHave(PublishedNode node, String name) {
        return name.equals(node.host())
                || (node.isHostAssumed() && name.startsWith(node.host() + "."));
    }

    /// The names of the hosts that wrote mappings with a loopback host part. Mappings are sorted by
    /// host, so only the loopback ranges are scanned. Names such as `127.0.example.com` sort among
    /// the addresses.
    private Stream<String> writersOfLoopbackMappings() {
        NameTable now = table.get();
        return Stream.of("127.0.0.0", "::1", "localhost", "localhost.")
                .flatMap(first ->
                        now.mappings().tailSet(new FullName("!", first), true).stream()
                                .takeWhile(
                                        it -> it.hasLoopbackHost() || it.host().startsWith("127.")))
                .filter(FullName::hasLoopbackHost)
                .flatMap(node -> now.mappingsOf(node).values().stream())
                .flatMap(mapping -> mapping.writer().stream());
    }
}
