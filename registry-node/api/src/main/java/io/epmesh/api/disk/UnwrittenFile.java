package io.epmesh.api.disk;

import io.epmesh.base.files.FileErrors;
import java.nio.file.Path;
import java.util.Locale;

/// A file of the peer that is out of date, because the last write failed. The class that keeps the
/// file reports this, and tries again, until a write succeeds.
///
/// @param kind a [Kind#label]; a newer peer may send one that this version does not know
/// @param path of the file, or of the directory if there are several
/// @param reason as the system gave it, possibly translated
/// @param effect what goes wrong meanwhile
public record UnwrittenFile(String kind, String path, String reason, String effect) {
    /// What the operator should do about any file that cannot be written.
    public static final String ADVICE =
            "make room on that disk, or let the peer's user write there; the peer tries again"
                    + " every few seconds";

    /// The files that the peer keeps up to date.
    public enum Kind {
        HOSTS("nodes may not find new or moved hosts"),
        // COMPAT(0.10.0): only its client reads hosts.client.
        HOSTS_CLIENT("nodes with the Erlang client may not find new or moved hosts"),
        HOSTS_FORWARD("nodes with 'epmesh env --forward' may not find new or moved hosts"),
        HOSTS_SYSTEM("a restart during an outage of DNS may move a host name"),
        INETRC("nodes may start with old resolver settings, or none"),
        INETRC_FORWARD("nodes that name it may start with old resolver settings, or none"),
        CERTIFICATES("nodes keep their last certificate, if any, and may trust an old key"),
        MAPPINGS("this peer may refuse to change mappings or cuts, and saves no changes of others"),
        REGISTRATIONS("a restart of the peer would lose registrations"),
        MEMBERS("after a restart, this peer may not list the hosts that are down"),
        PEERS("after a restart, this peer may find the others only through its setting join"),
        ADDRESSES("after a restart, connections may avoid a network of this host that is down");

        private final String effect;

        Kind(String effect) {
            this.effect = effect;
        }

        /// {@return the name of this kind in JSON and in the metrics}
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /// {@return a file of this kind whose write has failed}
        public UnwrittenFile failed(Path path, Exception cause) {
            return new UnwrittenFile(label(), path.toString(), FileErrors.reason(cause), effect);
        }
    }

    /// {@return whether this file is of the given kind}
    public boolean is(Kind other) {
        return kind.equals(other.label());
    }

    /// {@return the file, the reason and the effect}
    public String text() {
        return "the peer cannot write %s (%s), so %s".formatted(path, reason, effect);
    }

    /// {@return the text and the advice, in one line}
    public String sentence() {
        return text() + ": " + ADVICE;
    }
}
