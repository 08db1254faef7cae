package io.epmesh.core.seeds;

import io.epmesh.core.adoption.SavedNode;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeTable;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the simulation for one random seed. Nodes start, pause, exit and restart on a few ports of
/// a host and two containers, while their peer stalls, is killed or takes over from an epmd.
/// [NodeTableInvariants] checks the results.
final class SimulatedHost {
    private static final List<NodeName> NAMES = List.of(new NodeName("a"), new NodeName("b"));
    private static final List<String> ADDRESSES =
            List.of("127.0.0.1", "127.0.0.1", "192.0.2.1", "192.0.2.2");
    private static final int STEPS = 120;

    /// The retry interval and the registration timeout of OTP's `erl_epmd`.
    private static final long RETRY_MILLIS = 2_000;

    private static final long GIVE_UP_MILLIS = 10_000;

    private final VirtualTime time;
    private final Consumer<Object> trace;
    private final List<Life> lives = new ArrayList<>();
    private final NodeTableInvariants invariants = new NodeTableInvariants(lives);
    private final Map<NodeName, SimulatedPeer.Saved> disk = new LinkedHashMap<>();

    /// Whether registration requests queue up while the peer is down, as with systemd socket
    /// activation.
    private final boolean holdsPort;

    private @Nullable SimulatedPeer peer;

    private SimulatedHost(long seed, boolean prints) {
        time = new VirtualTime(seed);
        holdsPort = time.oneIn(2);
        trace = prints ? it -> System.out.println(time.now + " " + it) : _ -> {};
    }

    /// Runs the seeds from 1 to the argument for `bin/mutants`. Exits with 0 if a seed fails, which
    /// means that the mutant was caught.
    public static void main(String[] arguments) {
        Optional<String> failure = firstFailure(1, Long.parseLong(arguments[0]));
        System.out.println(failure.map(it -> "caught by " + it).orElse("survived"));
        System.exit(failure.isPresent() ? 0 : 1);
    }

    /// Runs a range of seeds, and describes the first failure. Prints a trace if the range has only
    /// one seed.
    static Optional<String> firstFailure(long first, long last) {
        for (long seed = first; seed <= last; seed++) {
            try {
                new SimulatedHost(seed, first == last).play();
            } catch (AssertionError | RuntimeException broken) {
                return Optional.of(
                        "seed %d: %s"
                                .formatted(
                                        seed,
                                        broken instanceof AssertionError
                                                ? broken.getMessage()
                                                : broken));
            }
        }
        return Optional.empty();
    }

    private void play() {
        startPeer();
        for (int i = 0; i < STEPS; i++) {
            act();
            time.pass(
                    1 + time.random.nextInt(time.oneIn(25) ? 90_000 : time.oneIn(2) ? 2_500 : 100));
        }
        lives.forEach(it -> it.isPaused = false);
        NodeTable table = startPeer().table;
        time.pass(600_000);
        NAMES.forEach(name -> invariants.atRest(table, name));
    }

    private void act() {
        List<Life> living = lives.stream().filter(Life::isAlive).toList();
        if (peer == null && time.oneIn(2)) {
            startPeer();
            return;
        }
        if (living.isEmpty() || time.oneIn(4)) {
            start(
                    time.pick(NAMES),
                    new InetSocketAddress(
                            InetAddress.ofLiteral(time.pick(ADDRESSES)),
                            1 + time.random.nextInt(2)));
            return;
        }
        Life life = time.pick(living);
        switch (time.random.nextInt(12)) {
            case 0 -> end(life);
            case 1, 2 -> {
                end(life);
                start(life.name, life.place);
            }
            case 3, 4, 5 -> {
                life.isPaused = !life.isPaused;
                trace.accept((life.isPaused ? "pause " : "resume ") + life);
            }
            case 6 -> life.hasAllowList |= time.oneIn(3);
            case 7 -> startPeer().stall(time.random.nextInt(time.oneIn(4) ? 15_000 : 1_500));
            case 8 ->
                    startPeer()
                            .post(
                                    time.oneIn(2)
                                            ? new NodeEvent.Missed(life.name)
                                            : new NodeEvent.Needed(life.name));
            default -> {
                if (time.oneIn(6)) {
                    takeOver();
                } else {
                    killPeer();
                }
            }
        }
    }

    private void start(NodeName name, InetSocketAddress place) {
        if (lives.stream().noneMatch(it -> it.isAlive() && it.place.equals(place))) {
            Life life = new Life(lives.size() + 1, name, place, time.oneIn(4));
            life.hasAllowList = time.oneIn(3);
            lives.add(life);
            trace.accept("start " + life);
            time.soon(() -> register(life));
        }
    }

    private void end(Life life) {
        trace.accept("end " + life);
        life.endedAt = time.now;
        hangUp(life);
    }

    private void register(Life life) {
        if (!life.isAlive()) {
            return;
        }
        if (life.isPaused || (peer == null && !holdsPort)) {
            lost(life);
            return;
        }
        Link link = new Link(life, time.now, () -> lost(life));
        life.link = link;
        if (peer != null) {
            peer.post(new NodeEvent.Claimed(link.claim()));
        }
        time.after(
                GIVE_UP_MILLIS,
                () -> {
                    if (!link.isGranted && !link.hasHungUp()) {
                        NodeTableInvariants.check(
                                peer == null || peer.stalledUntil > link.openedAt,
                                "a claim got no answer",
                                link);
                        lost(life);
                    }
                });
    }

    /// Handles a failed or lost registration. A node that has never registered exits, and any other
    /// node retries.
    private void lost(Life life) {
        hangUp(life);
        if (life.creation == 0) {
            end(life);
        } else {
            time.after(life.hasClient ? RETRY_MILLIS / 4 : RETRY_MILLIS, () -> register(life));
        }
    }

    private void hangUp(Life life) {
        Link link = life.link;
        SimulatedPeer to = peer;
        life.link = null;
        if (link != null && to != null) {
            time.soon(() -> to.post(new NodeEvent.Left(life.name, link)));
        }
    }

    private List<Link> links() {
        return lives.stream().flatMap(it -> Stream.ofNullable(it.link)).toList();
    }

    private SimulatedPeer startPeer() {
        if (peer == null) {
            trace.accept("start the peer");
            SimulatedPeer started = new SimulatedPeer(time, lives, disk, invariants, trace);
            links().forEach(it -> started.post(new NodeEvent.Claimed(it.claim())));
            peer = started;
        }
        return peer;
    }

    private void killPeer() {
        if (peer != null) {
            trace.accept("kill the peer");
            peer.kill();
            peer = null;
            links().forEach(Link::stopped);
        }
    }

    /// Simulates a takeover from epmd: the new peer knows only the names and sockets of the nodes
    /// outside containers.
    private void takeOver() {
        startPeer();
        List<Life> listed =
                lives.stream().filter(it -> it.isRegistered() && !it.isInOtherNamespace()).toList();
        disk.clear();
        killPeer();
        for (Life life : listed) {
            SavedNode node =
                    new SavedNode(
                            life.name,
                            PortInfo.ofErlangNode(life.place.getPort()),
                            0,
                            time.wall(),
                            life.place.getAddress(),
                            OptionalLong.of(life.number),
                            Optional.empty(),
                            false);
            disk.put(life.name, new SimulatedPeer.Saved(node, Optional.of(life)));
            invariants.imported(life, node.undecided(false));
        }
        startPeer();
    }
}
