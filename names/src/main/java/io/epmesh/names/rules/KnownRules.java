package io.epmesh.names.rules;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Mapping.Candidate;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All rules and fixes that a peer knows, and since when. Owned by one thread.
///
/// ```
/// rules         each has its own value under the key of each of its pairs, so they add up
/// remove-wins   a fix under a key voids the values next to it: their writers did not know of it
/// age           of a rule: since it became known here, or since it was given by the wall clock,
///               whichever is longer. In doubt a cable is open.
/// stale         rules can be removed: a cut that was known here for its whole duration, and a fix
///               after a day. A cut from a partition that lasted longer may then come back.
/// ```
public final class KnownRules {
    /// The most pairs of all rules and fixes in the mesh. Further rules of this host are refused.
    public static final int LIMIT = 10_000;

    private static final Duration FIX_RETENTION = Duration.ofDays(1);

    /// A wall clock may be wrong. It makes a rule stale only this long after its end, and only if
    /// the rule was known here for [#MIN_KNOWN].
    private static final Duration WALL_GRACE = Duration.ofDays(1);

    private static final Duration MIN_KNOWN = Duration.ofHours(1);

    private final Map<Key, Mapping> byKey = new TreeMap<>();

    /// Invariant: has exactly the dots of `byKey`.
    private final Map<Dot, Long> knownSince = new HashMap<>();

    /// Those that the last [#take] brought.
    private List<LastFix> lastFixes = List.of();

    /// An instant on both the monotonic and the wall clock.
    ///
    /// @param nanos of a monotonic clock
    /// @param wallMillis since 1970
    public record Time(long nanos, long wallMillis) {}

    public KnownRules() {}

    /// {@return whether [#take] reads a key}
    public static boolean reads(Key key) {
        return key.kind() == NodePair.KIND || key.equals(LastFix.KEY);
    }

    /// Reads the current values of some keys.
    ///
    /// @param keys that may have changed, of any kind
    public void take(Snapshot snapshot, Collection<Key> keys, Time now) {
        lastFixes = List.of();
        for (Key key : keys) {
            if (key.equals(LastFix.KEY)) {
                lastFixes =
                        candidates(snapshot.mappings(), key)
                                .flatMap(it -> LastFix.decode(it.value()).stream())
                                .toList();
            } else if (key.kind() == NodePair.KIND) {
                Mapping before = byKey.remove(key);
                Mapping after = snapshot.mappings().get(key);
                if (after != null) {
                    byKey.put(key, after);
                    after.candidates().forEach(c -> knownSince.putIfAbsent(c.dot(), now.nanos()));
                }
                if (before != null) {
                    before.candidates().stream()
                            .filter(c -> after == null || !after.candidates().contains(c))
                            .forEach(c -> knownSince.remove(c.dot()));
                }
            }
        }
    }

    private static Stream<Candidate> candidates(Map<Key, Mapping> mappings, Key key) {
        return Optional.ofNullable(mappings.get(key)).stream()
                .flatMap(it -> it.candidates().stream());
    }

    /// {@return the number of stored values, including fixes}
    public int size() {
        return knownSince.size();
    }

    /// {@return the writes under a key, including fixes and rules that have ended}
    public Set<Dot> dots(Key key) {
        return candidates(byKey, key).map(Candidate::dot).collect(Collectors.toSet());
    }

    /// {@return the rules in force}
    public RuleTable table(Time now) {
        Map<RuleId, Rule> rules = new LinkedHashMap<>();
        for (Mapping mapping : byKey.values()) {
            NodePair.of(mapping.key()).ifPresent(pair -> collect(pair, mapping, now, rules));
        }
        return new RuleTable(rules.values().stream().filter(it -> !it.parts().isEmpty()).toList());
    }

    /// A void value still belongs to its isolated side. Otherwise a fix would cut its nodes off
    /// from the rest of that side.
    private void collect(NodePair pair, Mapping mapping, Time now, Map<RuleId, Rule> rules) {
        boolean isVoid = !isReadable(mapping) || !fixes(mapping).isEmpty();
        for (Candidate candidate : mapping.candidates()) {
            PairValue value = PairValue.decode(candidate.value()).orElse(null);
            if (value == null || value.isFix()) {
                continue;
            }
            PairValue.Origin origin = value.origin().orElseGet(() -> derivedOrigin(candidate));
            Rule rule =
                    rules.computeIfAbsent(
                            origin.id(),
                            id ->
                                    new Rule(
                                            id,
                                            origin.form(),
                                            new LinkedHashMap<>(),
                                            new HashSet<>()));
            pair.isolated().ifPresent(rule.isolated()::add);
            Optional<Duration> remaining = value.lasts().map(it -> it.minus(age(candidate, now)));
            if (!isVoid && remaining.map(Duration::isPositive).orElse(true)) {
                rule.parts()
                        .put(
                                candidate.dot(),
                                new RuleEntry(
                                        pair,
                                        value.lowToHigh(),
                                        value.highToLow(),
                                        remaining,
                                        value.writer(),
                                        Instant.ofEpochMilli(candidate.wallMillis()),
                                        Optional.of(rule.id())));
            }
        }
    }

    /// The earliest peers store no id. The values of one of their commands share the time, and the
    /// writer's random id.
    private static PairValue.Origin derivedOrigin(Candidate candidate) {
        RuleId id = new RuleId(candidate.dot().writer().low() ^ candidate.wallMillis());
        return new PairValue.Origin(id, Optional.empty(), Links.Form.SIDES);
    }

    /// {@return the time until the next rule ends or becomes stale}
    public Optional<Duration> nextEnd(Time now) {
        return byKey.values().stream()
                .flatMap(it -> it.candidates().stream())
                .flatMap(it -> ends(it, now))
                .filter(Duration::isPositive)
                .min(Comparator.naturalOrder());
    }

    private Stream<Duration> ends(Candidate candidate, Time now) {
        return PairValue.decode(candidate.value()).flatMap(PairValue::lasts).stream()
                .flatMap(it ->
                        Stream.of(it.minus(age(candidate, now)), it.minus(known(candidate, now))));
    }

    private static Optional<PairValue.Origin> origin(Candidate candidate) {
        return PairValue.decode(candidate.value()).flatMap(PairValue::origin);
    }

    /// {@return the changes that remove a peer's held rules whose sessions have ended}
    ///
    /// @param holding the ids of the rules whose sessions are still open
    public List<MappingChange> released(PeerId self, Set<RuleId> holding) {
        List<MappingChange> released = new ArrayList<>();
        for (Mapping mapping : byKey.values()) {
            Set<Dot> ended =
                    mapping.candidates().stream()
                            .filter(it ->
                                    origin(it)
                                            .filter(by ->
                                                    by.holder().equals(Optional.of(self))
                                                            && !holding.contains(by.id()))
                                            .isPresent())
                            .map(Candidate::dot)
                            .collect(Collectors.toSet());
            if (!ended.isEmpty()) {
                released.add(MappingChange.end(mapping.key(), ended));
            }
        }
        return released;
    }

    /// {@return the host that fixed a pair of a rule which has just ended; empty if none did}
    public Optional<String> fixedBy(Dot dot, RuleEntry ended) {
        if (dots(ended.pair().key()).contains(dot)
                && candidates(byKey, ended.pair().key()).noneMatch(KnownRules::isFix)) {
            return Optional.empty(); // still stored, so its time is over
        }
        return Stream.concat(
                        lastFixes.stream()
                                .filter(it -> ended.rule().filter(it.rules()::contains).isPresent())
                                .map(LastFix::writer),
                        candidates(byKey, ended.pair().key())
                                .flatMap(it -> PairValue.decode(it.value()).stream())
                                .filter(PairValue::isFix)
                                .map(PairValue::writer))
                .findFirst();
    }

    /// {@return the changes that remove stale values} A fix takes along the values that it voids.
    public List<MappingChange> stale(Time now) {
        List<MappingChange> stale = new ArrayList<>();
        for (Mapping mapping : byKey.values()) {
            List<Candidate> fixes = fixes(mapping);
            boolean areFixesStale = fixes.stream().allMatch(it -> isStale(it, now));
            Set<Dot> dots =
                    mapping.candidates().stream()
                            .filter(it -> fixes.isEmpty() ? isStale(it, now) : areFixesStale)
                            .map(Candidate::dot)
                            .collect(Collectors.toSet());
            if (!dots.isEmpty() && isReadable(mapping)) {
                stale.add(MappingChange.end(mapping.key(), dots));
            }
        }
        return stale;
    }

    /// A value that cannot be read comes from a later version, and may be a fix.
    private static boolean isReadable(Mapping mapping) {
        return mapping.candidates().stream()
                .allMatch(it -> PairValue.decode(it.value()).isPresent());
    }

    private static List<Candidate> fixes(Mapping mapping) {
        return mapping.candidates().stream().filter(KnownRules::isFix).toList();
    }

    private static boolean isFix(Candidate candidate) {
        return PairValue.decode(candidate.value()).filter(PairValue::isFix).isPresent();
    }

    private Duration age(Candidate candidate, Time now) {
        Duration known = known(candidate, now);
        Duration wallAge = wallAge(candidate, now);
        return known.compareTo(wallAge) >= 0 ? known : wallAge;
    }

    private boolean isStale(Candidate candidate, Time now) {
        Optional<Duration> kept =
                PairValue.decode(candidate.value())
                        .flatMap(value ->
                                value.isFix() ? Optional.of(FIX_RETENTION) : value.lasts());
        return kept.isPresent()
                && (known(candidate, now).compareTo(kept.get()) >= 0
                        || (known(candidate, now).compareTo(MIN_KNOWN) >= 0
                                && wallAge(candidate, now).compareTo(kept.get().plus(WALL_GRACE))
                                        >= 0));
    }

    private Duration known(Candidate candidate, Time now) {
        Long since = knownSince.get(candidate.dot());
        if (since == null) {
            throw new IllegalStateException("never seen: " + candidate);
        }
        return Duration.ofNanos(now.nanos() - since);
    }

    private static Duration wallAge(Candidate candidate, Time now) {
        return Duration.ofMillis(now.wallMillis() - candidate.wallMillis());
    }
}
