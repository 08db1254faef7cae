package io.epmesh.epmd.protocol;

/// An EPMD request. [RequestCodec] defines its bytes.
public sealed interface EpmdRequest {
    /// ALIVE2_REQ: registers a name for as long as the connection lasts.
    ///
    /// @param name the short name
    /// @param info what lookups of it return
    record Alive2(NodeName name, PortInfo info) implements EpmdRequest {}

    /// A well-formed ALIVE2_REQ with an invalid name or Extra. The reply has result 1.
    ///
    /// @param highestVersion HighestVersion of the request, which determines the reply's form
    /// @param reason what is wrong, for the log
    record RefusedAlive2(int highestVersion, String reason) implements EpmdRequest {}

    /// PORT_PLEASE2_REQ: asks for the port of a node.
    ///
    /// @param name a short name on this host, or a full one on any host
    record PortPlease2(NodeName name) implements EpmdRequest {}

    /// NAMES_REQ: asks for this host's names.
    record Names() implements EpmdRequest {}

    /// DUMP_REQ: asks for the registered names and the recently freed ones.
    record Dump() implements EpmdRequest {}

    /// KILL_REQ: asks the server to exit.
    record Kill() implements EpmdRequest {}

    /// STOP_REQ: asks the server to drop a registration.
    ///
    /// @param name the short name
    record Stop(NodeName name) implements EpmdRequest {}

    /// A STOP_REQ whose bytes cannot be a registered name. It is answered like one for an unknown
    /// name.
    record StopNoName() implements EpmdRequest {}
}
