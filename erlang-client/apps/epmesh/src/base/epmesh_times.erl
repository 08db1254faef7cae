%% All timeouts and intervals of the client, in milliseconds. epmesh_times_tests checks how they
%% relate to each other, and to those of the peer (the epmesh daemon).
%%
%% A *limit* is a timeout that tests can override, so that a busy machine does not fail them. A
%% *pause* is an interval or other duration that cannot be overridden. Overrides are in the
%% application's setting `times`, such as [{boot, 100}, {all, 120000}]. The first match wins.
%%
%% A *stream* is a relayed connection that can resume on a new TCP connection (a *cable*).
-module(epmesh_times).

-export([ms/1, next/1, now_ms/0]).

-spec ms(Name :: atom()) -> pos_integer().
ms(Name) ->
    case default(Name) of
        {pause, Ms} -> Ms;
        {limit, Ms} -> first_match(Name, given(), Ms)
    end.

first_match(Name, [{Key, Ms} | _], _Default) when Key =:= Name; Key =:= all -> Ms;
first_match(Name, [_ | Others], Default) -> first_match(Name, Others, Default);
first_match(_Name, [], Default) -> Default.

%% The next monotonic time that is a multiple of an interval. Timers that use it fire together, so
%% that they wake the node only once.
-spec next(Name :: atom()) -> integer().
next(Name) ->
    Interval = ms(Name),
    (floor(now_ms() / Interval) + 1) * Interval.

-spec now_ms() -> integer().
now_ms() -> erlang:monotonic_time(millisecond).

given() ->
    case application:get_env(epmesh, times) of
        {ok, Times} -> Times;
        undefined -> given(init:get_argument(epmesh))
    end.

%% Reads "-epmesh times" from the command line. Such flags reach the application environment only
%% when the application is loaded, which does not happen if just the epmd module is used.
given({ok, Flags}) -> lists:append([term(Text) || ["times", Text] <- Flags]);
given(error) -> [].

term(Text) ->
    {ok, Tokens, _} = erl_scan:string(Text ++ "."),
    {ok, Term} = erl_parse:parse_term(Tokens),
    Term.

-spec default(Name :: atom()) -> {limit | pause, pos_integer()}.

%% The session with the peer.

%% Timeout for a TCP connection within this host, or to the peer.
default(connect) -> {limit, 1000};
default(welcome) -> {limit, 2000};
%% A peer that sends nothing from one ping to the next counts as hanging.
default(ping) -> {limit, 5000};
%% Replaces `ping` while a stream is silent. The first ping is then sent after urgent_retry.
default(urgent_ping) -> {limit, 3000};
%% The interval between attempts to connect to the peer. It doubles from first to last.
default(first_retry) -> {pause, 50};
default(last_retry) -> {pause, 2000};
%% The longest retry interval while a stream waits. Attempts on a closed port put no load on a peer.
default(urgent_retry) -> {pause, 100};
%% Timeout for a request to the peer during connection setup, which can continue without the answer.
default(ask) -> {limit, 1000};
%% Timeout for asking the other peers of a list, if the session's own is late or lacks a name.
default(other_peers) -> {limit, 1000};
%% After one of them has not answered in that time, lookups do not wait for it for this long.
default(silent_peer) -> {limit, 60000};
%% Timeout for a request to the peer that a program or person waits for.
default(request) -> {limit, 5000};
%% After a restart of the peer, cached names are kept for this long, and until it has joined the
%% mesh. It is also the interval between checks of that.
default(joining) -> {limit, 5000};
%% The minimum interval between repeats of the warning that the peer's data may be stale.
default(repeat_warning) -> {pause, 10000};
%% Timeout for loading the application, which blocks while any other application stops.
default(load) -> {limit, 2000};

%% When Erlang's own epmd listens at the peer's port.

default(plain_answer) -> {limit, 2000};
%% The interval between checks for a peer. It is long, because epmd logs each attempt at a session.
default(plain_retry) -> {pause, 10000};
%% How long cached names are kept, since epmd may only have taken the port while the peer restarted.
default(plain_keep) -> {limit, 60000};

%% The node's registration.

%% How long a starting net_kernel waits for the registration.
default(boot) -> {limit, 2000};
default(register) -> {limit, 10000};
%% The interval between attempts to register. It equals erl_epmd's, which a restarted peer relies
%% on.
default(register_again) -> {pause, 2000};
%% After a restart of the peer, a node whose name was taken waits this long, so that the name's
%% holder can register first.
default(holder) -> {limit, 2000};
%% The interval between checks of whether the node holds its name.
default(name_check) -> {pause, 1000};
%% How long a node that lost a name conflict waits before it believes that it has won. It also seems
%% to win while the other node's peer restarts, although that node still runs.
default(name_conflict) -> {pause, 60000};
%% How long after an outage a "name taken" answer is not believed, because the node's own earlier
%% registration may still hold the name.
default(doubt) -> {pause, 10000};
%% How long a node counts as stopping after SIGTERM. This is Docker's grace period, so a node that
%% lives longer has ignored the signal.
default(signal) -> {limit, 10000};

%% The epmd inside a container.

default(local_answer) -> {pause, 1000};
default(local_request) -> {pause, 5000};
%% The delay before registering again after the container's epmd has stopped.
default(local_again) -> {pause, 50};
%% How long a node leaves the port to Erlang's epmd, which a host may be restarting, or to a peer
%% that has asked for it.
default(epmd_restart) -> {limit, 30000};

%% Setting up a connection to another node, for which distribution allows 7 s by default.

%% Timeout for asking a host's epmd about a node that the mesh does not know.
default(epmd) -> {limit, 5000};
%% Timeout for listing the names at the epmd of a host that has mappings, and so may have no epmd.
default(unmapped) -> {pause, 2000};
%% Timeout for resolving a host name that the client needs. It allows for two dead name servers.
default(resolve_required) -> {limit, 12000};
%% Timeout for resolving a host name when the client has a fallback.
default(resolve) -> {limit, 2000};
%% Timeout for checking whether a name of this host resolves to loopback. It is short, because such
%% an answer comes from the hosts file, not from a name server.
default(resolve_local) -> {limit, 500};
%% Timeout for confirming a cached port during an outage of the peer. It is short, because the
%% remote EPMD port may be behind a firewall, and the local peer, which confirms mappings, may be
%% starting.
default(current_port) -> {limit, 500};
%% After the epmd of a mapped host has not answered in that time, lookups do not wait for it for
%% this long.
default(silent_epmd) -> {limit, 10000};
%% Timeout for a test connection to a node's port, which a firewall may drop. Allows for one lost
%% SYN.
default(probe) -> {limit, 1500};
%% The same at 127.0.1.1, which a firewall may block. The host's name is resolved after a timeout.
default(probe_guess) -> {limit, 50};
%% How long a local proxy port waits for distribution to connect. Distribution connects at once,
%% unless it only wanted to know the address.
default(accept) -> {limit, 10000};
%% Timeout for a container's test connection to a listener of the relay. The kernel answers it, so
%% the peer's load does not matter. Behind a firewall, each escript loses this much time.
default(listener) -> {limit, 200};
%% Timeout for the peer to connect a cable to another node. The peer itself tries for 6 s. On a slow
%% link it tries longer, and announces that.
default(join) -> {limit, 6500};
%% How long a new connection waits for a restarting peer: half of distribution's setup time.
default(outage) -> {limit, 3500};
%% After such a wait has timed out, connections do not wait for that peer again for this long. Newer
%% OTP releases look a node up twice per connection, and applications connect to many nodes in turn.
default(given_up) -> {pause, 10000};
%% Timeout for asking the remote node's peer about cuts, while the local peer is down.
default(rules) -> {limit, 500};
%% The polling interval for conditions that send no event, such as the end of an outage, of the
%% boot, or of a shortage of file descriptors.
default(poll) -> {pause, 100};

%% Established streams.

%% Timeout for the relay's greeting on an incoming stream connection.
default(greeting) -> {limit, 5000};
%% Timeout for each read in a stream's handshake. It is long, because a rule may delay the traffic.
default(opening) -> {limit, 30000};
default(tick) -> {pause, 500};
%% The interval between the heartbeats of a stream, or between the probes of a group of quiet ones.
default(heartbeat) -> {pause, 1000};
%% Probes are sent this long after a tick, so that their answers have until the next one.
default(probe_delay) -> {pause, 50};
%% A cable counts as silent if expected bytes are this late, since its peer may have vanished. On a
%% slow link, epmesh_round_trip raises that time up to max_silence.
default(silence) -> {pause, 2000};
default(max_silence) -> {pause, 30000};
%% How long a stream waits for a new cable when the relay cannot tell whether the other node still
%% runs. A running node reconnects within this time on a fast link.
default(grace) -> {limit, 1000};
%% How long the last bytes of a connection may wait for their receiver.
default(drain) -> {pause, 60000};
%% The longest interval between polls of a socket's output queue, which sends no event as it drains.
default(last_queue_poll) -> {pause, 64};

%% Reconnecting interrupted streams; see epmesh_redial_schedule.

%% The shortest and longest interval between attempts to reach a peer. It grows during an outage.
default(first_redial) -> {pause, 100};
default(last_redial) -> {pause, 1000};
%% The longest interval if the cables are silent but not closed. The other node is then usually
%% frozen, and each attempt costs two peers a TLS handshake.
default(last_silent_redial) -> {pause, 15000};
%% How long a pending attempt holds back the next, since it may hang at a peer's old address.
default(overlap) -> {pause, 1000};
%% The interval between checks of whether interrupted streams should give up.
default(liveness_check) -> {pause, 1000};
%% A node counts as stopped if its peer is up but has not listed it for this long. A live node would
%% have retried its registration several times, unless it is paused, and then its peer reserves the
%% name.
default(missing) -> {limit, 8000};

%% Delivering buffered data when the node stops; see epmesh_flush.

default(flush) -> {limit, 30000};
default(flush_stuck) -> {limit, 3000};
%% After this time, the next check gives up on a peer that has left the mesh.
default(flush_left) -> {limit, 10000};
default(flush_poll) -> {pause, 10};

%% Automatic connections; see epmesh_autoconnect.

%% How long startup waits for the first connection attempts.
default(start) -> {limit, 5000};
%% An outage of the peer is logged after this time. Its service may take 15 s to stop.
default(peer_restart) -> {limit, 30000};
%% The interval between checks for the kernel application while epmesh_boot suspends the boot.
default(boot_poll) -> {pause, 5};
default(connect_tick) -> {pause, 1000};
%% The interval between listings of the matching names. Events are not enough: other listed peers
%% send none, and distribution may start later.
default(refresh) -> {pause, 10000};
%% How long a peer gets to learn the host part of a new node, before the client guesses it.
default(learn) -> {pause, 1000};
%% Timeout for fetching the peers' host names, from which a node's host part is guessed.
default(candidates) -> {limit, 2000};
%% A connection attempt that takes longer than this to fail counts as a timeout, not as a refusal.
default(refusal) -> {limit, 3000};
%% The interval between attempts to reach a node. Only an attempt shows that a partition has ended.
default(connect_again) -> {pause, 10000};
%% How long a connection must be missing before a node reports a split.
default(split) -> {pause, 10000};
%% How long a node that drains refuses all new connections.
default(refuse_connections) -> {pause, 2000};
%% The backoff after a refused connection, which both nodes log. It doubles from first to last.
default(first_refused) -> {pause, 5000};
default(last_refused) -> {pause, 300000};

%% The steps of epmesh:diagnose/1.

default(dial) -> {limit, 3000};
default(tls) -> {limit, 3000};
default(handshake) -> {limit, 3000};

%% The library for epmdless.

%% The interval between attempts to share a mapping, and between polls of the list of peers.
default(share_again) -> {pause, 2000};
%% The polling interval is at least this much per peer, so that a long list is fetched less often.
default(look_per_peer) -> {pause, 50};

%% The delay before restarting a crashed server doubles from first to last. A server that has run
%% for last_restart counts as recovered.

default(first_restart) -> {pause, 100};
default(last_restart) -> {pause, 30000}.
