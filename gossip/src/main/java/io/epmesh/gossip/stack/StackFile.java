package io.epmesh.gossip.stack;

import io.epmesh.base.files.FileErrors;
import io.epmesh.base.files.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.XmlConfigurator;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;

/// Reads a stack in JGroups' XML, with its variables replaced.
final class StackFile {
    private static final int MAX_BYTES = 1 << 20;

    /// JGroups' parser takes these for elements.
    private static final String DECLARATIONS = "(?s)<\\?.*?\\?>";

    private StackFile() {}

    /// One protocol of a stack.
    record Layer(Class<? extends Protocol> type, ProtocolConfiguration configuration) {
        boolean is(Class<? extends Protocol> kind) {
            return kind.isAssignableFrom(type);
        }

        String name() {
            return type.getSimpleName();
        }

        /// Changes take effect in the next channel.
        Map<String, String> attributes() {
            return configuration.getProperties();
        }

        boolean isOn(String attribute) {
            return Boolean.parseBoolean(attributes().getOrDefault(attribute, "").strip());
        }
    }

    /// The protocols, the transport first.
    static List<Layer> read(String name) throws StackException {
        List<Layer> layers = new ArrayList<>();
        for (ProtocolConfiguration protocol : parse(name, text(name))) {
            protocol.substituteVariables();
            layers.add(new Layer(load(name, protocol), protocol));
        }
        if (layers.isEmpty()
                || !layers.getFirst().is(TP.class)
                || layers.stream().noneMatch(it -> it.is(Discovery.class))
                || layers.stream().noneMatch(it -> it.is(GMS.class))) {
            throw new StackException(
                    name + " is not a whole stack",
                    "begin it with a transport, and add a discovery protocol and pbcast.GMS");
        }
        return layers;
    }

    private static String text(String name) throws StackException {
        try (InputStream in =
                StackSettings.SHIPPED.contains(name)
                        ? Objects.requireNonNull(StackFile.class.getResourceAsStream(name + ".xml"))
                        : Files.newInputStream(Path.of(name))) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("larger than %d bytes".formatted(MAX_BYTES));
            }
            return TextFile.text(bytes);
        } catch (IOException e) {
            throw new StackException(
                    "cannot read %s (%s)".formatted(name, FileErrors.reason(e)),
                    "name tcp, udp, tunnel, or a file in JGroups' XML");
        }
    }

    private static List<ProtocolConfiguration> parse(String name, String text)
            throws StackException {
        String advice =
                "give it one <config> element with an element for each protocol, and put values in double quotes";
        String elements = text.replaceAll(DECLARATIONS, "");
        // JGroups would drop such a value, or give it to another attribute.
        if (elements.replaceAll("(?s)<!--.*?-->|=\\s*\"(?:[^\"\\\\]++|\\\\.)*+\"", "").contains("=")
                || !elements.contains("</config")) {
            throw new StackException(name + " is not in JGroups' XML", advice);
        }
        try {
            return XmlConfigurator.getInstance(
                            new ByteArrayInputStream(elements.getBytes(StandardCharsets.UTF_8)))
                    .getProtocolStack();
        } catch (IOException e) {
            throw new StackException(
                    "%s is not in JGroups' XML (%s)".formatted(name, e.getMessage()), advice);
        }
    }

    private static Class<? extends Protocol> load(String name, ProtocolConfiguration protocol)
            throws StackException {
        try {
            return protocol.loadProtocolClass(StackFile.class).asSubclass(Protocol.class);
        } catch (Exception unknown) { // JGroups declares nothing narrower
            throw new StackException(
                    "%s has the unknown protocol %s".formatted(name, protocol.getProtocolName()),
                    "correct the name, or put its jars into gossip-plugins and restart the peer");
        }
    }
}
