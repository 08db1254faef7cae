package io.epmesh.core.network;

import io.epmesh.api.config.AddressSelector;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.AddressPreference;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.MeshNetwork;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks this host's addresses in the interfaces and networks that `gossip-address` or `advertise`
/// names. One thread at a time may call [#follow]; any thread may read the results.
final class SelectedAddresses {
    private static final System.Logger LOG = System.getLogger(SelectedAddresses.class.getName());

    private final List<AddressSelector> selectors;
    private final JoinProblem noMatch;
    private final KeptAddresses saved;

    /// The addresses that the peer used before an upgrade and still prefers, see [KeptAddresses].
    /// Null before the first [#follow].
    private @Nullable List<InetAddress> kept;

    private volatile Optional<List<InetAddress>> current = Optional.empty();
    private volatile boolean isMissing;

    SelectedAddresses(Configuration configuration, ConfigurationKey key) {
        selectors = configuration.selectors(key);
        saved = new KeptAddresses(configuration, key);
        noMatch =
                new JoinProblem(
                        key.key(),
                        "this host has no address in %s, so the peer waits for one"
                                .formatted(configuration.value(key)),
                        "bring that interface or network up, or correct " + key.key());
    }

    /// Selects again. While nothing matches, the last addresses stay.
    void follow(MeshNetwork network) {
        if (selectors.isEmpty()) {
            return;
        }
        if (kept == null) {
            kept = saved.load();
            saved.save(kept);
        }
        Optional<List<InetAddress>> found = select(kept, network);
        if (found.isPresent()) {
            if (!found.equals(current) && !kept.isEmpty()) {
                kept = stillKept(kept, found.get());
                saved.save(kept);
                select(List.of(), network)
                        .filter(it -> !it.equals(found.get()))
                        .ifPresent(it -> reportKept(found.get(), it));
            }
            current = found;
        } else if (!isMissing) {
            LOG.log(
                    Level.WARNING,
                    "{0}: {1}: {2}",
                    noMatch.target(),
                    noMatch.text(),
                    noMatch.advice());
        }
        isMissing = found.isEmpty();
    }

    private Optional<List<InetAddress>> select(List<InetAddress> first, MeshNetwork network) {
        List<InetAddress> others =
                Stream.concat(
                                network.search().rememberedHosts().stream(),
                                network.search().foundHosts().stream())
                        .toList();
        return AddressSelector.selectAll(
                selectors,
                new AddressPreference(
                        first, network.search().namedHosts(), others, current.orElse(List.of())));
    }

    /// Drops the kept addresses that were in use and are no longer selected. An address that has
    /// left this host is assumed to be a floating IP, so the peer does not switch back to it.
    private List<InetAddress> stillKept(List<InetAddress> before, List<InetAddress> selected) {
        return before.stream()
                .filter(it -> selected.contains(it) || !current.orElse(List.of()).contains(it))
                .toList();
    }

    private void reportKept(List<InetAddress> selected, List<InetAddress> preferred) {
        LOG.log(
                Level.WARNING,
                "{0}: this peer keeps {1}, since other hosts may rely on it. A new peer would take"
                        + " {2}. To move there, delete the file {3}, and restart the peer",
                noMatch.target(),
                text(selected),
                text(preferred),
                saved.file());
    }

    private static String text(List<InetAddress> addresses) {
        return addresses.stream().map(Addresses::text).collect(Collectors.joining(","));
    }

    /// Empty if the key names only fixed addresses, or nothing has matched yet.
    Optional<List<InetAddress>> current() {
        return current;
    }

    boolean awaitsFirstMatch() {
        return isMissing && current.isEmpty();
    }

    Optional<JoinProblem> problem() {
        return isMissing ? Optional.of(noMatch) : Optional.empty();
    }
}
