package io.epmesh.chaos.nemesis;

import io.epmesh.chaos.hosts.Host;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The nodes on the hosts of a run, and the settings of their peers.
///
/// @param raw how many raw nodes there are on each host
/// @param erlang how many hosts have a real Erlang node, from the first
/// @param naming how raw nodes are named
/// @param settings lines of configuration for each peer
/// @param erlFlags prepares a host for its real node, and returns that node's flags
public record Plan(
        int raw,
        int erlang,
        Naming naming,
        List<String> settings,
        Function<Host, List<String>> erlFlags) {
    /// Lets a real node notice within seconds that another one is cut off.
    private static final List<String> SHORT_TICKS = List.of("-kernel", "net_ticktime", "8");

    /// Full names of raw nodes.
    public enum Naming {
        /// `r1@h3`
        OF_THEIR_HOST {
            @Override
            String name(Host host, int number) {
                return "r" + number + "@" + host.name();
            }
        },
        /// `r4@mesh`, on the mesh host. Hosts with several nodes share some of the names with their
        /// neighbours.
        CONTENDED {
            @Override
            String name(Host host, int number) {
                int first = Integer.parseInt(host.name().substring(1));
                return "r" + (first + number) + "@mesh";
            }
        },
        /// `r1h3@mesh`, on the mesh host, each name on one host only.
        OF_THE_MESH {
            @Override
            String name(Host host, int number) {
                return "r" + number + host.name() + "@mesh";
            }
        };

        abstract String name(Host host, int number);
    }

    /// Copies.
    public Plan {
        settings = List.copyOf(settings);
    }

    /// Real nodes without the client.
    public Plan(int raw, int erlang, Naming naming, List<String> settings) {
        this(raw, erlang, naming, settings, _ -> SHORT_TICKS);
    }

    /// Nodes named after their hosts, and peers with default settings.
    public Plan(int raw, int erlang) {
        this(raw, erlang, Naming.OF_THEIR_HOST, List.of());
    }

    /// This plan with one more line of configuration.
    public Plan with(String setting) {
        List<String> all = Stream.concat(settings.stream(), Stream.of(setting)).toList();
        return new Plan(raw, erlang, naming, all, erlFlags);
    }

    /// Full names of the raw nodes of a host.
    public List<String> raw(Host host) {
        return IntStream.rangeClosed(1, raw).mapToObj(number -> naming.name(host, number)).toList();
    }
}
