package io.epmesh.gossip.wire;

import io.epmesh.gossip.Bytes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import java.util.List;

/// One write of the observed-remove map. It supersedes exactly the writes that its writer saw under
/// the key; others stay.
public sealed interface MappingWrite {
    /// {@return the write's id}
    Dot dot();

    /// {@return the mapping's key}
    Key key();

    /// {@return the writes that this one supersedes}
    List<Dot> superseded();

    /// Puts a value under the key.
    ///
    /// @param dot the write's id
    /// @param wallMillis ms since 1970 on the writer's clock; only decides between concurrent puts
    /// @param key the mapping's key
    /// @param value the new value
    /// @param superseded what the writer saw under the key
    record Put(Dot dot, long wallMillis, Key key, Bytes value, List<Dot> superseded)
            implements MappingWrite {
        /// Copies `superseded`.
        public Put {
            superseded = List.copyOf(superseded);
        }
    }

    /// Removes what its writer saw under the key.
    ///
    /// @param dot the write's id
    /// @param key the mapping's key
    /// @param superseded what the writer saw under the key
    record Remove(Dot dot, Key key, List<Dot> superseded) implements MappingWrite {
        /// Copies `superseded`.
        public Remove {
            superseded = List.copyOf(superseded);
        }
    }
}
