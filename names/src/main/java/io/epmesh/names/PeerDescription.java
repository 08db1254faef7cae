package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A peer's description of itself: the value under [#KEY].
///
/// ```
/// | epmdPort 16 | version | gossipAddress | hosts: count 16, texts | advertise: the same |
/// | relayPort 16 | flags 8: 1 do not ask the nodes, 2 adds rules up, 4 has the next line |
/// | addresses: count 16, texts | namesakes: count 32, ids of 128 |
/// ```
///
/// A text is a 16-bit length and UTF-8. Fields after `advertise` are absent if the rest is zero.
///
/// @param epmdPort of its EPMD server, 1..65535
/// @param version of its software
/// @param gossipAddress `host:port`
/// @param hosts host parts of its nodes, the first one canonical
/// @param advertise where its nodes are reached: address literals, at least one
/// @param relayPort of its relay's tunnel, on the host of `gossipAddress`; 0: none
/// @param asksNodes whether peers may connect to its Erlang nodes by themselves
/// @param addsRules whether its relay follows all rules for a pair; older ones follow the newest
/// @param addresses literals of its host, if `hosts` was configured and so may lack them
/// @param namesakes the peers of other hosts that have its canonical name. A machine cannot know
///   the one that replaces it, so none of these is its successor
public record PeerDescription(
        int epmdPort,
        String version,
        String gossipAddress,
        List<String> hosts,
        List<String> advertise,
        int relayPort,
        boolean asksNodes,
        boolean addsRules,
        List<String> addresses,
        List<PeerId> namesakes) {
    public static final Key KEY = Key.DESCRIPTION;

    private static final int DO_NOT_ASK = 1;
    private static final int ADDS_RULES = 2;
    private static final int HAS_LISTS = 4;

    public PeerDescription {
        hosts = List.copyOf(hosts);
        advertise = List.copyOf(advertise);
        addresses = List.copyOf(addresses);
        namesakes = List.copyOf(namesakes);
        if (hosts.isEmpty() || advertise.isEmpty()) {
            throw new IllegalArgumentException(
                    "hosts: %s, advertise: %s (expected: at least one of each)"
                            .formatted(hosts, advertise));
        }
    }

    /// Describes a peer as version 0.5.0 does, without addresses and namesakes.
    public PeerDescription(
            int epmdPort,
            String version,
            String gossipAddress,
            List<String> hosts,
            List<String> advertise,
            int relayPort,
            boolean asksNodes,
            boolean addsRules) {
        this(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                asksNodes,
                addsRules,
                List.of(),
                List.of());
    }

    /// Describes a peer without a relay.
    public PeerDescription(
            int epmdPort,
            String version,
            String gossipAddress,
            List<String> hosts,
            List<String> advertise) {
        this(epmdPort, version, gossipAddress, hosts, advertise, 0, true, false);
    }

    /// {@return a copy with another EPMD port}
    ///
    /// @param port 1..65535
    public PeerDescription withEpmdPort(int port) {
        return new PeerDescription(
                port,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                asksNodes,
                addsRules,
                addresses,
                namesakes);
    }

    /// {@return a copy with a relay}
    ///
    /// @param port of its tunnel, 1..65535
    public PeerDescription withRelayPort(int port) {
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                port,
                asksNodes,
                addsRules,
                addresses,
                namesakes);
    }

    /// {@return a copy whose relay adds rules up}
    public PeerDescription withAddsRules() {
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                asksNodes,
                true,
                addresses,
                namesakes);
    }

    /// {@return a copy whose nodes may be asked, or not}
    public PeerDescription withAsksNodes(boolean asks) {
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                asks,
                addsRules,
                addresses,
                namesakes);
    }

    /// {@return the address literal at which other peers reach this one}
    public String gossipHost() {
        return HostPort.parse(gossipAddress).map(HostPort::host).orElse(gossipAddress);
    }

    /// {@return a copy with another gossip address}
    ///
    /// @param address `host:port`
    public PeerDescription withGossipAddress(String address) {
        return new PeerDescription(
                epmdPort, version, address, hosts, advertise, relayPort, asksNodes, addsRules,
                addresses, namesakes);
    }

    /// {@return a copy with other names or addresses of the host}
    ///
    /// @param names host parts of its nodes, the first one canonical
    /// @param advertised where its nodes are reached: address literals, at least one
    public PeerDescription withHost(List<String> names, List<String> advertised) {
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                names,
                advertised,
                relayPort,
                asksNodes,
                addsRules,
                addresses,
                namesakes);
    }

    /// {@return a copy with other [#addresses]}
    public PeerDescription withAddresses(List<String> own) {
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                asksNodes,
                addsRules,
                own,
                namesakes);
    }

    /// {@return a copy with other [#namesakes]}
    public PeerDescription withNamesakes(List<PeerId> others) {
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                asksNodes,
                addsRules,
                addresses,
                others);
    }

    /// {@return the value} It lacks [#addresses] and [#namesakes] if they do not fit into it.
    public Bytes encode() {
        Bytes all = encode(addresses.isEmpty() && namesakes.isEmpty() ? 0 : HAS_LISTS);
        return all.length() <= Limits.VALUE_BYTES ? all : encode(0);
    }

    private Bytes encode(int lists) {
        FieldWriter out = new FieldWriter().u16(epmdPort).string(version).string(gossipAddress);
        write(out, hosts);
        write(out, advertise);
        int flags = (asksNodes ? 0 : DO_NOT_ASK) | (addsRules ? ADDS_RULES : 0) | lists;
        if (flags == 0) {
            return (relayPort == 0 ? out : out.u16(relayPort)).toBytes();
        }
        out.u16(relayPort).u8(flags);
        if (lists != 0) {
            write(out, addresses);
            out.list(namesakes, FieldWriter::put);
        }
        return out.toBytes();
    }

    /// {@return the description, if it is one that this version can read}
    ///
    /// @param value the value under [#KEY]
    public static Optional<PeerDescription> decode(Bytes value) {
        return FieldReader.tryRead(value, PeerDescription::readFields);
    }

    private static PeerDescription readFields(FieldReader in) {
        int epmdPort = in.u16("EPMD port");
        String version = in.string("version");
        String gossipAddress = in.string("gossip address");
        List<String> hosts = read(in, "hosts");
        List<String> advertise = read(in, "advertise");
        int relayPort = in.hasMore() ? in.u16("relay port") : 0;
        int flags = in.hasMore() ? in.u8("flags") : 0;
        return new PeerDescription(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                relayPort,
                (flags & DO_NOT_ASK) == 0,
                (flags & ADDS_RULES) != 0,
                (flags & HAS_LISTS) == 0 ? List.of() : read(in, "addresses"),
                (flags & HAS_LISTS) == 0 ? List.of() : in.list("namesakes", PeerId::read));
    }

    /// Unlike other lists, these have a count of 16 bits.
    private static void write(FieldWriter out, List<String> texts) {
        out.u16(texts.size());
        texts.forEach(out::string);
    }

    private static List<String> read(FieldReader in, String field) {
        return Stream.generate(() -> in.string(field)).limit(in.u16(field)).toList();
    }
}
