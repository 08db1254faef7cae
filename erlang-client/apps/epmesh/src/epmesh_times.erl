%% All times of the client, in milliseconds. epmesh_times_tests checks how they relate to each
%% other, and to those of the peer.
%%
%% A *limit* bounds the wait for something that should happen. A *pause* says how often something is
%% done. Tests replace limits, so that a busy machine decides no verdict: with the application's
%% setting `times` at [{boot, 100}, {all, 120000}], the first entry that fits counts.
-module(epmesh_times).

-export([ms/1, usual/1]).

-spec ms(Name :: atom()) -> pos_integer().
ms(Name) ->
    case usual(Name) of
        {pause, Ms} -> Ms;
        {limit, Ms} -> hd([Its || {Key, Its} <- given(), Key =:= Name orelse Key =:= all] ++ [Ms])
    end.

given() ->
    case application:get_env(epmesh, times) of
        {ok, Times} -> Times;
        undefined -> given(init:get_argument(epmesh))
    end.

%% Flags reach the environment when the application is loaded, which a mere epmd module never is.
given({ok, Flags}) -> lists:append([term(Text) || ["times", Text] <- Flags]);
given(error) -> [].

term(Text) ->
    {ok, Tokens, _} = erl_scan:string(Text ++ "."),
    {ok, Term} = erl_parse:parse_term(Tokens),
    Term.

-spec usual(Name :: atom()) -> {limit | pause, pos_integer()}.

%% The session with the peer.

%% For a TCP connection within this host, or to the peer.
usual(connect) -> {limit, 1000};
usual(welcome) -> {limit, 2000};
%% A peer that sends nothing from one ping to the next counts as hanging.
usual(ping) -> {limit, 5000};
%% In its place while a stream is silent. The first ping then comes after hurried_retry.
usual(hurried_ping) -> {limit, 3000};
%% Between attempts to connect. The pause doubles from the first to the last.
usual(first_retry) -> {pause, 50};
usual(last_retry) -> {pause, 2000};
%% The longest one while a stream waits. A closed port costs no peer anything.
usual(hurried_retry) -> {pause, 100};
%% For an answer without which a connection can go on.
usual(ask) -> {limit, 1000};
%% For an answer that a program or person waits for.
usual(request) -> {limit, 5000};
%% A restarted peer may know fewer names than before, until it has joined the mesh.
usual(joining) -> {limit, 5000};
%% A program may list or write in a loop, while its peer is behind.
usual(repeat_warning) -> {pause, 10000};
%% For loading the application, which waits while any other one stops.
usual(load) -> {limit, 2000};

%% Erlang's own epmd in the peer's place.

usual(plain_answer) -> {limit, 2000};
%% It logs each attempt at a session, so it is asked rarely.
usual(plain_retry) -> {pause, 10000};
%% The mesh's names are kept this long, since it may have taken the port during a restart.
usual(plain_keep) -> {limit, 60000};

%% The node's registration.

%% How long net_kernel waits for it during the start.
usual(boot) -> {limit, 2000};
usual(register) -> {limit, 10000};
%% As with erl_epmd, which the peer relies on after its restart.
usual(register_again) -> {pause, 2000};
%% A restarted peer may not know a name's holder, which gets this time to register first.
usual(holder) -> {limit, 2000};
%% Between checks of whether the node holds its name.
usual(standing) -> {pause, 1000};
%% The loser of a name wins while the namesake's peer restarts, although that node still runs.
usual(namesake_restart) -> {pause, 60000};
%% After an outage, the node's own earlier registration may still hold the name.
usual(doubt) -> {pause, 10000};
%% Docker's time to stop. A node that outlives it has ignored SIGTERM.
usual(signal) -> {limit, 10000};

%% The epmd inside a container.

usual(local_answer) -> {pause, 1000};
usual(local_request) -> {pause, 5000};
%% After that epmd has ended.
usual(local_again) -> {pause, 50};

%% A new connection, for which distribution allows 7 s.

%% For the epmd of a node that the mesh lacks.
usual(epmd) -> {limit, 5000};
%% The same for a listing, if the host has mappings and so may have no epmd.
usual(unmapped) -> {pause, 2000};
%% For a host name without which the client cannot go on. It outlasts two dead name servers.
usual(resolve_required) -> {limit, 12000};
%% For a host name that the client can do without.
usual(resolve) -> {limit, 2000};
%% For a name of this host. A name for loopback comes from a file, not from a name server.
usual(resolve_local) -> {limit, 500};
%% For checking a cached port during an outage: at the EPMD port of the node's host, which a
%% firewall may close, or for a mapping at this node's peer, which may be starting.
usual(current_port) -> {limit, 500};
%% For a node's port that may be behind a firewall. It outlasts one lost SYN.
usual(probe) -> {limit, 1500};
%% Distribution connects to a carrier at once, unless it only wanted to know the address.
usual(accept) -> {limit, 10000};
%% For the peer to make a cable. It tries for 5 s.
usual(join) -> {limit, 6500};
%% For a peer on the way that restarts. It leaves distribution half of its time.
usual(outage) -> {limit, 3500};
%% A peer that has not returned in time is not awaited again for this long. Newer releases look a
%% node up twice for one connection, and applications connect to many nodes in turn.
usual(given_up) -> {pause, 10000};
%% For the other node's peer, when it is asked for rules in place of the own.
usual(rules) -> {limit, 500};
%% Between two looks at something that sends no event: an outage, a boot, a lack of descriptors.
usual(poll) -> {pause, 100};

%% A stream.

%% For the relay's greeting at the port for streams.
usual(greeting) -> {limit, 5000};
%% For the other end's first bytes, which a rule may slow down.
usual(opening) -> {limit, 30000};
usual(tick) -> {pause, 500};
usual(heartbeat) -> {pause, 1000};
%% A cable that has missed two heartbeats may lead to a peer that has vanished.
usual(silence) -> {pause, 2000};
%% The relay cannot tell whether the other node runs. If it does, it is back in this time.
usual(grace) -> {limit, 1000};
%% How long the last bytes of a connection may wait for their receiver.
usual(drain) -> {pause, 60000};
%% A socket does not say when its queue gets shorter. The pause doubles up to this.
usual(last_queue_poll) -> {pause, 64};

%% Streams that wait, see epmesh_ways.

%% Between attempts on a closed way. The pause grows with the wait, from the first to the last.
usual(first_scout) -> {pause, 100};
usual(last_scout) -> {pause, 1000};
%% The last if the cables are only silent. The other node is then usually frozen, and each attempt
%% costs two peers a TLS handshake.
usual(last_silent_scout) -> {pause, 15000};
%% An attempt may hang at a peer's old address, so the next one waits no longer for it.
usual(overlap) -> {pause, 1000};
%% Between two searches for reasons to give up.
usual(inquiry) -> {pause, 1000};
%% A node that its running peer has not listed for this long has ended. A living one has registered
%% again several times over, unless it is paused, and then its peer reserves the name.
usual(missing) -> {limit, 8000};

%% The end of the node, see epmesh_flush.

usual(flush) -> {limit, 30000};
usual(flush_stuck) -> {limit, 3000};
usual(flush_poll) -> {pause, 10};

%% Connecting by itself.

%% How long the start waits for the peer, and then for nodes that do not answer.
usual(start) -> {limit, 5000};
%% While the boot is held up.
usual(boot_poll) -> {pause, 5};
usual(connect_tick) -> {pause, 1000};
%% Events are not enough: a very large mesh sends none, and distribution may start later.
usual(refresh) -> {pause, 10000};
%% For a peer to learn the host part of a new node, which saves guessing it.
usual(learn) -> {pause, 1000};
%% For the names of the peers' hosts, from which it is guessed otherwise.
usual(candidates) -> {limit, 2000};
%% An attempt that fails later than this has timed out.
usual(refusal) -> {limit, 3000};
%% Nothing but another attempt shows that a partition has ended.
usual(connect_again) -> {pause, 10000};
%% Both nodes log a refusal, so the pause after one doubles from the first to the last.
usual(first_refused) -> {pause, 5000};
usual(last_refused) -> {pause, 300000};

%% The steps of epmesh:diagnose/1.

usual(dial) -> {limit, 3000};
usual(tls) -> {limit, 3000};
usual(handshake) -> {limit, 3000};
%% For the other node to close a TLS connection first.
usual(linger) -> {pause, 200};

%% The library for epmdless.

%% Between attempts to share a mapping, and between looks at the peers.
usual(share_again) -> {pause, 2000};
%% A long list of peers is fetched less often.
usual(look_per_peer) -> {pause, 50};

%% After a crash of a server, the pause doubles from the first to the last. A server that has run
%% as long as the last has recovered.

usual(first_restart) -> {pause, 100};
usual(last_restart) -> {pause, 30000}.
