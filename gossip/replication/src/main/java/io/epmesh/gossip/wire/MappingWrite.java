package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import java.util.List;

/// One write of the observed-remove map. It supersedes exactly the writes that its writer saw under
/// the key; others stay.
public sealed interface MappingWrite {
    Dot dot();

    Key key();

    /// The writes that the writer saw under the key.
    List<Dot> superseded();

    /// Puts a value under the key.
    ///
    /// @param wallMillis ms since 1970 on the writer's clock; only decides between concurrent puts
    record Put(Dot dot, long wallMillis, Key key, Bytes value, List<Dot> superseded)
            implements MappingWrite {
        public Put {
            superseded = List.copyOf(superseded);
        }
    }

    record Remove(Dot dot, Key key, List<Dot> superseded) implements MappingWrite {
        public Remove {
            superseded = List.copyOf(superseded);
        }
    }
}
