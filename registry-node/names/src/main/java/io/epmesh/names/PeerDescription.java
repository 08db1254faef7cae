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

/// The metadata that a peer publishes about itself under [#KEY].
///
/// ```
/// | epmdPort 16 | version | gossipAddress | hosts: count 16, texts | advertise: the same |
/// | relayPort 16 | flags 8: 1 do not probe nodes, and 4, 16 and 32 for the next lines |
/// | addresses: count 16, texts | peers with the same name: count 32, ids of 128 |
/// | other addresses: count 16, texts |
/// | keys: count 16, texts |
/// ```
///
/// A text is a 16-bit length and UTF-8. The file `members` keeps descriptions of earlier releases,
/// which may end before `relayPort` or `flags`, or have the unused flags 2 and 8.
///
/// @param epmdPort the port of the peer's EPMD server, 1..65535
/// @param version the peer's software version
/// @param gossipAddress `host:port`
/// @param hosts the host parts that its nodes' names may have; the first is canonical
/// @param advertise where its nodes are reached: address literals, at least one
/// @param relayPort the relay's trunk port, on the host of `gossipAddress`; 0 without a relay
/// @param asksNodes whether peers may connect to its Erlang nodes to probe them
/// @param addresses the host's IP addresses, if `hosts` was configured and so may lack them
/// @param sameNamePeers the peers on other hosts that have the same canonical host name. They have
///   coexisted with this peer, so none of them may later be treated as its replacement
/// @param otherAddresses the host's addresses in other networks than that of `advertise`. A node is
///   reached at one of them if its host part resolves to it. Empty if the user has chosen a network
/// @param keys the fingerprints of the keys that it trusts, first the one that it presents. Empty
///   if it has no key, or if an earlier release has saved the description
public record PeerDescription(
        int epmdPort,
        String version,
        String gossipAddress,
        List<String> hosts,
        List<String> advertise,
        int relayPort,
        boolean asksNodes,
        List<String> addresses,
        List<PeerId> sameNamePeers,
        List<String> otherAddresses,
        List<String> keys) {
    public static final Key KEY = Key.DESCRIPTION;

    private static final int DO_NOT_ASK = 1;
    private static final int HAS_LISTS = 4;
    private static final int HAS_OTHER_ADDRESSES = 16;
    private static final int HAS_KEYS = 32;

    public PeerDescription {
        hosts = List.copyOf(hosts);
        advertise = List.copyOf(advertise);
        addresses = List.copyOf(addresses);
        sameNamePeers = List.copyOf(sameNamePeers);
        otherAddresses = List.copyOf(otherAddresses);
        keys = List.copyOf(keys);
        if (hosts.isEmpty() || advertise.isEmpty()) {
            throw new IllegalArgumentException(
                    "hosts: %s, advertise: %s (expected: at least one of each)"
                            .formatted(hosts, advertise));
        }
    }

    /// Describes a peer without a relay.
    public PeerDescription(
            int epmdPort,
            String version,
            String gossipAddress,
            List<String> hosts,
            List<String> advertise) {
        this(
                epmdPort,
                version,
                gossipAddress,
                hosts,
                advertise,
                0,
                true,
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    /// {@return a builder that starts with the values of this description}
    public Builder toBuilder() {
        return new Builder(this);
    }

    /// {@return the address literal at which other peers reach this one}
    public String gossipHost() {
        return HostPort.parse(gossipAddress).map(HostPort::host).orElse(gossipAddress);
    }

    /// The addresses besides the first of [#advertise] at which a node that listens on all
    /// addresses may be dialled: the advertised ones of the other IP family, and [#otherAddresses].
    public List<String> alternativeAddresses() {
        if (advertise.size() == 1) {
            return otherAddresses;
        }
        boolean isIpv6 = advertise.getFirst().contains(":");
        return Stream.concat(
                        advertise.stream().filter(it -> it.contains(":") != isIpv6),
                        otherAddresses.stream())
                .toList();
    }

    /// Encodes the description. The lists from [#addresses] on are omitted if the result would
    /// exceed the size limit of a gossip value.
    public Bytes encode() {
        Bytes all =
                encode(
                        (addresses.isEmpty() && sameNamePeers.isEmpty() ? 0 : HAS_LISTS)
                                | (otherAddresses.isEmpty() ? 0 : HAS_OTHER_ADDRESSES)
                                | (keys.isEmpty() ? 0 : HAS_KEYS));
        return all.length() <= Limits.VALUE_BYTES ? all : encode(0);
    }

    private Bytes encode(int lists) {
        FieldWriter out = new FieldWriter().u16(epmdPort).string(version).string(gossipAddress);
        write(out, hosts);
        write(out, advertise);
        int flags = (asksNodes ? 0 : DO_NOT_ASK) | lists;
        out.u16(relayPort).u8(flags);
        if ((lists & HAS_LISTS) != 0) {
            write(out, addresses);
            out.list(sameNamePeers, FieldWriter::put);
        }
        if ((lists & HAS_OTHER_ADDRESSES) != 0) {
            write(out, otherAddresses);
        }
        if ((lists & HAS_KEYS) != 0) {
            write(out, keys);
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
                (flags & HAS_LISTS) == 0 ? List.of() : read(in, "addresses"),
                (flags & HAS_LISTS) == 0 ? List.of() : in.list("namesakes", PeerId::read),
                (flags & HAS_OTHER_ADDRESSES) == 0 ? List.of() : read(in, "other addresses"),
                (flags & HAS_KEYS) == 0 ? List.of() : read(in, "keys"));
    }

    /// Writes a list with a 16-bit count. `FieldWriter.list` would write a 32-bit count.
    private static void write(FieldWriter out, List<String> texts) {
        out.u16(texts.size());
        texts.forEach(out::string);
    }

    private static List<String> read(FieldReader in, String field) {
        return Stream.generate(() -> in.string(field)).limit(in.u16(field)).toList();
    }

    /// Builds a modified copy of a description. Each setter replaces the component of the same
    /// name.
    public static final class Builder {
        private int epmdPort;
        private final String version;
        private String gossipAddress;
        private List<String> hosts;
        private List<String> advertise;
        private int relayPort;
        private boolean asksNodes;
        private List<String> addresses;
        private List<PeerId> sameNamePeers;
        private List<String> otherAddresses;
        private List<String> keys;

        private Builder(PeerDescription original) {
            epmdPort = original.epmdPort();
            version = original.version();
            gossipAddress = original.gossipAddress();
            hosts = original.hosts();
            advertise = original.advertise();
            relayPort = original.relayPort();
            asksNodes = original.asksNodes();
            addresses = original.addresses();
            sameNamePeers = original.sameNamePeers();
            otherAddresses = original.otherAddresses();
            keys = original.keys();
        }

        public Builder epmdPort(int epmdPort) {
            this.epmdPort = epmdPort;
            return this;
        }

        public Builder gossipAddress(String gossipAddress) {
            this.gossipAddress = gossipAddress;
            return this;
        }

        public Builder hosts(List<String> hosts) {
            this.hosts = hosts;
            return this;
        }

        public Builder advertise(List<String> advertise) {
            this.advertise = advertise;
            return this;
        }

        public Builder relayPort(int relayPort) {
            this.relayPort = relayPort;
            return this;
        }

        public Builder asksNodes(boolean asksNodes) {
            this.asksNodes = asksNodes;
            return this;
        }

        public Builder addresses(List<String> addresses) {
            this.addresses = addresses;
            return this;
        }

        public Builder sameNamePeers(List<PeerId> sameNamePeers) {
            this.sameNamePeers = sameNamePeers;
            return this;
        }

        public Builder otherAddresses(List<String> otherAddresses) {
            this.otherAddresses = otherAddresses;
            return this;
        }

        public Builder keys(List<String> keys) {
            this.keys = keys;
            return this;
        }

        public PeerDescription build() {
            return new PeerDescription(
                    epmdPort,
                    version,
                    gossipAddress,
                    hosts,
                    advertise,
                    relayPort,
                    asksNodes,
                    addresses,
                    sameNamePeers,
                    otherAddresses,
                    keys);
        }
    }
}
