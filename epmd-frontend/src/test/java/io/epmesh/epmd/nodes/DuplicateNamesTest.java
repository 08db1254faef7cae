package io.epmesh.epmd.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.NamesReply;
import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests nodes with the same short name in different containers, such as pods of one machine that
/// each register `app@POD_IP` with the same server.
class DuplicateNamesTest {
    private static final NodeName APP = new NodeName("app");

    private final SteppedTable nodes = new SteppedTable();

    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, p1, 192.0.2.2, p2, app@p2",
        "192.0.2.1, p1, 192.0.2.2, p1, app",
        "192.0.2.1, p1, 127.0.0.1, h1, app",
        "192.0.2.1, '', 192.0.2.2, p2, app@p2",
        "192.0.2.1, '', 192.0.2.1, p1, app",
        "127.0.0.1, '', 192.0.2.2, h1, app",
        "127.0.0.1, '', 192.0.2.2, 192.0.2.2, app@192.0.2.2"
    })
    void duplicateShortName_inAnotherContainer_getsFullName(
            String firstSource, String firstHost, String source, String host, String expected) {
        assertThat(register(firstHost, firstSource).name()).isEqualTo(APP);
        assertThat(nameFor(host, source).value()).isEqualTo(expected);
    }

    @Test
    void duplicateShortName_isUnlistedAndKeepsFullNameAfterFirstExits() {
        Registration first = register("p1", "192.0.2.1");
        Registration second = register("p2", "192.0.2.2");
        assertThat(new NamesReply(nodes.table).at(4369).skipBytes(4).toString(UTF_8))
                .isEqualTo("name app at port 9\n");
        nodes.release(first);

        assertThat(nameFor("p2", "192.0.2.2")).isEqualTo(second.name());
        assertThat(nameFor("p3", "192.0.2.3")).isEqualTo(APP);
    }

    @Test
    void recoveredFullName_nodeReturnsUnderShortName_isDropped() {
        nodes.recover(SteppedTable.earlier("app@h", "192.0.2.2"));
        nodes.claim("app", 1, "192.0.2.2");
        nodes.reply(new ProbeReply.Named("app", "h", OptionalLong.of(77)));

        assertThat(nodes.table.active()).extracting(Registration::name).containsExactly(APP);
    }

    /// A node with the same full name as a recovered node must compete for the same record.
    /// Otherwise the peer would list both, as a conflict.
    @Test
    void nameFor_sameFullNameAsRecoveredNode_returnsShortName() {
        nodes.recover(SteppedTable.earlier("app", "192.0.2.1"));

        assertThat(nameFor("h", "192.0.2.2")).isEqualTo(APP);
    }

    private NodeName nameFor(String host, String source) {
        return nodes.table.nameFor(
                APP, host, InetAddress.ofLiteral(source), !source.equals(SteppedTable.HERE));
    }

    private Registration register(String host, String source) {
        RecordingOwner owner = new RecordingOwner();
        owner.host = Optional.of(host).filter(it -> !it.isEmpty());
        return nodes.claim(nameFor(host, source).value(), PortInfo.ofErlangNode(9), source, owner)
                .granted
                .getFirst();
    }
}
