package io.epmesh.epmd.nodes;

import static io.epmesh.epmd.nodes.SteppedTable.HERE;
import static io.epmesh.epmd.nodes.SteppedTable.SECONDS;
import static io.epmesh.epmd.nodes.SteppedTable.earlier;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.FreedName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Creations, limits and the order of names.
class ClaimRulesTest {
    private static final PortInfo VERSION_5 = new PortInfo(1, 77, 0, 5, 5, Extra.NONE);

    private SteppedTable nodes = new SteppedTable();

    private Registration oldNode() {
        return nodes.claim("a", VERSION_5, HERE, new RecordingOwner()).granted.getFirst();
    }

    private Registration client(long creation) {
        RecordingOwner session = new RecordingOwner();
        session.host = Optional.of("h");
        session.creation = OptionalLong.of(creation);
        return nodes.claim("a", PortInfo.ofErlangNode(1), HERE, session).granted.getFirst();
    }

    @Test
    void creation_clockSetBack_stillRisesByOne() {
        Registration first = nodes.register("a");
        nodes.release(first);
        nodes.wall = Instant.EPOCH;

        assertThat(first.creation()).isEqualTo(SECONDS + 1);
        assertThat(nodes.register("a").creation()).isEqualTo(SECONDS + 2);
    }

    @Test
    void creation_suppliedByTheNode_doesNotAffectTheCounter() {
        Registration first = client(0xFFFF_FFFFL);
        nodes.release(first);

        assertThat(NodeIdentity.of(first)).isEqualTo(NodeIdentity.verified("h", 0xFFFF_FFFFL));
        assertThat(nodes.register("a").creation()).isEqualTo(SECONDS + 2);
    }

    @Test
    void creation_startsAboveTheFloor_andWrapsToFour() {
        assertThat(new SteppedTable(1, 1, SECONDS + 500).register("a").creation())
                .isEqualTo(SECONDS + 501);
        assertThat(new SteppedTable(1, 1, 0xFFFF_FFFFL).register("a").creation()).isEqualTo(4);
    }

    /// The saved creation is outdated if the log missed later registrations, as on a full disk. It
    /// is 0 for a node that was taken over from another epmd.
    @ParameterizedTest
    @ValueSource(longs = {0, SECONDS - 100})
    void creation_recoveredOneIsBehindTheClock_startsAboveTheClock(long saved) {
        recoverEndedNode(saved);

        assertThat(nodes.register("a").creation()).isEqualTo(SECONDS + 1);
    }

    @Test
    void creation_recoveredOneIsAheadOfTheClock_risesByOne() {
        recoverEndedNode(SECONDS + 100);

        assertThat(nodes.register("a").creation()).isEqualTo(SECONDS + 101);
    }

    private void recoverEndedNode(long creation) {
        NodeRecord node = earlier("a", HERE);
        Registration old = node.registration();
        nodes.recover(
                node.with(
                        new Registration(
                                0, old.name(), old.info(), creation, old.since(), old.source())));
        nodes.reply(new ProbeReply.Named("other", "h", OptionalLong.empty()));
    }

    @Test
    void creation_versionFive_cyclesThroughOneToThree() {
        for (int i = 0; i < 6; i++) {
            Registration node = oldNode();
            assertThat(node.creation()).isEqualTo((SECONDS + 1 + i) % 3 + 1);
            nodes.release(node);
        }
    }

    @Test
    void creation_versionFive_differsFromRecoveredCreation() {
        for (long creation = 1; creation <= 3; creation++) {
            nodes = new SteppedTable();
            NodeRecord old = earlier("a", HERE);
            nodes.recover(
                    old.with(
                            new Registration(
                                    0,
                                    old.name(),
                                    VERSION_5,
                                    creation,
                                    Instant.EPOCH,
                                    old.registration().source())));

            assertThat(oldNode().creation()).isEqualTo(creation % 3 + 1);
        }
    }

    @Test
    void creation_ofANameForgottenLongAgo_neverRepeats() {
        for (int i = 0; i < 50; i++) {
            nodes.release(nodes.register("hot"));
        }
        for (int i = 0; i < 20_000; i++) {
            nodes.release(nodes.register("n" + i));
        }

        assertThat(nodes.table.unused()).hasSizeBetween(1_001, 5_000);
        assertThat(nodes.register("hot").creation()).isGreaterThan(SECONDS + 50);
    }

    @Test
    void client_whoseConnectionBroke_keepsIdAndAge_unlikeItsSuccessor() {
        Registration first = client(77);
        nodes.release(first);
        nodes.pass(Duration.ofSeconds(1));

        assertThat(client(77))
                .extracting(Registration::id, Registration::since)
                .containsExactly(first.id(), first.since());
        nodes.release(first);
        assertThat(client(78).since()).isAfter(first.since());
    }

    @Test
    void disconnect_ofFormerHolder_keepsCurrentRegistration() {
        RecordingOwner former = nodes.claim("a", 1, HERE);
        nodes.release(former.granted.getFirst());
        Registration current = nodes.register("a");

        nodes.step(new NodeEvent.Left(current.name(), former));

        assertThat(nodes.table.active()).containsExactly(current);
    }

    @Test
    void active_isNewestFirst() {
        Registration a = nodes.register("a");
        Registration b = nodes.register("b");
        nodes.release(a);
        assertThat(nodes.table.unused()).extracting(FreedName::name).containsExactly(a.name());

        Registration again = nodes.register("a");

        assertThat(nodes.table.active()).containsExactly(again, b);
        assertThat(nodes.table.unused()).isEmpty();
    }

    @Test
    void claim_overSourceQuota_isRefusedUntilANameIsReleased() {
        nodes = new SteppedTable(10, 2, 0);
        nodes.recover(earlier("a", "192.0.2.1"));
        Registration b = nodes.claim("b", 2, "192.0.2.1").granted.getFirst();

        assertThat(nodes.claim("c", 3, "192.0.2.1").refusals)
                .containsExactly(Refusal.OVER_SHARE.toString());
        nodes.release(b);
        assertThat(nodes.claim("c", 3, "192.0.2.1").granted).hasSize(1);
    }

    @Test
    void claims_ofOtherHosts_getAtMostHalfOfTheCapacity() {
        nodes = new SteppedTable(2, 2, 0);
        nodes.claim("a", 1, "192.0.2.1");

        assertThat(nodes.claim("b", 1, "192.0.2.2").refusals)
                .containsExactly(Refusal.OVER_SHARE.toString());
        assertThat(nodes.claim("b", 1, HERE).granted).hasSize(1);
        assertThat(nodes.claim("c", 1, HERE).refusals).containsExactly(Refusal.FULL.toString());
    }
}
