package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Left;
import io.epmesh.gossip.membership.PeerState.Suspect;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerStateTest {
    /// Rows are known states, columns are reports, and cells are the merged states. A state is
    /// written as its initial, incarnation and heartbeat number. `R` is a suspect whose host
    /// refused a connection.
    private static final String TABLE =
            """
            known A5.1 S5.1 A5.2 S5.2 R5.2 D5.2 A5.3 S5.3 L5.0 L4.9 A6.1 S6.1 L6.0
            A5.2  A5.2 A5.2 A5.2 S5.2 R5.2 D5.2 A5.3 S5.3 L5.2 A5.2 A6.1 S6.1 L6.0
            S5.2  S5.2 S5.2 S5.2 S5.2 R5.2 D5.2 A5.3 S5.3 L5.2 S5.2 A6.1 S6.1 L6.0
            R5.2  R5.2 R5.2 R5.2 R5.2 R5.2 D5.2 A5.3 S5.3 L5.2 R5.2 A6.1 S6.1 L6.0
            D5.2  D5.2 D5.2 D5.2 D5.2 D5.2 D5.2 A5.3 D5.3 L5.2 D5.2 A6.1 D6.1 L6.0
            L5.2  L5.2 L5.2 L5.2 L5.2 L5.2 L5.2 L5.3 L5.3 L5.2 L5.2 A6.1 D6.1 L6.0
            D0.0  A5.1 D5.1 A5.2 D5.2 D5.2 D5.2 A5.3 D5.3 L5.0 L4.9 A6.1 D6.1 L6.0
            """;

    @Test
    void merge_eachStateWithEachReport_followsTheTable() {
        List<String[]> rows = TABLE.lines().map(line -> line.split(" +", -1)).toList();
        String[] reports = rows.getFirst();
        for (String[] row : rows.subList(1, rows.size())) {
            for (int i = 1; i < reports.length; i++) {
                assertThat(state(row[0]).merge(state(reports[i])))
                        .as("%s, then %s", row[0], reports[i])
                        .isEqualTo(state(row[i]));
            }
        }
    }

    private static PeerState state(String text) {
        Heartbeat heartbeat = new Heartbeat(text.charAt(1) - '0', text.charAt(3) - '0');
        return switch (text.charAt(0)) {
            case 'A' -> new Alive(heartbeat);
            case 'S' -> new Suspect(heartbeat, false);
            case 'R' -> new Suspect(heartbeat, true);
            case 'D' -> new Dead(heartbeat);
            case 'L' -> new Left(heartbeat);
            default -> throw new IllegalArgumentException(text);
        };
    }
}
