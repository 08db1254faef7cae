package io.epmesh.node.handshake;

/// Whether a node has a cookie.
public enum CookieResult {
    /// It accepted the cookie, and proved that it has the same.
    ACCEPTED,

    /// It disconnected after the cookie's digest, or answered with a wrong one.
    REJECTED,

    /// It uses clear text, and the cookie is [Cookie#onlyOverTls]. Nothing was sent.
    WITHHELD,

    /// The handshake did not get that far, or the node did not answer in time.
    UNKNOWN
}
