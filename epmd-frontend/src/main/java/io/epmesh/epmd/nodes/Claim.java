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

/// A node's request for a name.
///
/// @param isInOtherNamespace whether the source is not an address of this host
/// @param holder the table only reads what it says about its node, which never changes
public record Claim(
        Alive2 request, InetAddress source, boolean isInOtherNamespace, RegistrationHolder holder) {
    public NodeName name() {
        return request.name();
    }

    /// Whether it comes from a node's host, for that node's port.
    boolean isAtPlaceOf(NodeRecord node) {
        boolean isSameHost =
                isInOtherNamespace
                        ? source.equals(node.registration().source())
                        : !node.isInOtherNamespace();
        return isSameHost && request.info().port() == node.port();
    }

    /// Whether it is an Erlang client's, which has a creation unless the node is starting.
    boolean describesItself() {
        return holder.host().isPresent() && holder.secret().isPresent();
    }

    /// Whether it says that it is this very node.
    boolean identifies(NodeRecord node) {
        Identity known = node.identity();
        return isAtPlaceOf(node)
                && holder.creation().equals(OptionalLong.of(known.creation()))
                && (known.host().isEmpty() || known.host().equals(holder.host()));
    }

    /// Whether it says that it is another node.
    boolean contradicts(NodeRecord node) {
        return describesItself()
                && (holder.creation().isEmpty()
                        || (node.identity().isVerified() && !identifies(node)));
    }

    /// Whether it has the secret of another connection.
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
