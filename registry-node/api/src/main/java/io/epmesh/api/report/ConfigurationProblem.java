package io.epmesh.api.report;

/// A configuration problem that keeps a node from connecting to other nodes automatically. The node
/// reports all fields itself, so they are untrusted.
///
/// @param node the node's full name
/// @param cause a machine-readable code, such as `cookie`; newer clients may send unknown codes
/// @param text what fails, without a full stop
/// @param advice what to do, in whole sentences
public record ConfigurationProblem(String node, String cause, String text, String advice) {
    /// The cause for a node on a host without a peer, which needs this peer's relay.
    public static final String REGISTER_ALLOW = "register_allow";

    /// {@return the text and the advice in one line}
    public String sentence() {
        return text + ". " + advice;
    }
}
