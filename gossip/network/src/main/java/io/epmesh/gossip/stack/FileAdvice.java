package io.epmesh.gossip.stack;

import io.epmesh.gossip.stack.StackFile.Layer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Says what to do with a file that was written for another product, or for an older JGroups.
final class FileAdvice {
    /// Advice with a template for a stack file that is complete except for discovery. It is spelt
    /// out because the operator may not have the shipped stack files at hand.
    private static final String NEW_FILE =
            "a new file, in place of HERE: <config><TCP/>HERE<MERGE3/><FD_ALL3/><VERIFY_SUSPECT2/>"
                    + "<pbcast.NAKACK2/><UNICAST3/><pbcast.STABLE/><pbcast.GMS/></config>"
                    + " (give TCP your bind_port; for PING or MPING write"
                    + " <TCPPING/>, and set join)";

    static final String USE_TCP = "set gossip-stack = tcp and name other peers in join";

    private static final Pattern STACK_FILE =
            Pattern.compile("<stack-file\\s[^>]*path=\"([^\"]+)\"");

    private static final Map<String, String> SUCCESSORS =
            Map.of(
                    "FD",
                    "FD_ALL3",
                    "MERGE2",
                    "MERGE3",
                    "UNICAST",
                    "UNICAST3",
                    "UNICAST2",
                    "UNICAST3",
                    "pbcast.NAKACK",
                    "pbcast.NAKACK2",
                    "FC",
                    "UFC",
                    "UFC_NB",
                    "UFC",
                    "MFC_NB",
                    "MFC");

    private static final Set<String> NEEDLESS =
            Set.of(
                    "pbcast.FLUSH",
                    "VIEW_SYNC",
                    "CENTRAL_LOCK",
                    "CENTRAL_LOCK2",
                    "CENTRAL_EXECUTOR");

    private FileAdvice() {}

    /// Refuses the configuration of WildFly, Infinispan or Keycloak.
    ///
    /// @param elements the file without its comments
    static void refuseOtherProducts(String name, String elements) throws StackException {
        if (elements.contains("\"urn:jboss:domain:")) {
            throw new StackException(
                    name + " configures WildFly, and is not a JGroups stack",
                    USE_TCP
                            + ". Or take the discovery protocol from a <stack>"
                            + " of its jgroups subsystem,"
                            + " and write it as <TYPE property=\"value\"/> into "
                            + NEW_FILE);
        }
        if (elements.contains("<infinispan")) {
            throw new StackException(
                    name + " configures Infinispan or Keycloak, and is not a JGroups stack",
                    forInfinispan(elements));
        }
    }

    private static String forInfinispan(String elements) {
        Matcher file = STACK_FILE.matcher(elements);
        if (file.find()) {
            return "set gossip-stack to the file that its <stack-file> names, " + file.group(1);
        }
        return elements.contains("<stack")
                ? "copy the discovery protocol of its <stack>, without"
                        + " stack.combine and stack.position, into "
                        + NEW_FILE
                : "it has no <stack> to copy, so " + USE_TCP;
    }

    /// @param all the names of the file's protocols
    static StackException unknown(String name, String protocol, List<String> all) {
        List<String> gone =
                all.stream()
                        .filter(it -> SUCCESSORS.containsKey(it) || NEEDLESS.contains(it))
                        .toList();
        if (gone.contains(protocol)) {
            return new StackException(
                    "%s has %s, which JGroups no longer has"
                            .formatted(name, String.join(", ", gone)),
                    gone.stream().map(it -> successor(it, all)).collect(Collectors.joining(", ")));
        }
        return new StackException(
                "%s has the unknown protocol %s".formatted(name, protocol),
                protocol.endsWith("S3_PING") && !protocol.endsWith("aws.S3_PING")
                        ? "replace it with aws.S3_PING, put the jars of"
                                + " jgroups-aws into gossip-plugins, and restart the peer"
                        : "correct the name, or put its jars into gossip-plugins"
                                + " and restart the peer");
    }

    private static String successor(String protocol, List<String> all) {
        String next = SUCCESSORS.get(protocol);
        return next == null || all.contains(next)
                ? "remove " + protocol
                : "replace %s with <%s/>".formatted(protocol, next);
    }

    /// Refuses a protocol that would ask an application server for its database.
    static void refuseDataSource(Layer layer) throws StackException {
        if (layer.attributes().containsKey("datasource_jndi_name")) {
            throw new StackException(
                    "datasource_jndi_name of %s needs an application server"
                            .formatted(layer.name()),
                    "replace it with connection_url, connection_driver, connection_username and connection_password");
        }
    }
}
