package io.epmesh.cli.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Draft;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.Setting;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The text that a check exchanges with the process of its rehearsal. Both run the same version.
///
/// Each line has a type and URL-encoded fields, separated by spaces. Other lines are ignored,
/// because the JVM and plug-ins may print too.
public final class RehearsalCodec {
    private static final String DRAFT = "@draft";
    private static final String OVERRIDE = "@override";
    private static final String PORT = "@port";
    private static final String SOCKET = "@socket";
    private static final String UNIT_SOCKET = "@unit-socket";
    private static final String OBSTACLE = "@obstacle";
    private static final String END = "@end";

    private RehearsalCodec() {}

    static String encode(CheckRequest request) {
        StringBuilder text = new StringBuilder(request.hasSocket() ? line(SOCKET) : "");
        request.draft().ifPresent(it -> text.append(line(DRAFT, it.file(), it.text())));
        for (Setting it : request.overrides()) {
            text.append(line(OVERRIDE, it.key(), it.value(), it.origin()));
        }
        for (ListenCheck.Port it : request.ownPorts()) {
            String address = it.at().getAddress().getHostAddress();
            text.append(line(PORT, it.key().name(), address, it.at().getPort()));
        }
        request.unitSockets().forEach(it -> text.append(line(UNIT_SOCKET, Addresses.text(it))));
        return text.toString();
    }

    public static CheckRequest request(String text) {
        return new CheckRequest(
                fields(text, DRAFT).map(it -> new Draft(Path.of(it.get(0)), it.get(1))).findFirst(),
                fields(text, OVERRIDE)
                        .map(it -> new Setting(it.get(0), it.get(1), it.get(2)))
                        .toList(),
                fields(text, PORT).map(RehearsalCodec::port).toList(),
                fields(text, SOCKET).findAny().isPresent(),
                fields(text, UNIT_SOCKET)
                        .map(it -> HostPort.parseAddress(it.getFirst()).orElseThrow())
                        .toList());
    }

    private static ListenCheck.Port port(List<String> fields) {
        return new ListenCheck.Port(
                ConfigurationKey.valueOf(fields.get(0)),
                new InetSocketAddress(
                        InetAddress.ofLiteral(fields.get(1)), Integer.parseInt(fields.get(2))));
    }

    public static String encode(List<Obstacle> obstacles) {
        return obstacles.stream()
                .map(it -> line(OBSTACLE, it.kind(), it.subject(), it.text()))
                .collect(Collectors.joining("", "\n", line(END)));
    }

    /// Returns the findings of a rehearsal; empty if it has not run to its end.
    static Optional<List<Obstacle>> obstacles(String output) {
        return fields(output, END)
                .findAny()
                .map(_ ->
                        fields(output, OBSTACLE)
                                .map(it ->
                                        new Obstacle(
                                                Obstacle.Kind.valueOf(it.get(0)),
                                                it.get(1),
                                                it.get(2)))
                                .toList());
    }

    private static String line(String type, Object... fields) {
        return Stream.of(fields)
                .map(it -> " " + URLEncoder.encode(it.toString(), UTF_8))
                .collect(Collectors.joining("", type, "\n"));
    }

    private static Stream<List<String>> fields(String text, String type) {
        return text.lines()
                .map(it -> List.of(it.split(" ", -1)))
                .filter(it -> it.getFirst().equals(type))
                .map(it ->
                        it.stream().skip(1).map(field -> URLDecoder.decode(field, UTF_8)).toList());
    }
}
