package io.epmesh.api.session;

import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Status;
import io.epmesh.names.PeerEntry;
import java.util.Optional;

/// The requests about the peers of the mesh, and about the peer that answers.
public final class PeerCalls {
    private static final Codec<PeerEntry> PEER = new Codec<>(EntryCodec::peer, EntryCodec::peer);
    private static final Codec<Status> DIGESTS =
            new Codec<>(EntryCodec::status, EntryCodec::status);
    private static final Codec<Readiness> READY =
            new Codec<>(EntryCodec::readiness, EntryCodec::readiness);
    private static final Codec<Setting> SETTING =
            new Codec<>(EntryCodec::setting, EntryCodec::setting);

    public static final Call<Nothing, Part<PeerEntry>> LIST =
            Call.of(3, Rights.READER, Codec.EMPTY, PEER.parts("peers"));

    public static final Call<Nothing, Status> STATUS =
            Call.of(7, Rights.READER, Codec.EMPTY, DIGESTS);

    /// Forgets the peer with an id, a unique prefix of an id, or a host name.
    public static final Call<String, Nothing> FORGET =
            Call.of(8, Rights.OPERATOR, Codec.text("peer"), Codec.EMPTY);

    /// Answers as [#FORGET] would, and changes nothing.
    public static final Call<String, Nothing> CHECK_FORGET =
            Call.of(19, Rights.READER, Codec.text("peer"), Codec.EMPTY);

    public static final Call<Nothing, Nothing> LEAVE =
            Call.of(9, Rights.OPERATOR, Codec.EMPTY, Codec.EMPTY);

    public static final Call<Nothing, Part<Setting>> CONFIG =
            Call.of(10, Rights.LOCAL, Codec.EMPTY, SETTING.parts("settings"));

    public static final Call<Nothing, Nothing> PING =
            Call.of(11, Rights.READER, Codec.EMPTY, Codec.EMPTY);

    /// Asks whether the peer has joined, and whether its hosts file has the given host. Without a
    /// host, the file must have those of all peers.
    public static final Call<Optional<String>, Readiness> READINESS =
            Call.of(13, Rights.READER, Codec.text("host").optional("host"), READY);

    /// Asks whether the peer has received another peer's state since its start, or expects no other
    /// peer. A peer that has only stopped waiting has joined, but does not know the mesh.
    public static final Call<Nothing, Boolean> KNOWS_MESH =
            Call.of(22, Rights.READER, Codec.EMPTY, Codec.bool("knowsMesh"));

    private PeerCalls() {}
}
