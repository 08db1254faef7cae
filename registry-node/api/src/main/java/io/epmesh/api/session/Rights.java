package io.epmesh.api.session;

/// What a session may do. Each constant includes the rights of those before it.
public enum Rights {
    /// A client on another host. It may read, and register if `register-allow` permits it.
    READER,

    /// A client on this host. It may also see the configuration.
    LOCAL,

    /// A client on this host that has shown by [TokenCalls] that it has the token. It may also
    /// write.
    OPERATOR
}
