package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ConditionTimeoutException;

/// Makes the calls that the oracles demand, and collects those that fail.
final class Judge implements MeshRun.Calling {
    private final Oracles oracles;
    private final Duration patience;
    private final List<String> faults = new ArrayList<>();
    private int calls;

    /// @param patience for how long it repeats a call, because a probe of ours may be late on a
    ///   busy machine. After one fault the verdict is certain, so it repeats no more.
    Judge(Oracles oracles, Duration patience) {
        this.oracles = oracles;
        this.patience = patience;
    }

    @Override
    public void call(Way way, Call call, Caller caller) throws Exception {
        Optional<Demand> demanded = oracles.demand(way, call);
        if (demanded.isEmpty()) {
            return;
        }
        calls++;
        Demand demand = demanded.get();
        Optional<Network> got = caller.connect(call);
        if (!demand.isMetBy(got) && !(faults.isEmpty() && isMetLater(demand, call, caller))) {
            String outcome = got.map(network -> "connects over " + network).orElse("gets pang");
            faults.add(
                    "%s: a node with %s %s, but %s".formatted(call, way, outcome, demand.reason()));
        }
    }

    private boolean isMetLater(Demand demand, Call call, Caller caller) {
        try {
            within(patience).until(() -> demand.isMetBy(caller.connect(call)));
            return true;
        } catch (ConditionTimeoutException never) {
            return false;
        }
    }

    int calls() {
        return calls;
    }

    List<String> faults() {
        return List.copyOf(faults);
    }
}
