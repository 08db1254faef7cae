package io.epmesh.chaos.nemesis;

import io.epmesh.chaos.hosts.Host;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The nodes on the hosts of a run, and the settings of their peers.
///
/// @param raw the number of raw nodes on each host. A raw node is simulated with sockets, without
///   an Erlang VM.
/// @param erlang how many hosts have a real Erlang node, starting with the first host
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
        /// Names such as `r1@h3`, with the node's real host.
        OF_THEIR_HOST {
            @Override
            String name(Host host, int number) {
                return "r" + number + "@" + host.name();
            }
        },
        /// Names such as `r4@mesh`, with the mesh's shared virtual host name. The numbers of
        /// neighbouring hosts overlap, so several nodes compete for a name.
        CONTENDED {
            @Override
            String name(Host host, int number) {
                int first = Integer.parseInt(host.name().substring(1));
                return "r" + (first + number) + "@mesh";
            }
        },
        /// Unique names such as `r1h3@mesh`, with the mesh's shared virtual host name.
        OF_THE_MESH {
            @Override
            String name(Host host, int number) {
                return "r" + number + host.name() + "@mesh";
            }
        };

        abstract String name(Host host, int number);
    }

    /// Makes an immutable copy of the settings.
    public Plan {
        settings = List.copyOf(settings);
    }

    /// Creates a plan whose real nodes do not use epmesh's Erlang client.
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
