package io.epmesh.epmd.requests;

import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Adoptions.Holder;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Owns a registration without a connection. It lasts until its node registers again, until it is
/// dropped, or until its name is claimed and the node does not prove to be alive. Confined to the
/// event loop.
///
/// It checks one claim at a time, and then only the newest of those that came meanwhile. A refused
/// node tries again, so checks that are slower than the grace would otherwise pile up.
public final class AdoptedOwner implements RegistrationHolder {
    private static final System.Logger LOG = System.getLogger(AdoptedOwner.class.getName());

    private final Registration registration;
    private final Adoptions adoptions;
    private final Claims claims;
    private final Executor loop;
    private final List<Runnable> refusals = new ArrayList<>(); // empty unless it is checking
    private boolean isChecking;
    private @Nullable Runnable nextCheck;

    public AdoptedOwner(
            Registration registration, Adoptions adoptions, Claims claims, Executor loop) {
        this.registration = registration;
        this.adoptions = adoptions;
        this.claims = claims;
        this.loop = loop;
    }

    @Override
    public void granted(Registration another) {
        throw new IllegalStateException("an adopted registration claims nothing: " + another);
    }

    @Override
    public void refused(Refusal reason) {
        throw new IllegalStateException("an adopted registration claims nothing: " + reason);
    }

    @Override
    public void stopped() {
        claims.release(registration);
    }

    @Override
    public void contested(Alive2 claim, InetAddress source, RegistrationHolder newcomer) {
        if (isChecking) {
            nextCheck = () -> contested(claim, source, newcomer);
            return;
        }
        isChecking = true;
        List<Runnable> due = takeRefusals();
        var _ =
                adoptions
                        .contested(registration, claim.info(), source)
                        .whenCompleteAsync(
                                (holder, bug) -> {
                                    decide(holder, bug, newcomer);
                                    due.forEach(Runnable::run);
                                    checkNext();
                                },
                                loop);
    }

    /// On a busy host a check takes longer than the grace, and the claim must still get its
    /// verdict. It waits for the running check, and for the next one at most.
    @Override
    public void outwaited(Runnable refusal) {
        if (isChecking) {
            refusals.add(refusal);
        } else {
            refusal.run();
        }
    }

    private void checkNext() {
        Runnable check = nextCheck;
        nextCheck = null;
        isChecking = false;
        if (check != null) {
            check.run();
        } else {
            takeRefusals().forEach(Runnable::run);
        }
    }

    private List<Runnable> takeRefusals() {
        List<Runnable> taken = List.copyOf(refusals);
        refusals.clear();
        return taken;
    }

    private void decide(
            @Nullable Holder holder, @Nullable Throwable bug, RegistrationHolder newcomer) {
        if (holder == null) {
            LOG.log(Level.ERROR, "bug while checking the adopted " + registration.name(), bug);
            return;
        }
        switch (holder) {
            case SAME_NODE ->
                    claims.handOver(
                            registration,
                            newcomer,
                            successor -> adoptions.handedOver(registration, successor));
            case GONE -> claims.release(registration);
            case LIVES -> {} // the newcomer's grace runs out
        }
    }
}
