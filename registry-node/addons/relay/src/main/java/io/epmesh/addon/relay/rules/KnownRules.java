package io.epmesh.addon.relay.rules;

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

/// The replicated fault rules that a peer knows, and when it first saw each value. A *rule* cuts or
/// slows the connections between pairs of node patterns. A *fix* is a tombstone that restores a
/// pair. A *dot* is the unique id of a write. Confined to one thread.
///
/// - Each rule stores its own value under the key of each of its pairs, so rules accumulate.
/// - Removal wins: a fix cancels all concurrent values under the same key.
/// - A rule's age is the longer of the time since this peer first saw it and its wall-clock age. If
///   the clocks disagree, the rule therefore expires early rather than late.
/// - A value is *stale*, and may be deleted, once this peer has known it for the rule's whole
///   duration, or for a day if it is a fix. A cancelled rule may therefore come back after a
///   network partition that lasts longer than a day.
public final class KnownRules {
    /// The maximum number of stored values, over all rules and fixes in the mesh. Beyond it, this
    /// peer rejects new rules.
    public static final int LIMIT = 10_000;

    private static final Duration FIX_RETENTION = Duration.ofDays(1);

    /// The safety margin for wrong wall clocks. By the wall clock, a value becomes stale only this
    /// long after it has expired, and only if this peer has known it for [#MIN_KNOWN].
    private static final Duration WALL_GRACE = Duration.ofDays(1);

    private static final Duration MIN_KNOWN = Duration.ofHours(1);

    private final Map<Key, Mapping> byKey = new TreeMap<>();

    /// When this peer first saw each write, in monotonic nanoseconds. Invariant: the keys are
    /// exactly the dots in `byKey`.
    private final Map<Dot, Long> knownSince = new HashMap<>();

    /// The records of who removed which rules, as read by the latest call of [#update].
    private List<LastFix> lastFixes = List.of();

    /// An instant on both the monotonic and the wall clock.
    ///
    /// @param nanos of a monotonic clock
    /// @param wallMillis since 1970
    public record Time(long nanos, long wallMillis) {}

    public KnownRules() {}

    /// {@return whether [#update] reads a key}
    public static boolean reads(Key key) {
        return key.kind() == NodePair.KIND || key.equals(LastFix.KEY);
    }

    /// Updates the known rules from a snapshot.
    ///
    /// @param keys the keys that may have changed; keys unrelated to rules are ignored
    public void update(Snapshot snapshot, Collection<Key> keys, Time now) {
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

    /// Adds the active values of one pair to `rules`. For a rule that isolates a group from all
    /// other nodes, even a cancelled value still adds its pattern to the group. Otherwise, fixing
    /// one member would turn it into an outsider, and cut it off from the rest of the group.
    private void collect(NodePair pair, Mapping mapping, Time now, Map<RuleId, Rule> rules) {
        boolean isCancelled = !isReadable(mapping) || !fixes(mapping).isEmpty();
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
            if (!isCancelled && remaining.map(Duration::isPositive).orElse(true)) {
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
                                        rule.id()));
            }
        }
    }

    /// Derives a rule id for a stored value of an earlier release, which has none. All values of
    /// one command get the same id, because they share the timestamp and the writer's random id.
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

    /// Returns the changes that remove this peer's session-bound rules whose client sessions have
    /// closed.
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

    /// Finds the host on which a user removed `ended`, an entry that has just stopped applying.
    /// Returns empty if the entry expired, or if no host is recorded.
    public Optional<String> fixedBy(Dot dot, RuleEntry ended) {
        if (dots(ended.pair().key()).contains(dot)
                && candidates(byKey, ended.pair().key()).noneMatch(KnownRules::isFix)) {
            return Optional.empty(); // still stored and not cancelled, so it has expired
        }
        return Stream.concat(
                        lastFixes.stream()
                                .filter(it -> it.rules().contains(ended.rule()))
                                .map(LastFix::writer),
                        candidates(byKey, ended.pair().key())
                                .flatMap(it -> PairValue.decode(it.value()).stream())
                                .filter(PairValue::isFix)
                                .map(PairValue::writer))
                .findFirst();
    }

    /// {@return the changes that remove stale values} A stale fix is removed together with the
    /// values that it cancels.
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

    /// Whether all values under a key can be decoded. A value that cannot comes from a later
    /// release and may be a fix, so callers neither apply nor purge the key's values.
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
