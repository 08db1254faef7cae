package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.Gatekeeper;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/// A fake that gives a fixed answer about TLS, and records the calls that it receives.
record RecordingGatekeeper(
        CompletionStage<Boolean> answer,
        List<InetSocketAddress> asked,
        List<Refusal> refusals,
        List<Limit> limits)
        implements Gatekeeper {
    RecordingGatekeeper(CompletionStage<Boolean> answer) {
        this(
                answer,
                new CopyOnWriteArrayList<>(),
                new CopyOnWriteArrayList<>(),
                new CopyOnWriteArrayList<>());
    }

    @Override
    public boolean admits(InetAddress client) {
        return true;
    }

    @Override
    public CompletionStage<Boolean> allowsTls(String target, InetSocketAddress address) {
        asked.add(address);
        return answer;
    }

    @Override
    public void refused(String source, String target, Refusal why) {
        refusals.add(why);
    }

    @Override
    public void exceeded(Limit limit, String connection) {
        limits.add(limit);
    }
}
