package io.epmesh.cli.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.core.session.SessionServer;
import io.epmesh.gossip.WriteOutcome;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ForgetCommandTest {
    private final FakeMesh mesh = new FakeMesh();
    @AutoClose private final SessionServer server = new SessionServer(mesh, List.of());

    @BeforeEach
    void killThreeHosts() {
        mesh.peers = new ArrayList<>(Samples.withDeadPeers(3));
    }

    @Test
    void severalPeers_areForgottenInOrder() {
        assertThat(forget("dead2", "dead1").exits(0).out())
                .isEqualTo("forgot dead2\nforgot dead1\n");
        assertThat(mesh.writes).containsExactly("forget dead2", "forget dead1");
    }

    @Test
    void refusal_doesNotStopTheOthers_butAnUnknownOutcomeDoes() {
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Refused("no"));
        assertThat(forget("a", "b").exits(1).err()).contains("a: refused: no", "b: refused: no");

        mesh.writes.clear();
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Unknown("slow"));
        assertThat(forget("a", "b", "--format=json").exits(ExitCode.NO_PEER).out())
                .contains("[{\"peer\":\"a\",\"result\":\"unknown\",\"reason\":\"slow\"}]");
        assertThat(mesh.writes).containsExactly("forget a");
    }

    @Test
    void orphaned_forgetsEachDeadPeerByItsId() {
        mesh.peers.add(Samples.SILENT);
        mesh.peers.add(Samples.QUARANTINED);

        assertThat(forget("--orphaned").exits(0).out()).startsWith("forgot dead1 (d0000001)\n");
        assertThat(mesh.writes).hasSize(4).endsWith("forget " + Samples.SILENT.id());
    }

    @Test
    void olderThan_sparesRecentPeers_andThoseOfUnknownAge() {
        mesh.peers.add(Samples.SILENT);

        Invocation result = forget("--orphaned", "--older-than", "150s").exits(0);
        assertThat(result.out()).isEqualTo("forgot dead3 (d0000003)\n");
        assertThat(result.err()).contains("skipped 1 orphaned peer ");
        assertThat(forget("--orphaned", "--older-than=1d").exits(0).out())
                .isEqualTo("no peer to forget\n");
        assertThat(mesh.writes).hasSize(1);
    }

    @Test
    void dryRun_listsThePeersAndTheRefusals_andWritesNothing() {
        assertThat(forget("--orphaned", "--dry-run").exits(0).out().lines()).hasSize(3);
        Invocation named = forget("--dry-run", "dead1", "nobody", "h1").exits(1);

        assertThat(named.out()).isEqualTo("would forget dead1\n");
        assertThat(named.err()).contains("'nobody' is not known", "'h1' is this one");
        assertThat(mesh.writes).isEmpty();
    }

    @Test
    void dryRun_printsThePeersOwnAnswer() {
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Refused("is running"));
        assertThat(forget("--dry-run", "dead1").exits(1).err()).contains("refused: is running");
        assertThat(mesh.writes).isEmpty();
    }

    @Test
    void orphaned_beforeTheJoin_waitsForIt() {
        AtomicInteger polls = new AtomicInteger();
        mesh.readiness =
                _ -> {
                    boolean joined = polls.incrementAndGet() > 2;
                    if (joined) {
                        mesh.peers = Samples.withDeadPeers(1);
                    }
                    return Samples.readiness(joined, false);
                };

        assertThat(forget("--orphaned").exits(0).out()).isEqualTo("forgot dead1 (d0000001)\n");
    }

    @Test
    void orphaned_peerThatNeverJoins_forgetsNothing() {
        mesh.readiness = _ -> Samples.readiness(false, false);
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        Terminal terminal =
                new Terminal(
                        out,
                        out,
                        Map.of("EPMESH_EPMD_PORT", "" + server.port()),
                        Timings.virtual(new AtomicLong()));

        assertThat(Epmesh.run(terminal, _ -> 1, "forget", "--orphaned")).isEqualTo(1);
        assertThat(said.toString(UTF_8)).contains("has not joined after 30 s");
        assertThat(mesh.writes).isEmpty();
    }

    @Test
    void orphaned_fewerThanHalfReached_warnsAndGoesAhead() {
        mesh.peers = Samples.withDeadPeers(100);
        assertThat(forget("--orphaned", "--dry-run").exits(0).err()).contains("only 1 of the 101");
        assertThat(forget("--orphaned", "--older-than=1s").exits(0).err()).contains("cut off");
        assertThat(mesh.writes).hasSize(100);

        mesh.peers = Samples.withDeadPeers(1);
        assertThat(forget("--orphaned", "--dry-run").exits(0).err()).isEmpty();
    }

    @Test
    void unclearSelection_isAUsageError() {
        assertThat(forget().exits(2).err()).contains("missing PEER");
        assertThat(forget("dead1", "--orphaned").exits(2).err()).contains("one of them");
        assertThat(forget("dead1", "--older-than", "1h").exits(2).err())
                .contains("needs --orphaned");
        assertThat(forget("--orphaned", "--older-than", "5").exits(2).err()).contains("the unit");
        assertThat(mesh.writes).isEmpty();
    }

    private Invocation forget(String... words) {
        return Invocation.at(
                server.port(),
                Stream.concat(Stream.of("forget"), Stream.of(words)).toArray(String[]::new));
    }
}
