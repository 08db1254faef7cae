package io.epmesh.addon.relay;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.addon.relay.rules.PairValue;
import io.epmesh.addon.relay.rules.Partition;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning.Kind;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.mesh.FakeNetwork;
import io.epmesh.core.mesh.IdentityRenewal;
import io.epmesh.core.mesh.Replication;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.events.Event;
import io.epmesh.names.table.NameTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests cuts in a mesh of one peer. The test supplies the names. Rules go through replication to a
/// fake relay that only records them.
class MeshRulesTest {
    private static final Treatment STALLED = new Treatment(Effect.stall(), Effect.stall());

    private final MeshState mesh = new MeshState();
    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(4369, "1", "", List.of("h1"), List.of("10.0.0.1")));
    private final FakeRelay relay = new FakeRelay();
    private final List<Event.Draft> events = new CopyOnWriteArrayList<>();

    /// The clock of the rules. Only [#pass] moves it.
    private final AtomicLong millis = new AtomicLong(System.currentTimeMillis());

    @TempDir private Path temp;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Replication replication;

    @SuppressWarnings("NullAway.Init") // set before each test
    private MeshRules rules;

    @BeforeEach
    void start() throws Exception {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(1, MeshState.verified("a@h1", 1));
        mesh.register(1, MeshState.verified("c@h1", 2));
        mesh.register(2, MeshState.verified("b@h2", 3));
        open();
    }

    @Test
    void commandThatThrows_releasesItsPermit() {
        Supplier<NameTable> broken =
                () -> {
                    throw new IllegalStateException("a bug");
                };
        try (MeshRules failing =
                new MeshRules(broken, _ -> new CompletableFuture<>(), _ -> {}, _ -> {})) {
            for (int i = 0; i < 300; i++) {
                assertThat(failing.end(RuleId.parse("0".repeat(16))).toCompletableFuture())
                        .isCompletedExceptionally();
            }
        }
    }

    @AfterEach
    void close() {
        rules.close();
        replication.close();
    }

    @Test
    void cut_governsTheRelay_andFixOpensIt() {
        assertThat(done(cut("a@h1", "b@h2"))).hasSize(1);
        awaitTreatment("a@h1", "b@h2", STALLED);
        awaitTreatment("b@h2", "a@h1", STALLED);
        assertThat(relay.between("c@h1", "b@h2")).isEqualTo(Treatment.OPEN);
        assertThat(done(fix("b@h2", "a@h1"))).isEmpty();
        awaitTreatment("a@h1", "b@h2", Treatment.OPEN);
        assertThat(outcome(rules.cables()).rules()).isEmpty();
    }

    @Test
    void rules_addedFixedOrExpired_emitEvents() {
        done(rules.cut(request("b@h2", "a@h1", Effect.stall(), true)));
        done(
                rules.cut(
                        request(
                                "c@h1",
                                "b@h2",
                                new Effect.Slow(Duration.ofMillis(5), Duration.ZERO),
                                false)));
        done(fix("b@h2", "a@h1"));
        awaitTreatment("a@h1", "b@h2", Treatment.OPEN);
        done(rules.cut(requestFor(Duration.ofMinutes(2))));
        pass(Duration.ofMinutes(2));
        await("the cut is over").until(() -> events.size() == 5);

        assertThat(events)
                .extracting(draft -> draft.kind() + " " + text(draft))
                .containsExactly(
                        "cut low=a@h1 high=b@h2 low-to-high=open high-to-low=stall for=ever by=h1",
                        "slowed low=b@h2 high=c@h1 low-to-high=slow-5-ms high-to-low=slow-5-ms"
                                + " for=ever by=h1",
                        "fixed low=a@h1 high=b@h2 by=h1",
                        "cut low=a@h1 high=b@h2 low-to-high=reset high-to-low=reset for=120s by=h1",
                        "cut-over low=a@h1 high=b@h2");
    }

    @Test
    void end_oneOfTwoRulesForAPair_leavesTheOtherAndSaysWhoFixed() {
        done(rules.cut(request("b@h2", "a@h1", Effect.stall(), true)));
        RuleId id = outcome(cut("a@h1", "b@h2")).report().rule().orElseThrow();

        assertThat(outcome(rules.end(id)).report().removed()).isOne();

        assertThat(relay.between("a@h1", "b@h2"))
                .isEqualTo(new Treatment(Effect.open(), Effect.stall()));
        assertThat(text(events.getLast())).isEqualTo("low=a@h1 high=b@h2 by=h1");
        assertThat(outcome(rules.end(id)).report().removed()).isZero();
    }

    @Test
    void cut_whileAFixIsBeingWritten_holds() {
        CompletionStage<RuleResult> fix = fix("a@h1", "b@h2");
        done(cut("a@h1", "b@h2"));
        done(fix);

        assertThat(relay.between("a@h1", "b@h2")).isEqualTo(STALLED);
    }

    @Test
    void partition_ofNodesThatAPartitionOfHostsSeparates_isRefused() {
        done(partition(List.of(List.of("h1"), List.of("h2"))));

        assertThat(outcome(partition(List.of(List.of("a@h1", "b@h2")))).outcome().toString())
                .contains("Refused", "*@h1 | *@h2");
        done(partition(List.of(List.of("a@h1"), List.of("b@h2"))));
        done(partition(List.of(List.of("h1", "h2"))));
    }

    private CompletionStage<RuleResult> partition(List<List<String>> groups) {
        return rules.cut(
                new RuleRequest(Partition.parse(groups), Effect.stall(), false, Optional.empty()));
    }

    private static String text(Event.Draft draft) {
        assertThat(draft.fields().getLast().key()).isEqualTo("rule");
        return draft.fields().stream()
                .limit(draft.fields().size() - 1)
                .map(field -> field.key() + "=" + field.value())
                .collect(Collectors.joining(" "));
    }

    private static RuleRequest requestFor(Duration lasts) {
        return new RuleRequest(sides("a@h1", "b@h2"), Effect.reset(), false, Optional.of(lasts));
    }

    @Test
    void cut_oneWay_stallsWhatTheLeftSends_whoeverOpenedTheCable() {
        done(rules.cut(request("b@h2", "a@h1", Effect.stall(), true)));
        awaitTreatment("a@h1", "b@h2", new Treatment(Effect.open(), Effect.stall()));
        assertThat(relay.between("b@h2", "a@h1"))
                .isEqualTo(new Treatment(Effect.stall(), Effect.open()));
    }

    @Test
    void cut_resetOrSlow_reachesTheRelay() {
        Duration latency = Duration.ofMillis(50);
        done(rules.cut(request("a@h1", "b@h2", Effect.reset(), false)));
        awaitTreatment("a@h1", "b@h2", Treatment.RESET);
        done(fix("a@h1", "b@h2"));
        done(rules.cut(request("a@h1", "b@h2", new Effect.Slow(latency, Duration.ZERO), true)));
        awaitTreatment(
                "a@h1",
                "b@h2",
                new Treatment(new Effect.Slow(latency, Duration.ZERO), Effect.open()));
        assertThat(relay.between("no name", "b@h2")).isEqualTo(Treatment.OPEN);
    }

    @Test
    void cut_survivesARestart_beforeTheRelayIsAttached() throws Exception {
        done(cut("a@h1", "b@h2"));
        close();
        relay.policy = (_, _, _) -> Treatment.OPEN;
        open();
        assertThat(relay.between("a@h1", "b@h2")).isEqualTo(STALLED);
    }

    @Test
    void published_underANewIdentityWithoutCuts_forgetsThem() {
        done(cut("a@h1", "b@h2"));
        assertThat(relay.between("a@h1", "b@h2")).isEqualTo(STALLED);
        rules.published(new MeshState().snapshot(9), new Changes(Map.of(), Set.of(), Set.of()));
        assertThat(relay.between("a@h1", "b@h2")).isEqualTo(Treatment.OPEN);
    }

    @Test
    void cut_expired_reopensTheCable() {
        done(
                rules.cut(
                        new RuleRequest(
                                sides("a@h1", "b@h2"),
                                Effect.stall(),
                                false,
                                Optional.of(Duration.ofHours(1)))));
        assertThat(relay.between("a@h1", "b@h2")).isEqualTo(STALLED);
        pass(Duration.ofHours(1));
        awaitTreatment("a@h1", "b@h2", Treatment.OPEN);
    }

    @Test
    void cut_againstAll_namesEachNodeToWhichAMemberHasNoCable() {
        mesh.unregister(1, "c");
        mesh.register(2, MeshState.verified("d@h2", 6));
        mesh.mapMember("member@h3", "10.0.0.3", 4);
        mesh.map("other@h4", "10.0.0.4", 5);
        relay.mesh =
                CompletableFuture.completedFuture(
                        new MeshCables(
                                List.of(
                                        cable("b@h2", "a@h1"),
                                        cable("d@h2", "a@h1"),
                                        cable("d@h2", "member@h3")),
                                List.of()));

        assertThat(done(cut("h2", "*")))
                .containsExactly(new RuleWarning(Kind.NO_CABLE, "member@h3", "b@h2"));
    }

    @Test
    void cut_mayHaveNoEffect_returnsWarnings() {
        relay.mesh =
                CompletableFuture.completedFuture(
                        new MeshCables(
                                List.of(
                                        cable("b@h2", "a@h1"),
                                        cable("unknown@h1", "b@h2"),
                                        cable("?@h1", "x@h3")),
                                List.of("h3 (id)")));
        assertThat(done(cut("a@h1,c@h1", "b@h2")))
                .containsExactlyInAnyOrder(
                        new RuleWarning(Kind.NO_CABLE, "c@h1", "b@h2"),
                        new RuleWarning(Kind.UNATTRIBUTED, "unknown@h1", "b@h2"),
                        new RuleWarning(Kind.SILENT, "h3 (id)", ""));
        assertThat(done(cut("h1", "h2")))
                .as("c@h1 has no relay of its own, and the cable of a@h1 must not hide that")
                .containsExactly(
                        new RuleWarning(Kind.NO_CABLE, "c@h1", "b@h2"),
                        new RuleWarning(Kind.SILENT, "h3 (id)", ""));
        assertThat(outcome(rules.cables()).cables())
                .extracting(it -> it.peer() + " " + it.cable().source())
                .containsExactly("h1 b@h2", "h1 unknown@h1", "h1 ?@h1");
    }

    @Test
    void commands_invalid_areRefusedAndChangeNothing() {
        String unknown =
                "node x@h2 is not known (expected: a node that 'epmesh names' lists, or a pattern)";
        assertThat(outcome(cut("a@h1", "b@h2,x@h2"))).isEqualTo(RuleResult.refused(unknown));
        assertThat(outcome(cut("a@h1", "b")))
                .isEqualTo(
                        RuleResult.refused(
                                "host b is not known (expected: a host that 'epmesh peers' lists, a node as NAME@HOST, or a pattern)"));
        assertThat(outcome(fix("a@h1", "x@h2"))).isEqualTo(RuleResult.refused(unknown));
        assertThat(done(cut("a@h1", "x@h2*"))).as("to come").hasSize(1);
        done(cut("h1", "h2"));
        assertThat(outcome(fix("a@h1", "h2")).outcome().toString().replaceAll("[0-9a-f]{16}", "ID"))
                .contains(
                        "Refused",
                        "'a@h1 | *@h2' is only part of these rules: ID *@h1 | *@h2: stall; ID a@h1 | x@h2*: stall");
        assertThat(outcome(rules.cables()).rules()).hasSize(2);
        done(rules.fix(Optional.empty()));
        assertThat(outcome(rules.cables()).rules()).isEmpty();
        relay.on = false;
        assertThat(outcome(cut("a@h1", "b@h2")).toString())
                .contains("Refused", "relay: off", "'--relay all'");
        assertThat(done(fix("a@h1", "b@h2"))).as("in doubt open").isEmpty();
    }

    @Test
    void cuts_beyondTheLimitOfTheMesh_areRefusedWhole() {
        String many =
                String.join(",", IntStream.range(0, 999).mapToObj(i -> "n" + i + "@h1*").toList());
        for (int i = 0; i < 10; i++) {
            done(cut(many.replace("n", "m" + i), "h2"));
        }
        assertThat(outcome(cut(many, "h2")))
                .isEqualTo(
                        RuleResult.refused(
                                "cuts: 999 new, 9990 already in the mesh (expected: at most 10000"
                                        + " in total)"));
        assertThat(outcome(rules.cables()).rules().size()).isEqualTo(9_990);
        done(rules.fix(Optional.empty()));
        assertThat(outcome(rules.cables()).rules().size()).isZero();
    }

    /// During a partition, each side can accept cuts up to the limit, so the merged state can
    /// exceed it.
    @Test
    void fix_moreCutsThanOneWriteHolds_opensAll() {
        List<MappingChange> many =
                IntStream.rangeClosed(0, Limits.CHANGES + 1).mapToObj(i -> stored(i)).toList();
        outcome(replication.running().write(many.subList(0, 2)));
        outcome(replication.running().write(many.subList(2, many.size())));
        await("all are known").until(() -> rules.entries().size() == many.size());

        done(fix("a@h1", "n0@h2"));
        done(rules.fix(Optional.empty()));
        assertThat(rules.entries().size()).isZero();
    }

    @Test
    void cut_replicationClosed_isRefused() {
        replication.close();
        assertThat(outcome(cut("a@h1", "b@h2")))
                .isEqualTo(RuleResult.refused("this peer has stopped"));
    }

    @Test
    void commands_tooManyInProgress_areRefused() {
        CompletableFuture<MeshCables> slow = new CompletableFuture<>();
        CompletionStage<MeshCables> quick = relay.mesh;
        relay.mesh = slow;
        List<CompletionStage<RuleResult>> inProgress =
                Stream.generate(() -> cut("a@h1", "b@h2")).limit(256).toList();
        String reason = "256 cuts and fixes are already in progress. Try again later";
        assertThat(outcome(cut("a@h1", "b@h2"))).isEqualTo(RuleResult.refused(reason));
        assertThat(outcome(rules.fix(Optional.empty()))).isEqualTo(RuleResult.refused(reason));

        slow.complete(outcome(quick));
        inProgress.forEach(MeshRulesTest::done);
        relay.mesh = quick;
        assertThat(done(fix("a@h1", "b@h2"))).isEmpty();
    }

    @Test
    void commands_afterClose_areRefused() {
        CompletableFuture<MeshCables> slow = new CompletableFuture<>();
        CompletionStage<MeshCables> quick = relay.mesh;
        relay.mesh = slow;
        CompletionStage<RuleResult> inProgress = cut("a@h1", "b@h2");
        rules.close();
        slow.complete(outcome(quick));
        RuleResult stopped = RuleResult.refused("this peer has stopped");
        assertThat(outcome(inProgress)).isEqualTo(stopped);
        assertThat(outcome(rules.fix(Optional.empty()))).isEqualTo(stopped);
    }

    @Test
    void close_commandsInProgress_letsThemFinish() {
        relay.governs = new CountDownLatch(1);
        int governed = relay.governed.get();
        CompletionStage<RuleResult> first = cut("a@h1", "b@h2");
        await("the thread is busy").until(() -> relay.governed.get() > governed);
        CompletionStage<RuleResult> second = fix("a@h1", "b@h2");
        rules.close();
        relay.governs.countDown();
        assertThat(done(first)).hasSize(1);
        assertThat(done(second)).isEmpty();
    }

    @Test
    void published_whileTheThreadIsBusy_isAppliedInOneBatch() {
        done(cut("a@h1", "b@h2"));
        int governed = relay.governed.get();
        relay.governs = new CountDownLatch(1);
        CompletionStage<RuleResult> first = fix("a@h1", "b@h2");
        await("the thread is busy").until(() -> relay.governed.get() > governed);
        List<CompletionStage<WriteOutcome>> writes =
                IntStream.range(0, 100)
                        .mapToObj(i -> replication.running().write(List.of(stored(i))))
                        .toList();
        writes.forEach(MeshRulesTest::outcome);
        CompletionStage<Treatment> applied =
                relay.policy.changesApplied().thenApply(_ -> relay.between("a@h1", "n99@h2"));
        relay.governs.countDown();
        assertThat(outcome(applied)).isEqualTo(STALLED);
        done(first);
        for (int i = 0; i < 100; i++) {
            awaitTreatment("a@h1", "n" + i + "@h2", STALLED);
        }
        assertThat(relay.governed.get()).isLessThanOrEqualTo(governed + 3);
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void attach_relayThrows_reportsTheBugAndReturns() throws Exception {
        relay.broken = true;
        CompletableFuture<Throwable> told = new CompletableFuture<>();
        try (MeshRules fresh =
                new MeshRules(
                        () -> mesh.table(1),
                        _ -> new CompletableFuture<>(),
                        events::addAll,
                        told::complete)) {
            fresh.attach(relay);
            assertThat(told.get()).hasMessage("a bug");
        }
    }

    private KnownRules.Time time() {
        long now = millis.get();
        return new KnownRules.Time(TimeUnit.MILLISECONDS.toNanos(now), now);
    }

    private void pass(Duration time) {
        millis.addAndGet(time.toMillis());
    }

    private static MappingChange stored(int number) {
        return MappingChange.put(
                sides("a@h1", "n" + number + "@h2").pairs().getFirst().key(),
                new PairValue(Effect.stall(), Effect.stall(), Optional.empty(), "h1").encode());
    }

    private void open() throws Exception {
        replication =
                new Replication(
                        temp,
                        "epmesh",
                        nodes,
                        _ -> new FakeNetwork(),
                        MeshRulesTest::failOnBug,
                        IdentityRenewal.Threads.create(MeshRulesTest::failOnBug, _ -> HANG));
        rules =
                new MeshRules(
                        () -> mesh.table(1),
                        changes -> replication.running().write(changes),
                        events::addAll,
                        this::time,
                        MeshRulesTest::failOnBug);
        replication.onPublished(rules::published);
        replication.start();
        rules.attach(relay);
    }

    private CompletionStage<RuleResult> cut(String left, String right) {
        return rules.cut(request(left, right, Effect.stall(), false));
    }

    private CompletionStage<RuleResult> fix(String left, String right) {
        return rules.fix(Optional.of(sides(left, right)));
    }

    private static RuleRequest request(String left, String right, Effect effect, boolean oneWay) {
        return new RuleRequest(sides(left, right), effect, oneWay, Optional.empty());
    }

    private static Sides sides(String left, String right) {
        return Sides.parse(List.of(left.split(",")), List.of(right.split(",")));
    }

    private void awaitTreatment(String source, String target, Treatment treatment) {
        await(source + " to " + target + ": " + treatment)
                .until(() -> relay.between(source, target).equals(treatment));
    }

    private static List<RuleWarning> done(CompletionStage<RuleResult> result) {
        RuleResult outcome = outcome(result);
        assertThat(outcome.outcome()).isInstanceOf(WriteOutcome.Done.class);
        return outcome.warnings();
    }

    private static <T> T outcome(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(HANG.toSeconds(), TimeUnit.SECONDS).join();
    }

    private static CableEntry cable(String source, String target) {
        return new CableEntry(
                "h1",
                new CableView(
                        source,
                        target,
                        CableView.State.JOINED,
                        Treatment.OPEN,
                        Duration.ofSeconds(1),
                        2,
                        3,
                        false,
                        NotResumableReason.UNKNOWN));
    }

    private static void failOnBug(Throwable bug) {
        throw new AssertionError(bug);
    }
}
