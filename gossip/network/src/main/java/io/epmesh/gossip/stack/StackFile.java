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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.XmlConfigurator;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;

/// Reads a stack in JGroups' XML, with its variables replaced.
final class StackFile {
    private static final int MAX_BYTES = 1 << 20;

    /// Matches XML declarations, which are removed because JGroups' parser reads them as elements.
    private static final String DECLARATIONS = "(?s)<\\?.*?\\?>";

    private static final String COMMENTS = "(?s)<!--.*?-->";

    /// Also matches comments, so that an `<include>` inside one is skipped.
    private static final Pattern INCLUDE =
            Pattern.compile(COMMENTS + "|(<include\\b[^>]*?\\sfile\\s*=\\s*\")([^\"]*)");

    private StackFile() {}

    /// One protocol of a stack.
    record Layer(Class<? extends Protocol> type, ProtocolConfiguration configuration) {
        boolean is(Class<? extends Protocol> kind) {
            return kind.isAssignableFrom(type);
        }

        String name() {
            return type.getSimpleName();
        }

        /// The protocol's attributes, as a mutable map. Changes apply to channels that are created
        /// afterwards.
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
                    "begin it with a transport such as <TCP/>, and add a discovery protocol such as <TCPPING/>, and <pbcast.GMS/>");
        }
        return layers;
    }

    private static String text(String name) throws StackException {
        try (InputStream in =
                StackSettings.SHIPPED.contains(name)
                        ? Objects.requireNonNull(StackFile.class.getResourceAsStream(name + ".xml"))
                        : Files.newInputStream(Path.of(name))) {
            return TextFile.read(in, MAX_BYTES);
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
        // Rejects attribute values without double quotes, which JGroups would drop or assign to
        // another attribute, and files that lack the closing tag.
        if (elements.replaceAll("(?s)<!--.*?-->|=\\s*\"(?:[^\"\\\\]++|\\\\.)*+\"", "").contains("=")
                || !elements.contains("</config")) {
            throw new StackException(name + " is not in JGroups' XML", advice);
        }
        // Reads ${env.NAME} as ${NAME}. JGroups would silently use the default instead.
        String standard = elements.replaceAll("(\\$\\{env\\.)(\\w+)", "$1$2,$2");
        byte[] located = locateIncludes(name, standard).getBytes(StandardCharsets.UTF_8);
        try {
            return XmlConfigurator.getInstance(new ByteArrayInputStream(located))
                    .getProtocolStack();
        } catch (IOException e) {
            throw new StackException(
                    "%s is not in JGroups' XML (%s)".formatted(name, e.getMessage()), advice);
        }
    }

    /// Resolves each `<include>` relative to the including file. JGroups would look only in the
    /// working directory and in its jars.
    private static String locateIncludes(String name, String elements) throws StackException {
        StringBuilder located = new StringBuilder();
        Matcher include = INCLUDE.matcher(elements);
        while (include.find()) {
            String written = include.group(2);
            if (written != null) {
                String file = Objects.requireNonNullElse(Util.substituteVariable(written), written);
                include.appendReplacement(
                        located, "$1" + Matcher.quoteReplacement(locate(name, file)));
            }
        }
        return include.appendTail(located).toString();
    }

    private static String locate(String name, String included) throws StackException {
        Path sibling = Path.of(name).resolveSibling(included);
        if (Files.isReadable(sibling)) {
            return sibling.toUri().toASCIIString(); // JGroups' parser garbles non-ASCII text
        }
        boolean isElsewhere =
                included.contains(":") // a URL
                        || Files.isReadable(Path.of(included))
                        || Thread.currentThread().getContextClassLoader().getResource(included)
                                != null;
        if (isElsewhere && !Files.exists(sibling)) {
            return included;
        }
        throw new StackException(
                "%s includes %s, which cannot be read".formatted(name, included),
                "put it at %s, readable for the peer's user".formatted(sibling));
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
