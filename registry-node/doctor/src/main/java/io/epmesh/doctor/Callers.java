package io.epmesh.doctor;

import io.epmesh.api.config.HostAliases;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.RouteProber.Reply;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sums up a [NodeCheck] in one sentence: which nodes of this host can connect to the node.
///
/// @param byEpmd the address from an EPMD lookup, which nodes without epmesh's Erlang client use
record Callers(RouteProber prober, Optional<InetSocketAddress> byEpmd, List<CheckResult> results) {
    static final String UNKNOWN =
            "It is not known which nodes can connect: see the lines with a ?.";

    String sentence() {
        List<Reply> answers = prober.replies().stream().filter(Reply::mayBeNode).toList();
        if (isWrong("cut")) {
            return ("Nodes on the other side of the cut cannot connect to %s through a"
                            + " peer until it ends.")
                    .formatted(prober.node);
        }
        if (answers.isEmpty() || isWrong("tls")) {
            boolean isUnchecked =
                    prober.replies().isEmpty()
                            && results.stream().anyMatch(it -> it.isOk() && !it.isChecked());
            return isUnchecked
                    ? UNKNOWN
                    : ("No node of this host can connect to %s until the lines"
                                    + " with WRONG are fixed.")
                            .formatted(prober.node);
        }
        Optional<Reply> ordinary = answers.stream().filter(it -> isFoundByEpmd(it.at())).findAny();
        String callers =
                "Nodes with %s can connect to %s from this host"
                        .formatted(requirements(ordinary.orElse(answers.getFirst())), prober.node);
        boolean stopsClient =
                hasAdvice(PortCheck.ROUTE)
                        || hasAdvice("distribution port")
                        || isWrong("relay-port of");
        if (ordinary.isPresent() && !prober.ordinary.hosts().isEmpty()) {
            return callers + (stopsClient ? ", unless they have the Erlang client." : ".");
        }
        if (!stopsClient && results.stream().anyMatch(it -> it.step().equals(PortCheck.ROUTE))) {
            return callers + ", if they have the Erlang client.";
        }
        boolean isForwarded = byEpmd.filter(it -> HostAliases.isAlias(it.getAddress())).isPresent();
        String withoutClient = isForwarded ? Words.FORWARD_LINE : "eval \"$(epmesh env)\"";
        return callers
                + ", if they were started after: "
                + (stopsClient ? withoutClient : Words.CLIENT_LINE);
    }

    /// A caller with IPv6 gets the same port from the epmd at the name's other address.
    private boolean isFoundByEpmd(InetSocketAddress at) {
        boolean isByName =
                RouteProber.isIpv6(at.getAddress())
                        && prober.ordinary.hosts().contains(at.getAddress());
        return byEpmd.filter(it -> it.equals(at) || (isByName && it.getPort() == at.getPort()))
                .isPresent();
    }

    private String requirements(Reply answer) {
        List<String> needs = new ArrayList<>();
        if (!prober.node
                .host()
                .contains(":")) { // An IPv6 address works with both -name and -sname.
            needs.add(PortCheck.nameFlag(prober.node));
        }
        if (RouteProber.isIpv6(answer.at().getAddress())) {
            needs.add("IPv6");
        }
        if (answer.encryption().orElseThrow() != NodeRoute.Encryption.NONE) {
            needs.add("TLS");
        }
        if (answer.handshake() instanceof HandshakeResult.NotAllowed) {
            needs.add("a place on its allow list");
        }
        String cookie =
                isWrong("cookie") ? "its cookie (not the one that you gave)" : "the same cookie";
        return needs.isEmpty() ? cookie : String.join(", ", needs) + " and " + cookie;
    }

    private boolean hasAdvice(String step) {
        return results.stream().anyMatch(it -> it.step().equals(step) && !it.advice().isEmpty());
    }

    private boolean isWrong(String step) {
        return results.stream()
                .anyMatch(it -> it.step().startsWith(step) && it.isChecked() && !it.isOk());
    }
}
