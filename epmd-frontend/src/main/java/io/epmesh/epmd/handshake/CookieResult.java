package io.epmesh.epmd.handshake;

/// The result of checking whether an Erlang node uses a given cookie.
public enum CookieResult {
    /// The node accepted the cookie, and proved that it has the same cookie.
    ACCEPTED,

    /// The node disconnected after it received the cookie's digest, or answered with a wrong
    /// digest.
    REJECTED,

    /// Nothing was sent, because the node uses clear text and the cookie is [Cookie#onlyOverTls].
    WITHHELD,

    /// The handshake ended before the cookie was checked, or the node did not answer in time.
    UNKNOWN
}
