package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// A node's request to register a name.
///
/// @param isInOtherNamespace whether the source is not an address of this host, as for a container
/// @param holder the node's connection. [NodeTable] only reads the holder's immutable facts about
///   the node, such as its host and creation, and never calls it back
public record Claim(
        Alive2 request, InetAddress source, boolean isInOtherNamespace, RegistrationHolder holder) {
    public NodeName name() {
        return request.name();
    }

    /// Whether this claim has the same host and distribution port as the recorded node.
    boolean hasEndpointOf(NodeRecord node) {
        boolean isSameHost =
                isInOtherNamespace
                        ? source.equals(node.registration().source())
                        : !node.isInOtherNamespace();
        return isSameHost && request.info().port() == node.port();
    }

    /// Whether this claim comes from epmesh's Erlang client library, which sends the node's host
    /// part and a secret. Such a claim also has the node's creation, unless the node is just
    /// starting.
    boolean isFromClientLibrary() {
        return holder.host().isPresent() && holder.secret().isPresent();
    }

    /// Whether this claim comes from the recorded node: the source host, the port, the creation
    /// and, if recorded, the host part of the name all match.
    boolean identifies(NodeRecord node) {
        NodeIdentity known = node.identity();
        return hasEndpointOf(node)
                && holder.creation().equals(OptionalLong.of(known.creation()))
                && (known.host().isEmpty() || known.host().equals(holder.host()));
    }

    /// Whether this claim shows that it does not come from the recorded node. Either the claimant
    /// is just starting, and so has no creation, or it does not match the record's verified
    /// identity.
    boolean contradicts(NodeRecord node) {
        return isFromClientLibrary()
                && (holder.creation().isEmpty()
                        || (node.identity().isVerified() && !identifies(node)));
    }

    /// Whether this claim presents the secret of the earlier connection, which entitles it to take
    /// over that connection's registration.
    boolean resumes(RegistrationHolder earlier) {
        Optional<byte[]> secret = earlier.secret().map(it -> it.getBytes(StandardCharsets.UTF_8));
        Optional<byte[]> given = holder.resume().map(it -> it.getBytes(StandardCharsets.UTF_8));
        return secret.isPresent()
                && given.isPresent()
                && MessageDigest.isEqual(secret.get(), given.get());
    }

    Registration registration(long id, long counter, Instant since) {
        return new Registration(
                id,
                name(),
                request.info(),
                Creations.of(counter, request.info()),
                since,
                source,
                holder.host(),
                holder.creation(),
                holder.takesStreams());
    }
}
