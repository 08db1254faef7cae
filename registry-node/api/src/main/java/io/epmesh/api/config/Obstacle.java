package io.epmesh.api.config;

/// A finding of the configuration check: usually a reason why a peer would not start, or would
/// start without one of its functions.
///
/// @param subject the setting that must change, unless the host does; empty if the text names it
/// @param text what is wrong and what to do, without the subject
public record Obstacle(Kind kind, String subject, String text) {
    /// How certain it is that the start would fail.
    public enum Kind {
        ERROR,
        /// The checking user lacks a permission, which the peer's user may have.
        DENIED,
        /// Something was not checked, or is wrong without stopping the peer.
        WARNING
    }

    /// An error in a setting.
    public Obstacle(ConfigurationKey key, String text) {
        this(Kind.ERROR, key.key(), text);
    }

    /// Takes a message that may begin with the key.
    public static Obstacle of(Kind kind, ConfigurationKey key, String message) {
        String prefix = key.key() + ": ";
        return new Obstacle(
                kind,
                key.key(),
                message.startsWith(prefix) ? message.substring(prefix.length()) : message);
    }

    public boolean isWarning() {
        return kind == Kind.WARNING;
    }

    public String sentence() {
        return subject.isEmpty() ? text : subject + ": " + text;
    }
}
