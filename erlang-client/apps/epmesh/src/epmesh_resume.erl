%% What a stream does while it waits: the caller dials, and both ends look for reasons to give up.
%% That takes time, so epmesh_carrier runs it in processes whose exit reason is the result.
-module(epmesh_resume).

-export([locate/1, slowdown/1, run/2]).

-export_type([ends/0]).

-define(DIAL_MS, epmesh_times:ms(join)).
-define(ASK_MS, epmesh_times:ms(ask)).
%% Inquiries, a second apart, in which a running node finds its restarted peer and registers.
-define(MOST_MISSES, (epmesh_times:ms(missing) div 1000)).
%% Each question costs a connection. Hundreds of streams at full rate would take the processor from
%% the peer that they wait for.
-define(STREAMS_AT_FULL_RATE, 8).
-define(FULL_RATE_MS, 2000).
-define(MOST_SLOWDOWN, 4).

-type ends() :: #{
    role := caller | target,
    key := epmesh_opening:key(),
    own := binary(),
    other := binary(),
    %% Whether the other end is behind a forwarded port, which may close while that node runs.
    forwarded := boolean(),
    %% That of the other node. Only a target knows it.
    creation => non_neg_integer(),
    %% Where the other node was last registered, and how often it has been missed there since.
    peer => binary(),
    misses => non_neg_integer(),
    slowdown => pos_integer(),
    %% Whether the last inquiry has found this node without its own peer.
    lacks_peer => boolean()
}.

%% Notes where the other node is registered. To be called while the stream flows.
-spec locate(ends()) -> ends().
locate(#{other := Other} = Before) ->
    Ends = maps:without([slowdown, lacks_peer], Before),
    case epmesh_names:info(Other) of
        #{source := live, peer := Peer, creation := Creation} when is_binary(Peer) ->
            case maps:get(creation, Ends, Creation) of
                Creation -> Ends#{peer => Peer, misses => 0};
                _ -> maps:remove(peer, Ends)
            end;
        _ ->
            Ends#{misses => 0}
    end.

%% By this factor the pauses between dials, and between inquiries, are longer.
-spec slowdown(ends()) -> pos_integer().
slowdown(#{misses := Misses}) when Misses > 0 -> 1;
slowdown(Ends) -> maps:get(slowdown, Ends, 1).

-spec run(dial | inquire, [term()]) -> no_return().
run(dial, [Ends, Carrier]) -> exit(again(dial(Ends, Carrier)));
run(inquire, [Ends, IsBroken, QuietMs]) -> exit(inquire(Ends, IsBroken, QuietMs)).

%% A node with few streams can afford to dial more often.
again(later) -> {later, maps:get(streams, epmesh_roster:info()) =< ?STREAMS_AT_FULL_RATE};
again(Result) -> Result.

dial(#{own := Own, other := Other, key := Key}, Carrier) ->
    case epmesh_exchange:stream(Own, Other, resume, ?DIAL_MS) of
        {stream, Socket, Early} ->
            case epmesh_opening:challenge(Socket, Early, Key) of
                {ok, Nonces, Input} ->
                    gen_tcp:controlling_process(Socket, Carrier) =:= ok andalso
                        {cable, Socket, Nonces, Input};
                unknown ->
                    unknown(lookup(Other));
                {error, reset} ->
                    ended;
                {error, _} ->
                    later
            end;
        NoCable ->
            verdict(NoCable)
    end.

%% A namesake on another host wins the name while the target's peer is down.
unknown(#{conflicting := true}) -> later;
unknown(_) -> ended.

verdict({ended, _Socket, _}) -> ended;
verdict({error, {unknown_type, _}}) -> ended;
verdict(_) -> later.

%% A cable that is only silent may be in a cut, which must hide the other node's end.
inquire(Before, IsBroken, QuietMs) ->
    Ends = Before#{lacks_peer => maps:get(link, epmesh_session:info()) =/= up},
    case QuietMs > patience_ms() orelse (IsBroken andalso is_reset(Ends)) of
        true -> ended;
        false when IsBroken -> look_for(slow_down(Ends, QuietMs));
        false -> {waiting, slow_down(Ends, QuietMs)}
    end.

slow_down(Ends, QuietMs) when QuietMs < ?FULL_RATE_MS ->
    Ends;
slow_down(Ends, _QuietMs) ->
    Others = max(0, maps:get(streams, epmesh_roster:info()) - 1),
    Ends#{slowdown => min(?MOST_SLOWDOWN, 1 + Others div ?STREAMS_AT_FULL_RATE)}.

%% Distribution gives up first. This ends a stream that is too full to see that, or that cannot
%% deliver its end.
patience_ms() ->
    case net_kernel:get_net_ticktime() of
        Seconds when is_integer(Seconds) -> 1500 * Seconds;
        {ongoing_change_to, _} -> infinity;
        ignored -> 0
    end.

%% A caller learns this when it dials.
is_reset(#{role := target, own := Own, other := Other}) ->
    verdict(epmesh_exchange:stream(Own, Other, ask, ?ASK_MS)) =:= ended;
is_reset(#{role := caller}) ->
    false.

%% No relay has seen the end of a node that ended during the outage.
look_for(#{other := Other, peer := Peer, misses := Misses} = Ends) ->
    case {lookup(Other), Ends} of
        {#{source := live, conflicting := false, creation := New}, #{creation := Old}} when
            is_integer(New), New =/= Old
        ->
            ended;
        {Entry, _} ->
            IsLast = Misses + 1 >= ?MOST_MISSES,
            case is_missing(Entry) andalso is_up(Peer) of
                true when IsLast -> ended;
                true -> {waiting, Ends#{misses := Misses + 1}};
                false -> {waiting, Ends#{misses := 0}}
            end
    end;
look_for(NeverRegistered) ->
    {waiting, NeverRegistered}.

is_missing(#{source := Source}) -> Source =:= static;
is_missing(Entry) -> Entry =:= not_found.

lookup(Node) ->
    case epmesh_exchange:ask(<<>>, {lookup, Node}, ?ASK_MS) of
        {ok, {_, _, Record}} -> epmesh_codec:node_info(Record);
        {ok, undefined} -> not_found;
        {error, _} -> no_answer
    end.

is_up(Peer) ->
    case epmesh_session:request(peers, ?ASK_MS) of
        {ok, Peers} -> [Id || #{id := Id, state := up} <- Peers, Id =:= Peer] =/= [];
        {error, _} -> false
    end.
