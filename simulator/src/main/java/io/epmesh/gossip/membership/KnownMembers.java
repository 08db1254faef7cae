package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import java.util.Set;
import org.pcollections.PMap;

/// One table of members that many simulated peers start with. It is in this package because only
/// the simulator may start a peer with members.
public final class KnownMembers {
    private final PMap<PeerId, Member> table;
    private final Rings rings;

    /// Takes the table of a peer that knows all, but is not in the mesh.
    public KnownMembers(Members outside) {
        this.table = outside.table();
        this.rings = outside.rings().minus(Set.of(outside.self()));
    }

    public Members of(PeerId self) {
        return new Members(self, table.minus(self), rings);
    }
}
