package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.pcollections.HashTreePMap;

/// The rules of one peer in the real replicated map, with a manual clock.
final class RuleStore {
    private static final PeerId SELF = MeshState.id(1);

    final MeshState mesh = new MeshState();
    final KnownRules known = new KnownRules();

    /// The rules in force after each single change, as another peer may see them.
    final List<RuleTable> history = new ArrayList<>();

    private final Writes writes = new Writes(new Random(1));
    private final Set<RuleId> holding = new HashSet<>();
    private Mappings mappings = Mappings.EMPTY;
    private RuleTable table = RuleTable.EMPTY;
    private long millis;
    private long ids;

    RuleId add(RuleRequest request) {
        RuleId id = new RuleId(++ids);
        holding.add(id);
        write(planner().add(request, id, Optional.of(SELF)).changes());
        return id;
    }

    RulePlanner.Plan fix(Sides sides) {
        RulePlanner.Plan plan = planner().fix(sides);
        write(plan.changes());
        return plan;
    }

    RulePlanner planner() {
        return new RulePlanner(known, table, mesh.table(1), "h1");
    }

    /// Ends a rule as the end of its session does.
    void release(RuleId id) {
        holding.remove(id);
        write(known.released(SELF, holding));
    }

    void sweep() {
        write(known.stale(now()));
    }

    void pass(long time) {
        millis += time;
        table = known.table(now());
    }

    long millis() {
        return millis;
    }

    Effect effect(String from, String to) {
        return table.effect(FullName.parse(from), FullName.parse(to), mesh.table(1));
    }

    KnownRules.Time now() {
        return new KnownRules.Time(millis * 1_000_000, millis);
    }

    void write(List<MappingChange> changes) {
        if (changes.isEmpty()) {
            return;
        }
        writes.submit(new Writes.Request(0, millis, changes));
        for (MappingWrite write : writes.durable(writes.stage(mappings).orElseThrow().id())) {
            Set<Key> changed = new HashSet<>();
            mappings = mappings.apply(List.of(write), changed::add);
            known.update(
                    new Snapshot(SELF, HashTreePMap.empty(), mappings.byKey()), changed, now());
            table = known.table(now());
            history.add(table);
        }
    }
}
