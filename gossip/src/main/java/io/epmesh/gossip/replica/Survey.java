package io.epmesh.gossip.replica;

import io.epmesh.gossip.Digest;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.mappings.MappingReplica;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.membership.Neighbours;
import io.epmesh.gossip.survey.Difference;
import io.epmesh.gossip.survey.Reach;
import io.epmesh.gossip.survey.Standing;
import io.epmesh.gossip.survey.Vitals;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Asks peers for their state, and answers such questions. Owned by the gossip thread.
///
/// ```
/// A → B    Summary     its digests, a question: the time by A's monotonic clock, to be returned
/// B → A    Summary     its digests, the question, its vitals
/// B → A    …Pull       where the digests differ: all that B holds, in lines
/// ```
///
/// The pulls are those of [AntiEntropy], which are sent anyway. They show what each peer lacks.
public final class Survey {
    /// How long an answer may take to count: a round trip of a second, after the wait for a poll.
    public static final long PATIENCE_NANOS = 1_500_000_000L;

    /// Members that have not answered by then are asked through others.
    private static final long POLL_NANOS = 300_000_000L;

    private final PeerId self;
    private final Owners owners;
    private final Neighbours neighbours;
    private final Polls polls;
    private final MappingReplica mappings;
    private final AntiEntropy antiEntropy;
    private final Outbox outbox;
    private final Supplier<Vitals> vitals;
    private final Map<PeerId, Answer> answers = new HashMap<>();

    /// Earlier versions answer without the question. Nothing more is expected of these peers.
    private final Set<PeerId> terse = new HashSet<>();

    /// The newest question; empty if no survey is running.
    private Optional<Question> asked = Optional.empty();

    /// Whom it went to.
    private Set<PeerId> askedOf = Set.of();

    private boolean polled;

    Survey(
            Owners owners,
            Membership membership,
            MappingReplica mappings,
            AntiEntropy antiEntropy,
            Outbox outbox,
            Supplier<Vitals> vitals) {
        this.self = owners.self();
        this.owners = owners;
        this.neighbours = membership.neighbours();
        this.polls = new Polls(self, membership.broadcast(), outbox);
        this.mappings = mappings;
        this.antiEntropy = antiEntropy;
        this.outbox = outbox;
        this.vitals = vitals;
    }

    /// This peer's state when it asked.
    private record Question(long at, Digest digest, Vitals vitals) {
        /// This peer's wall clock at another time. It is calculated, since reading the vitals for
        /// each answer would measure the memory as well.
        Duration wallAt(long nanos) {
            return Duration.ofMillis(vitals.wallMillis()).plusNanos(nanos - at);
        }
    }

    /// What one peer has answered so far.
    private static final class Answer {
        Optional<Digest> digest = Optional.empty();
        Optional<Standing.Told> told = Optional.empty();
        Optional<List<Difference>> ofOwners = Optional.empty();
        Optional<List<Difference>> ofMappings = Optional.empty();

        Optional<Standing> standing() {
            return digest.map(known ->
                    new Standing(
                            known,
                            told,
                            Stream.of(ofOwners, ofMappings)
                                    .flatMap(Optional::stream)
                                    .flatMap(List::stream)
                                    .toList()));
        }

        /// Whether it has reported its differences, if there are any.
        boolean isWhole(Digest asked) {
            return digest.filter(it ->
                            (it.owners() == asked.owners() || ofOwners.isPresent())
                                    && (it.mappings() == asked.mappings()
                                            || ofMappings.isPresent()))
                    .isPresent();
        }
    }

    /// Starts a new survey.
    public void ask(Reach reach, long now) {
        Set<PeerId> known = new HashSet<>();
        owners.all().forEach(owner -> known.add(owner.id()));
        terse.retainAll(known);
        answers.clear();
        Question question = new Question(now, antiEntropy.digest(), vitals.get());
        asked = Optional.of(question);
        Summary summary = new Summary(true, question.digest(), Optional.of(now), Optional.empty());
        askedOf =
                switch (reach) {
                    case NEIGHBOURS -> Set.copyOf(neighbours.all());
                    case MESH ->
                            owners.all().stream()
                                    .filter(Owner::isLiving)
                                    .map(Owner::id)
                                    .collect(Collectors.toUnmodifiableSet());
                };
        askedOf.stream()
                .filter(peer -> !neighbours.unreachable().contains(peer))
                .forEach(peer -> outbox.send(peer, summary));
        polled = reach == Reach.NEIGHBOURS;
    }

    void tick(long now) {
        if (nextTickIn(now) <= 0) {
            polled = true;
            List<PeerId> silent =
                    askedAndLiving().filter(peer -> !answers.containsKey(peer)).sorted().toList();
            if (!silent.isEmpty()) {
                polls.ask(now, silent);
            }
        }
    }

    long nextTickIn(long now) {
        return asked.isEmpty() || polled ? Long.MAX_VALUE : asked.get().at() + POLL_NANOS - now;
    }

    /// Ends the survey, complete or not.
    void end() {
        answers.forEach((peer, answer) -> {
            if (answer.digest.isPresent() && answer.told.isEmpty()) {
                terse.add(peer);
            }
        });
        asked = Optional.empty();
        answers.clear();
    }

    void heard(PeerId sender, Summary theirs, long now) {
        if (theirs.answerWanted()) {
            theirs.question().ifPresent(question -> outbox.send(sender, answer(question)));
        } else {
            asked.ifPresent(question -> take(question, sender, theirs, now));
        }
    }

    void heard(PeerId sender, Poll poll, long now) {
        if (polls.arrived(sender, poll, now)) {
            polls.sendBack(new PollAnswer(poll.origin(), self, answer(poll.question())));
        }
    }

    void heard(PollAnswer answer, long now) {
        if (answer.origin().equals(self)) {
            asked.ifPresent(question -> take(question, answer.member(), answer.summary(), now));
        } else {
            polls.sendBack(answer);
        }
    }

    private Summary answer(long question) {
        return new Summary(
                false, antiEntropy.digest(), Optional.of(question), Optional.of(vitals.get()));
    }

    /// The answer to a survey counts more than other summaries.
    private void take(Question newest, PeerId sender, Summary theirs, long now) {
        Answer answer = answers.computeIfAbsent(sender, _ -> new Answer());
        if (answer.told.isPresent()) {
            return;
        }
        answer.digest = Optional.of(theirs.digest());
        long tookNanos = now - theirs.question().orElse(now);
        if (theirs.vitals().isPresent() && tookNanos >= 0 && tookNanos <= PATIENCE_NANOS) {
            terse.remove(sender);
            Vitals told = theirs.vitals().get();
            Duration ours = newest.wallAt(now - tookNanos / 2);
            answer.told =
                    Optional.of(
                            new Standing.Told(
                                    told,
                                    Duration.ofNanos(tookNanos),
                                    Duration.ofMillis(told.wallMillis()).minus(ours)));
        }
    }

    /// A peer has said which entries it holds.
    void heard(PeerId sender, OwnersPull pull, long now) {
        if (asked.isPresent() && pull.all()) {
            answers.computeIfAbsent(sender, _ -> new Answer()).ofOwners =
                    Optional.of(differences(pull.lines(), now));
        }
    }

    /// A peer has said which mappings it holds.
    void heard(PeerId sender, MappingsPull pull) {
        if (asked.isPresent()) {
            answers.computeIfAbsent(sender, _ -> new Answer()).ofMappings =
                    Optional.of(List.of(mappings.now().difference(pull.lines())));
        }
    }

    private List<Difference> differences(List<OwnerLine> lines, long now) {
        Map<PeerId, OwnerLine> here = byOwner(antiEntropy.ownerLines(now));
        Map<PeerId, OwnerLine> there = byOwner(lines);
        Set<PeerId> all = new TreeSet<>(here.keySet());
        all.addAll(there.keySet());
        List<Difference> differences = new ArrayList<>();
        for (PeerId owner : all) {
            Optional<OwnerLine> ours = Optional.ofNullable(here.get(owner));
            Optional<OwnerLine> theirs = Optional.ofNullable(there.get(owner));
            Stamp held = ours.map(OwnerLine::stamp).orElse(Stamp.NONE);
            Stamp known = theirs.map(OwnerLine::stamp).orElse(Stamp.NONE);
            long missing = changes(known, held);
            long ahead = changes(held, known);
            if (missing > 0 || ahead > 0 || !isJudgedAlike(ours, theirs)) {
                differences.add(new Difference(Optional.of(owner), missing, ahead));
            }
        }
        return differences;
    }

    private static Map<PeerId, OwnerLine> byOwner(List<OwnerLine> lines) {
        Map<PeerId, OwnerLine> byOwner = new HashMap<>();
        lines.forEach(line -> byOwner.put(line.owner(), line));
        return byOwner;
    }

    /// The number of changes from one stamp to a later one, without those of earlier runs.
    private static long changes(Stamp from, Stamp to) {
        if (!to.isAfter(from)) {
            return 0;
        }
        return to.isLeft()
                ? 1
                : to.version() - (to.incarnation() == from.incarnation() ? from.version() : 0);
    }

    /// For lines of the same stamp.
    private boolean isJudgedAlike(Optional<OwnerLine> ours, Optional<OwnerLine> theirs) {
        if (ours.isEmpty() || theirs.isEmpty() || ours.get().stamp().isLeft()) {
            return true;
        }
        PeerId owner = ours.get().owner();
        boolean living =
                owner.equals(self) || owners.find(owner).filter(Owner::isLiving).isPresent();
        return living != theirs.get().is(Mark.GONE)
                && ours.get().is(Mark.QUARANTINED) == theirs.get().is(Mark.QUARANTINED)
                && ours.get().verdict().compareTo(theirs.get().verdict()) == 0;
    }

    /// Whether all that were asked have answered in full, or are gone.
    boolean isComplete() {
        Digest ours = asked.orElseThrow().digest();
        return askedAndLiving().allMatch(peer -> isComplete(peer, ours));
    }

    private Stream<PeerId> askedAndLiving() {
        return askedOf.stream().filter(id -> owners.find(id).filter(Owner::isLiving).isPresent());
    }

    private boolean isComplete(PeerId peer, Digest ours) {
        Answer answer = answers.get(peer);
        if (answer == null || answer.digest.isEmpty()) {
            return false;
        }
        return terse.contains(peer) || (answer.told.isPresent() && answer.isWhole(ours));
    }

    /// The standing of this peer, and of the living ones asked by the last [#ask], if they
    /// answered.
    public Map<PeerId, Optional<Standing>> standings() {
        Map<PeerId, Optional<Standing>> standings = new HashMap<>();
        Question question = asked.orElseThrow();
        Standing.Told own = new Standing.Told(question.vitals(), Duration.ZERO, Duration.ZERO);
        standings.put(
                self, Optional.of(new Standing(question.digest(), Optional.of(own), List.of())));
        askedAndLiving()
                .forEach(peer ->
                        standings.put(
                                peer,
                                Optional.ofNullable(answers.get(peer)).flatMap(Answer::standing)));
        return standings;
    }
}
