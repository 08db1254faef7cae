package io.epmesh.api.config;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.network.PortRange;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.stack.StackSettings;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A parser for the text of a value, with a description for error messages.
///
/// @param expected describes the valid values; follows "expected:" in a message
/// @param reader returns empty or throws [IllegalArgumentException] if the text is invalid
public record Syntax<T>(String expected, Function<String, Optional<T>> reader) {

    private static final Pattern PORT_DIGITS = Pattern.compile("[0-9]{1,5}");
    static final String ALL = "all";
    static final String ANY = "any";
    static final String OFF = "off";

    /// The text for a value that is not set.
    public static final String NONE = "none";

    static final String DEFAULT = "default";

    static final String GOSSIP_ADDRESS = "gossip-address";

    public static final Syntax<Integer> LISTEN_PORT =
            new Syntax<>("a port, 1..65535, or 0 for any free one", text -> port(text, 0));

    static final Syntax<Boolean> BOOLEAN = new Syntax<>("true or false", Syntax::bool);

    static final Syntax<InetAddress> ADDRESS =
            new Syntax<>("an IPv4 or IPv6 address of this host", Syntax::bindable);

    static final Syntax<List<InetAddress>> ADDRESSES =
            new Syntax<>(
                    "all, or IPv4 and IPv6 addresses separated by commas",
                    emptyOr(ALL, text -> list(text, Addresses::parse)));

    static final Syntax<Allowed> LOOKUPS_ALLOWED =
            new Syntax<>(
                    "any, or local, peers, mapped, addresses and networks such as 10.0.0.0/8 (no"
                            + " bits set after the prefix), separated by commas",
                    text ->
                            text.equals(ANY)
                                    ? Optional.of(Allowed.ANY)
                                    : list(text, Optional::of)
                                            .flatMap(l -> Allowed.parse(l, true)));

    static final Syntax<Allowed> REGISTRATIONS_ALLOWED =
            new Syntax<>(
                    "local, addresses and networks such as 172.17.0.0/16 (no bits set after the"
                            + " prefix), separated by commas",
                    text -> list(text, Optional::of).flatMap(l -> Allowed.parse(l, false)));

    static final Syntax<AddressSelector> SELECTOR =
            new Syntax<>(
                    "an IPv4 or IPv6 address of this host, an interface, or a network such as"
                            + " 10.0.0.0/8",
                    Syntax::selector);

    static final Syntax<List<AddressSelector>> ADVERTISED =
            new Syntax<>(
                    "at most one IPv4 and one IPv6 address, interface or network, separated by a"
                            + " comma",
                    text -> list(text, Syntax::selector).filter(Syntax::isOnePerFamily));

    static final Syntax<Integer> PORT_BASE =
            new Syntax<>(
                    "the first of four ports, 1..65532",
                    text -> port(text, 1).filter(it -> it + PortBase.DNS <= 0xffff));

    static final Syntax<List<String>> HOST_NAMES =
            new Syntax<>(
                    "host names separated by commas, each as after the @ of a node name",
                    text -> list(text, Syntax::hostPart));

    static final Syntax<String> MESH_NAME =
            new Syntax<>(
                    "1..64 characters of A-Z a-z 0-9 . _ -",
                    text -> Optional.of(text).filter(t -> t.matches("[A-Za-z0-9._-]{1,64}")));

    public static final Syntax<Duration> TIME =
            new Syntax<>("a time from 1s to 1h, with the unit ms, s, m or h", Syntax::time);

    static final Syntax<Duration> DELAY =
            new Syntax<>(
                    "none, or " + TIME.expected(),
                    text -> text.equals(NONE) ? Optional.of(Duration.ZERO) : time(text));

    public static final Syntax<Path> DIRECTORY =
            new Syntax<>("a directory", text -> absolutePath(text).map(Path::normalize));

    /// The name of a JGroups stack, or an absolute path.
    static final Syntax<String> STACK =
            new Syntax<>("default, tcp, udp, tunnel, or a file", Syntax::stack);

    /// An absolute path, or an empty list for `none`.
    public static final Syntax<List<Path>> FILE =
            new Syntax<>(
                    "a file, or none", emptyOr(NONE, text -> absolutePath(text).map(List::of)));

    /// A loopback address with a port, or an empty list for `off`.
    public static final Syntax<List<InetSocketAddress>> LOOPBACK_PORT =
            new Syntax<>(
                    "off, or ADDRESS:PORT with a loopback address", emptyOr(OFF, Syntax::loopback));

    static final Syntax<List<InetSocketAddress>> LISTEN_ADDRESS =
            new Syntax<>(
                    "off, or ADDRESS:PORT such as 10.0.0.5:4374, 0.0.0.0:4374 or [::]:4374",
                    emptyOr(OFF, text -> listenAddress(text).map(List::of)));

    static final Syntax<List<StaticPort>> STATIC_PORTS =
            new Syntax<>(
                    "none, PORT, or a list of GLOB=PORT separated by commas, ports 1..65535",
                    emptyOr(NONE, text -> list(text, Syntax::staticPort)));

    static final Syntax<RelayMode> RELAY_MODE =
            new Syntax<>(
                    "off, module or all",
                    text -> oneOf(Stream.of(RelayMode.values()), RelayMode::name, text));

    static final Syntax<PortRange> PORT_RANGE =
            new Syntax<>(
                    "any, or FIRST-LAST, ports 1..65535, the lower one first",
                    text -> text.equals("any") ? Optional.of(PortRange.ANY) : range(text));

    static final Syntax<LogFormat> LOG_FORMAT =
            new Syntax<>(
                    "text or json",
                    text -> oneOf(Stream.of(LogFormat.values()), LogFormat::name, text));

    static final Syntax<List<String>> MESH_HOST =
            new Syntax<>(
                    "none, or SHORT[,DOTTED]: a host part without a dot, then one with a dot",
                    emptyOr(NONE, text -> list(text, Syntax::hostPart).filter(Syntax::isMeshHost)));

    static final Syntax<Level> LEVEL =
            new Syntax<>(
                    "error, warning, info, debug or trace",
                    text ->
                            oneOf(
                                    Stream.of(Level.values())
                                            .filter(l -> l != Level.ALL && l != Level.OFF),
                                    Level::getName,
                                    text.equalsIgnoreCase("warn") ? "warning" : text));

    private static final Pattern TIME_TEXT = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

    /// A reader that returns an empty list for `keyword`, and passes other text to `reader`.
    private static <E> Function<String, Optional<List<E>>> emptyOr(
            String keyword, Function<String, Optional<List<E>>> reader) {
        return text -> text.equals(keyword) ? Optional.of(List.of()) : reader.apply(text);
    }

    private static Optional<Path> absolutePath(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text).toAbsolutePath());
    }

    private static Optional<Boolean> bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> Optional.of(true);
            case "false", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    private static <T> Optional<T> oneOf(Stream<T> all, Function<T, String> word, String text) {
        return all.filter(each -> word.apply(each).equalsIgnoreCase(text)).findAny();
    }

    private static Optional<PortRange> range(String text) {
        String[] ends = text.split("-", -1);
        List<Integer> ports = Stream.of(ends).flatMap(end -> port(end, 1).stream()).toList();
        return ends.length == 2 && ports.size() == 2 && ports.getFirst() <= ports.getLast()
                ? Optional.of(new PortRange(ports.getFirst(), ports.getLast()))
                : Optional.empty();
    }

    /// The syntax of `join`.
    ///
    /// @param defaultPort the port for hosts that are given without one; 0 stands for the gossip
    ///   port that this peer binds
    /// @param otherPort a second port to try for such hosts
    static Syntax<List<JoinTarget>> join(
            int defaultPort, OptionalInt otherPort, Optional<Path> passwordFile) {
        Function<String, Optional<JoinTarget>> target =
                item ->
                        discoveryTarget(item, passwordFile)
                                .or(() -> addressTarget(item, defaultPort, otherPort));
        return new Syntax<>(
                "none, or HOST[:PORT], dns:NAME[:PORT], srv:NAME, file:/DIRECTORY,"
                        + " jdbc:postgresql://HOST[:PORT]/DATABASE[?user=NAME] or"
                        + " multicast[:PORT], separated by commas",
                emptyOr(NONE, text -> list(text, target)));
    }

    /// The syntax of `gossip-advertise`. A `gossipPort` of 0 stands for the port that gets bound.
    static Syntax<List<InetSocketAddress>> gossipAdvertise(int gossipPort) {
        return new Syntax<>(
                "gossip-address, or ADDRESS[:PORT] where other peers can connect",
                emptyOr(GOSSIP_ADDRESS, text -> advertisedAddress(text, gossipPort).map(List::of)));
    }

    Optional<T> read(String text) {
        try {
            return reader.apply(text);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public static Optional<Integer> port(String text, int min) {
        return Optional.of(text)
                .filter(t -> PORT_DIGITS.matcher(t).matches())
                .map(Integer::valueOf)
                .filter(port -> port >= min && port <= 0xffff);
    }

    private static <E> Optional<List<E>> list(String text, Function<String, Optional<E>> item) {
        List<E> items = new ArrayList<>();
        for (String part : text.strip().split("\\s*,\\s*|\\s+", -1)) {
            Optional<E> read = item.apply(part);
            if (read.isEmpty()) {
                return Optional.empty();
            }
            items.add(read.get());
        }
        return Optional.of(List.copyOf(items));
    }

    private static Optional<AddressSelector> selector(String text) {
        if (text.contains("/")) {
            return Subnet.parse(text).map(AddressSelector.Network::new);
        }
        // Keywords and obvious host names are not accepted as interface names. Otherwise the peer
        // would wait forever for such an interface to appear.
        boolean isInterface =
                text.matches("(?=.{1,15}$)[A-Za-z][\\w-]*(\\.[0-9]+)*")
                        && !List.of("localhost", ALL, ANY, NONE, OFF, GOSSIP_ADDRESS)
                                .contains(text);
        return isInterface
                ? Optional.of(new AddressSelector.Interface(text))
                : bindable(text).map(AddressSelector.Fixed::new);
    }

    /// Whether there is at most one item each for IPv4 and IPv6. An interface may count as either,
    /// because its addresses are not known in advance.
    private static boolean isOnePerFamily(List<AddressSelector> items) {
        List<InetAddress> known =
                items.stream()
                        .<InetAddress>flatMap(item ->
                                switch (item) {
                                    case AddressSelector.Fixed it -> Stream.of(it.address());
                                    case AddressSelector.Network it ->
                                            Stream.of(it.subnet().base());
                                    case AddressSelector.Interface _ -> Stream.empty();
                                })
                        .toList();
        return items.size() <= 2
                && known.stream().map(Object::getClass).distinct().count() == known.size();
    }

    private static boolean isMeshHost(List<String> names) {
        return !names.getFirst().contains(".")
                && (names.size() == 1 || (names.size() == 2 && names.get(1).contains(".")));
    }

    private static Optional<String> hostPart(String text) {
        return Optional.of(new FullName("x", text).host());
    }

    private static Optional<String> stack(String text) {
        String name = text.toLowerCase(Locale.ROOT);
        if (name.equals(DEFAULT) || StackSettings.SHIPPED.contains(name)) {
            return Optional.of(name);
        }
        return DIRECTORY.read(text).map(Path::toString);
    }

    private static Optional<Duration> time(String text) {
        return anyTime(text)
                .filter(t -> t.compareTo(Duration.ofSeconds(1)) >= 0)
                .filter(t -> t.compareTo(Duration.ofHours(1)) <= 0);
    }

    /// Parses a number with the unit ms, s, m, h or d.
    public static Optional<Duration> anyTime(String text) {
        Matcher matcher = TIME_TEXT.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(matcher.group(1));
        return Optional.of(
                switch (matcher.group(2)) {
                    case "ms" -> Duration.ofMillis(number);
                    case "s" -> Duration.ofSeconds(number);
                    case "m" -> Duration.ofMinutes(number);
                    case "h" -> Duration.ofHours(number);
                    default -> Duration.ofDays(number);
                });
    }

    private static Optional<List<InetSocketAddress>> loopback(String text) {
        return listenAddress(text).filter(it -> it.getAddress().isLoopbackAddress()).map(List::of);
    }

    private static Optional<InetSocketAddress> listenAddress(String text) {
        return HostPort.parseAddress(text).filter(it -> !it.getAddress().isMulticastAddress());
    }

    private static Optional<InetSocketAddress> advertisedAddress(String text, int defaultPort) {
        return toDial(text)
                .filter(it -> bindable(it.host()).isPresent())
                .flatMap(it -> it.address(defaultPort));
    }

    /// Parses `HOST[:PORT]` with a port other than 0. An IPv6 address needs no brackets if no port
    /// follows.
    public static Optional<HostPort> toDial(String text) {
        if (text.indexOf(':') != text.lastIndexOf(':') && !text.startsWith("[")) {
            return Addresses.parse(text).map(_ -> new HostPort(text, Optional.empty()));
        }
        return HostPort.parse(text).filter(it -> !it.port().equals(Optional.of(0)));
    }

    private static Optional<InetAddress> bindable(String text) {
        return Addresses.parse(text)
                .filter(it -> !it.isAnyLocalAddress() && !it.isMulticastAddress());
    }

    /// Parses `srv:`, `file:` and `jdbc:` targets. `srv:4370` and `file:4370` do not match, because
    /// they are hosts with a port.
    private static Optional<JoinTarget> discoveryTarget(String text, Optional<Path> passwordFile) {
        String rest = text.substring(text.indexOf(':') + 1);
        if (text.matches("srv:(?![0-9]+$)[\\w-][\\w.-]{0,252}")) {
            return Optional.of(new JoinTarget.Service(rest));
        }
        if (text.startsWith("file:/")) {
            return Optional.of(new JoinTarget.Directory(Path.of(rest)));
        }
        return text.matches("jdbc:postgresql://[^/?]+/[^/?]+([?].*)?")
                ? Optional.of(new JoinTarget.Database(text, passwordFile))
                : Optional.empty();
    }

    private static Optional<JoinTarget> addressTarget(
            String text, int defaultPort, OptionalInt otherPort) {
        boolean isDns = text.startsWith("dns:");
        String target = isDns ? text.substring(4) : text;
        OptionalInt other =
                toDial(target).flatMap(HostPort::port).isPresent()
                        ? OptionalInt.empty()
                        : otherPort;
        if (target.startsWith("[") || target.indexOf(':') != target.lastIndexOf(':')) {
            return toDial(target)
                    .filter(_ -> !isDns)
                    .flatMap(it -> it.address(defaultPort))
                    .map(it ->
                            new JoinTarget.Peer(
                                    it.getAddress().getHostAddress(), it.getPort(), other));
        }
        return toDial(target).map(it -> namedTarget(it, isDns, defaultPort, other));
    }

    private static JoinTarget namedTarget(
            HostPort target, boolean isDns, int defaultPort, OptionalInt otherPort) {
        if (target.host().equals("multicast") && !isDns) { // reserved, never a host name
            return new JoinTarget.Multicast(target.port().orElse(Configuration.BEACON_PORT));
        }
        String name = hostPart(target.host()).orElseThrow();
        int port = target.port().orElse(defaultPort);
        return isDns
                ? new JoinTarget.DnsName(name, port, otherPort)
                : new JoinTarget.Peer(name, port, otherPort);
    }

    private static Optional<StaticPort> staticPort(String text) {
        int equals = text.lastIndexOf('=');
        Glob glob = Glob.parse(equals < 0 ? "*" : text.substring(0, equals));
        return port(text.substring(equals + 1), 1).map(port -> new StaticPort(glob, port));
    }
}
