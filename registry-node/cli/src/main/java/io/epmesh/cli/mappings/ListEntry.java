package io.epmesh.cli.mappings;

import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.EndpointArgument;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Builds a mapping from the values in one row of a list.
final class ListEntry {
    private static final String IPV6 = "[0-9A-Fa-f]*+:[0-9A-Fa-f]*+:[0-9A-Fa-f:.]*+(%[\\w.-]+)?";
    private static final Pattern BARE_IPV6 = Pattern.compile(IPV6);
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|" + IPV6);

    /// The accepted node names. This is stricter than the mesh's rule, so that a list's punctuation
    /// does not become part of a name.
    private static final Pattern NAME =
            Pattern.compile("(?!--)[\\p{L}\\p{N}_-][^=:]*@([\\p{L}\\p{M}\\p{N}_.-]+|" + IPV6 + ")");

    private ListEntry() {}

    /// @throws IllegalArgumentException or [UsageException], naming the value and what is allowed
    static MappingRequest of(Map<Column, String> fields) {
        FullName node = node(fields.getOrDefault(Column.NODE, ""));
        List<EndpointArgument> endpoints = new ArrayList<>();
        Optional<String> port = Optional.ofNullable(fields.get(Column.PORT));
        port.map(Arguments::endpoint).ifPresent(endpoints::add);
        for (Column column : List.of(Column.HOST, Column.ADDRESS)) {
            Optional.ofNullable(fields.get(column))
                    .map(ListEntry::endpoint)
                    .ifPresent(endpoints::add);
        }
        List<Integer> ports =
                endpoints.stream().flatMap(it -> it.port().stream()).distinct().toList();
        if (ports.size() != 1) {
            throw new IllegalArgumentException(
                    "%s has %s (expected: one, as HOST:PORT or in a column port; IPv6 in brackets)"
                            .formatted(node, ports.isEmpty() ? "no port" : "the ports " + ports));
        }
        List<String> hosts =
                endpoints.stream().flatMap(it -> it.host().stream()).distinct().toList();
        Optional<String> address =
                hosts.size() < 2 ? Optional.empty() : Optional.of(address(hosts));
        return new MappingRequest(
                node,
                new MappingValue(
                        hosts.stream().filter(it -> !address.equals(Optional.of(it))).findFirst(),
                        ports.getFirst(),
                        flag("override", fields.getOrDefault(Column.OVERRIDE, "no")),
                        flag("member", fields.getOrDefault(Column.MEMBER, "no"))),
                address);
    }

    private static FullName node(String text) {
        FullName node = FullName.parse(text);
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    ("node name: '%.80s' (expected: name@host without punctuation around it;"
                                    + " comments start with #, ; or %%, and JSON takes any name)")
                            .formatted(text));
        }
        return node;
    }

    private static EndpointArgument endpoint(String text) {
        if (BARE_IPV6.matcher(text).matches()) {
            return new EndpointArgument(Optional.of(text), Optional.empty());
        }
        return EndpointArgument.parseHost(text)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "host: '%.80s' (expected: HOST[:PORT], port 1..65535)"
                                        .formatted(text)));
    }

    /// Picks the address literal from a row that gives both a host name and its address, as an
    /// export does.
    private static String address(List<String> hosts) {
        List<String> literals = hosts.stream().filter(LITERAL.asMatchPredicate()).toList();
        if (hosts.size() != 2 || literals.size() != 1) {
            throw new IllegalArgumentException(
                    "hosts: %s (expected: one, or a name and its address)".formatted(hosts));
        }
        return literals.getFirst();
    }

    private static boolean flag(String name, String text) {
        if (text.equalsIgnoreCase("--" + name)) {
            return true;
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default ->
                    throw new IllegalArgumentException(
                            "%s: '%.80s' (expected: yes, no or nothing)".formatted(name, text));
        };
    }
}
