package io.epmesh.core.mesh;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What this peer remembers about another one across its own restarts. In the file `members` each
/// is one line:
///
/// ```
/// id  incarnation  dead since, in seconds from 1970, or -  description in Base64
/// ```
///
/// @param deadSince empty while it is alive
record SavedPeer(
        PeerId id, long incarnation, Optional<Instant> deadSince, PeerDescription description) {
    /// How long a dead peer is remembered, which is as long as gossip keeps it.
    private static final Duration RETENTION = Duration.ofDays(1);

    private static final Pattern LINE =
            Pattern.compile("([0-9a-f]{32}) ([0-9]{1,18}) ([0-9]{1,12}|-) ([\\w+/=]+)");

    /// Empty if the line is not valid.
    static Optional<SavedPeer> parse(String line) {
        Matcher fields = LINE.matcher(line);
        if (!fields.matches()) {
            return Optional.empty();
        }
        Optional<Instant> since =
                Optional.of(fields.group(3))
                        .filter(it -> !it.equals("-"))
                        .map(it -> Instant.ofEpochSecond(Long.parseLong(it)));
        try {
            PeerId id = PeerId.parse(fields.group(1));
            return PeerDescription.decode(Bytes.wrap(Base64.getDecoder().decode(fields.group(4))))
                    .map(it -> new SavedPeer(id, Long.parseLong(fields.group(2)), since, it));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    String line() {
        return String.join(
                " ",
                id.toString(),
                Long.toString(incarnation),
                deadSince.map(it -> Long.toString(it.getEpochSecond())).orElse("-"),
                Base64.getEncoder().encodeToString(description.encode().toArray()));
    }

    /// A copy that is marked dead since `now`, unless it has an earlier time of death.
    SavedPeer asDead(Instant now) {
        Instant since = deadSince.filter(now::isAfter).orElse(now);
        return new SavedPeer(id, incarnation, Optional.of(since), description);
    }

    boolean isExpired(Instant now) {
        return deadSince.filter(it -> !it.plus(RETENTION).isAfter(now)).isPresent();
    }

    /// Whether another peer has taken its place, as after the loss of a data directory.
    boolean isReplacedBy(PeerDescription other) {
        return description.gossipAddress().equals(other.gossipAddress())
                || (description.hosts().getFirst().equals(other.hosts().getFirst())
                        && description.epmdPort() == other.epmdPort());
    }

    PeerEntry entry() {
        return new PeerEntry(
                id.toString(),
                description.hosts(),
                PeerEntry.State.ORPHANED,
                description.advertise(),
                description.epmdPort(),
                description.gossipAddress(),
                description.version(),
                incarnation,
                0,
                Optional.empty(),
                false,
                description.relayPort(),
                List.of(),
                description.keys());
    }
}
