package io.epmesh.api.config;

/// A reason why a peer would not start, or would start without one of its functions.
///
/// @param key the setting that must change, unless the host does
/// @param text what is wrong and what to do, without the key
/// @param isOfThisUser whether only a permission is missing that the peer's user may have
public record Obstacle(ConfigurationKey key, String text, boolean isOfThisUser) {
    public Obstacle(ConfigurationKey key, String text) {
        this(key, text, false);
    }

    /// Takes a message that may begin with the key.
    static Obstacle of(ConfigurationKey key, Exception error) {
        String text = String.valueOf(error.getMessage());
        String prefix = key.key() + ": ";
        return new Obstacle(key, text.startsWith(prefix) ? text.substring(prefix.length()) : text);
    }

    public String sentence() {
        return key.key() + ": " + text;
    }
}
