package io.epmesh.node;

import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.node.config.AddressSelector;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationKey;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// Follows the interfaces and networks that one key names. One thread at a time may call [#follow];
/// any thread may read the results.
final class SelectedAddresses {
    private static final System.Logger LOG = System.getLogger(SelectedAddresses.class.getName());

    private final List<AddressSelector> selectors;
    private final JoinProblem noMatch;
    private volatile Optional<List<InetAddress>> current = Optional.empty();
    private volatile boolean isMissing;

    SelectedAddresses(Configuration configuration, ConfigurationKey key) {
        selectors = configuration.selectors(key);
        noMatch =
                new JoinProblem(
                        key.key(),
                        "this host has no address in %s, so the peer waits for one"
                                .formatted(configuration.value(key)),
                        "bring that interface or network up, or correct " + key.key());
    }

    /// Selects again. While nothing matches, the last addresses stay.
    void follow() {
        if (selectors.isEmpty()) {
            return;
        }
        Optional<List<InetAddress>> found =
                AddressSelector.selectAll(selectors, current.orElse(List.of()));
        if (found.isPresent()) {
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
