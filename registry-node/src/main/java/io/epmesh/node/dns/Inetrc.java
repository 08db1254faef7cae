package io.epmesh.node.dns;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings that make Erlang's resolver ask a peer, for the file that `ERL_INETRC` names.
///
/// Erlang replaces its name servers whenever it reads `resolv.conf`, which cannot name a port. So
/// these settings stop that, and list the system's servers after the peer, for when it is down.
/// `alt_nameserver` is no substitute: Erlang skips it for names without a dot, and whenever the
/// system's servers fail.
///
/// @param peer its DNS port
/// @param system the system's own settings
/// @param hostNames of this host; their domains are searched if the system names none
public record Inetrc(InetSocketAddress peer, ResolvConf system, List<String> hostNames) {
    /// The name of the file in a peer's data directory.
    public static final String FILE_NAME = "inetrc";

    static final String MARK = "%% epmesh writes the rest of this file. Do not edit it.\n";

    private static final Pattern LOOKUP = Pattern.compile("\\{\\s*lookup\\s*,\\s*\\[([^\\]]*)]");
    private static final Pattern OWN_SERVERS =
            Pattern.compile("\\{\\s*resolv_conf\\s*,(?!\\s*\"/etc/resolv\\.conf\")");

    /// {@return an application's own settings, followed by these}
    ///
    /// @param own see [#ownPart]; may be empty
    public String after(String own) {
        StringBuilder text = new StringBuilder(own);
        text.append(own.isEmpty() || own.endsWith("\n") ? "" : "\n").append(MARK);
        if (hasOwnServers(own)) {
            text.append(server("alt_nameserver", peer));
        } else {
            text.append("{resolv_conf, \"\"}.\n").append(server("nameserver", peer));
            system.servers().stream()
                    .filter(it -> !it.equals(peer))
                    .forEach(it -> text.append(server("nameserver", it)));
            text.append("{search, [").append(search()).append("]}.\n");
        }
        return text.append("{lookup, [").append(lookup(own)).append("]}.\n").toString();
    }

    /// {@return a file's text without the part that epmesh wrote}
    public static String ownPart(String text) {
        int mark = text.indexOf(MARK.strip());
        return mark < 0 ? text : text.substring(0, mark);
    }

    /// {@return whether an application's settings choose other name servers than the system's}
    public static boolean hasOwnServers(String own) {
        return OWN_SERVERS.matcher(withoutComments(own)).find();
    }

    /// The root comes last, so a host of the mesh is found only if no domain has that name.
    private String search() {
        Stream<String> domains =
                system.search().isEmpty()
                        ? hostNames.stream()
                                .filter(name -> name.matches("[^.]+\\..*[A-Za-z].*"))
                                .map(name -> name.substring(name.indexOf('.') + 1))
                                .limit(1)
                        : system.search().stream();
        return Stream.concat(domains.filter(it -> it.matches("\\w[\\w.-]*")), Stream.of("."))
                .collect(Collectors.joining("\", \"", "\"", "\""));
    }

    /// The application's methods keep their order, and DNS follows.
    private static String lookup(String own) {
        String methods =
                LOOKUP.matcher(withoutComments(own))
                        .results()
                        .map(it -> it.group(1).strip())
                        .reduce("native", (_, later) -> later);
        if (methods.contains("dns") || methods.contains("bind")) {
            return methods;
        }
        return methods.isEmpty() ? "dns" : methods + ", dns";
    }

    private static String withoutComments(String text) {
        return text.replaceAll("%.*", "");
    }

    private static String server(String kind, InetSocketAddress server) {
        ByteBuffer bytes = ByteBuffer.wrap(server.getAddress().getAddress());
        StringJoiner parts = new StringJoiner(",", "{", "}");
        while (bytes.hasRemaining()) {
            parts.add(
                    Integer.toString(bytes.capacity() == 4 ? bytes.get() & 0xff : bytes.getChar()));
        }
        return "{" + kind + ", " + parts + ", " + server.getPort() + "}.\n";
    }
}
