package io.epmesh.addon.dns.hosts;

import io.epmesh.addon.dns.hosts.BackgroundChecks.Result;
import io.epmesh.addon.dns.hosts.HostsFile.Host;
import io.epmesh.base.system.ResolvConf;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// What the system's resolver says about the hosts of one [HostsSelection]. While the resolver
/// fails, its last answer counts. Names are in lower case. Single use; does no I/O.
final class SystemAnswers {
    private final ResolvConf conf;
    private final HostsFile before;
    private final Set<String> answeredBefore;
    private final Function<ResolverCheck, Optional<Result>> checks;
    private final Function<String, List<InetAddress>> networks;
    private final SequencedMap<String, Host> resolved = new LinkedHashMap<>();
    private final Set<String> answered = new HashSet<>();

    /// @param last the previous selection
    /// @param checks gives the result of a check, if it has one
    /// @param networks gives the addresses of the host with a name, if it is in several networks
    SystemAnswers(
            ResolvConf conf,
            HostsSelection.Result last,
            Function<ResolverCheck, Optional<Result>> checks,
            Function<String, List<InetAddress>> networks) {
        this.conf = conf;
        this.before = last.resolved();
        this.answeredBefore = last.answered();
        this.checks = checks;
        this.networks = networks;
    }

    /// The system's addresses for a name; usually none. Starts the check if the name is new.
    ///
    /// A name keeps the network that it has chosen until it chooses another one. Otherwise calls
    /// would leave a VPN that has ended together with its name server.
    List<InetAddress> addresses(String name) {
        List<InetAddress> earlier = before.addresses(name);
        List<InetAddress> now =
                check(name).filter(it -> !it.hasFailed()).map(Result::addresses).orElse(earlier);
        List<InetAddress> kept = now.equals(earlier) ? now : keptOrNew(name, earlier, now);
        if (!kept.isEmpty()) {
            resolved.put(name, new Host(name, kept));
        }
        if (answeredBefore.contains(name) || check(name).filter(it -> !it.isSilent()).isPresent()) {
            answered.add(name);
        }
        return now.isEmpty() ? kept : now;
    }

    private List<InetAddress> keptOrNew(
            String name, List<InetAddress> earlier, List<InetAddress> now) {
        List<InetAddress> ofHost = networks.apply(name);
        List<InetAddress> chosen = earlier.stream().filter(ofHost::contains).toList();
        return chosen.isEmpty() || now.stream().anyMatch(ofHost::contains) ? now : chosen;
    }

    /// The names for which the resolver has ever answered. As in [#resolved], those that were not
    /// looked up this time are kept up to the size limit.
    Set<String> answered() {
        answeredBefore.stream()
                .filter(it -> !answered.contains(it))
                .limit(Math.max(0, HostsSelection.MAX_HOSTS - answered.size()))
                .toList()
                .forEach(answered::add);
        return answered;
    }

    /// Whether the last check of a name has failed, or has found no address.
    boolean hasNoAddress(String name) {
        return check(name).filter(it -> it.addresses().isEmpty()).isPresent();
    }

    boolean isPending(String name) {
        return check(name).isEmpty();
    }

    boolean hasFailed(String name) {
        return check(name).filter(Result::hasFailed).isPresent();
    }

    /// Whether a name whose lookup [#hasFailed] is known not to exist in DNS; empty while that is
    /// being checked.
    ///
    /// A failed lookup need not mean an outage: the host may have no name server, and
    /// systemd-resolved fails for every name without a dot. Such a name can exist in DNS only under
    /// a search domain, so each search domain is checked.
    Optional<Boolean> isOutsideDns(String name) {
        if (conf.servers().isEmpty() || name.contains(".")) {
            return Optional.of(conf.servers().isEmpty());
        }
        List<Optional<Result>> results =
                conf.search().stream()
                        .filter(domain -> !domain.equals("."))
                        .map(domain -> check(name + "." + domain.replaceFirst("\\.?$", ".")))
                        .toList();
        return results.contains(Optional.<Result>empty())
                ? Optional.empty()
                : Optional.of(results.stream().allMatch(Optional.of(Result.NO)::equals));
    }

    /// Returns the hosts that the system resolves, with their addresses. Earlier answers are kept
    /// up to the size limit, because a host may leave the mesh and return during a DNS outage.
    ///
    /// @param isKept selects the hosts of the previous selection to keep even if they were not
    ///   looked up this time
    HostsFile resolved(Predicate<Host> isKept) {
        before.hosts().values().stream()
                .filter(isKept)
                .limit(Math.max(0, HostsSelection.MAX_HOSTS - resolved.size()))
                .forEach(host -> resolved.putIfAbsent(host.name(), host));
        return new HostsFile(resolved);
    }

    private Optional<Result> check(String name) {
        return checks.apply(new ResolverCheck.Resolves(name));
    }
}
