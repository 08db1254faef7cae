/// Carries gossip over a JGroups stack that the operator names, with JGroups' own transports,
/// discovery and views.
///
/// The package works around weaknesses of JGroups' `TCP`. TLS handshakes run on virtual threads, so
/// JGroups sees only authenticated callers. Only the threads of `Senders` enter the stack, and
/// there is no bundler, so one limit covers all waiting messages. A silent connection ends after
/// the heartbeat timeout plus two intervals.
///
/// A peer without a cached address is reached through others. The stack's own discovery requests
/// also go to the addresses that gossip knows, so that no `TCPPING` has to be added. If a failing
/// source blocks the start, `TCPPING` stands in under that protocol's number.
@NullMarked
package io.epmesh.gossip.stack;

import org.jspecify.annotations.NullMarked;
