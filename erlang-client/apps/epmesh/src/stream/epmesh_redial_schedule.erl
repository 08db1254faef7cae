%% Decides when a node's interrupted streams reconnect, and when they give up. A stream is a
%% resumable distribution connection over a TCP connection (a cable) through the relays of the
%% peers, the epmesh daemons. Only the end that opened a stream (the caller) dials; the other end is
%% the target. The functions are pure: an event and the time go in, and effects for epmesh_streams
%% come out.
%%
%% Streams share a *path* if they wait for the same peer: the local peer, or that of their remote
%% nodes. While a path is closed, its streams take turns to probe it, one at a time:
%%
%%    a ──x                 ──ok                  x: an attempt has failed, so the path is closed
%%    b      ──x                ──ok              ok: the path is open, and the others follow,
%%    c            ──x          ──ok                  four at a time on a fast link
%%    d                         ──ok
%%         100 ms … 1 s apart
%%
%% The backoff ends at once when the local peer is back, or the mesh lists an awaited node again.
-module(epmesh_redial_schedule).

-export([new/0, step/3, deadline/1, awaited/1]).

-export_type([state/0, event/0, effect/0]).

-import(epmesh_times, [ms/1]).

%% The limit for concurrent attempts on an open path. More would queue at the peers and time out.
-define(MAX_ATTEMPTS, 4).
%% On a slow link, an attempt mostly waits for the network, which costs the peers nothing. So one
%% more attempt may run for each ?ATTEMPT_MS of that wait, up to a total of ?MAX_ON_SLOW_LINK.
-define(ATTEMPT_MS, 100).
-define(MAX_ON_SLOW_LINK, 64).

%% Identifies a stream. In production this is the pid of its epmesh_carrier.
-type id() :: term().

-type event() ::
    {silent | broken, id(), epmesh_liveness:ends()}
    %% The stream works again, or has ended.
    | {done, id()}
    %% The relays have connected an attempt, which now needs a round trip to the other node.
    | {connected, id(), RoundTripMs :: non_neg_integer()}
    %% The result of an attempt. cut: a rule blocks traffic between the two nodes.
    | {dialled, id(), cable | cut | failed}
    | {link, IsUp :: boolean()}
    | {listed, Nodes :: [binary()]}
    | {checked, epmesh_liveness:results()}
    | wake.

-type effect() ::
    {dial | give_up, id()}
    | {check_liveness, epmesh_liveness:request()}
    %% Makes epmesh_session check sooner whether the local peer hangs or is back.
    | check_soon.

-record(stream, {
    ends :: epmesh_liveness:ends(),
    cause :: silent | broken | cut,
    since :: integer(),
    %% Round-robin order. The caller with the lowest turn dials next, and the target with the lowest
    %% turn is the next to ask whether a rule has reset it.
    turn = 0 :: non_neg_integer(),
    %% The stream does not dial before this time, because an attempt is running or has just failed.
    busy_until :: integer(),
    is_dialling = false :: boolean(),
    %% The stream's estimate when the relays last connected an attempt.
    round_trip_ms = 0 :: non_neg_integer(),
    %% Since when the remote node has been missing from the list of its peer, while that peer is up.
    missing :: integer() | undefined
}).

%% next: when a stream may next dial on this path. since: when the backoff was last reset.
-record(path, {
    is_open = false :: boolean(),
    since :: integer(),
    next :: integer(),
    %% On an open path, how much longer an attempt takes than on a fast link.
    dial_ms = 0 :: non_neg_integer()
}).

-type key() :: own | {silent | broken, PeerOrNode :: binary()} | {cut, id()}.

-record(state, {
    is_linked = true :: boolean(),
    streams = #{} :: #{id() => #stream{}},
    %% Invariant: holds exactly the paths on which a caller is waiting.
    paths = #{} :: #{key() => #path{}},
    turns = 0 :: non_neg_integer(),
    liveness_check = idle :: idle | running | {due, integer()}
}).

-opaque state() :: #state{}.

-spec new() -> state().
new() -> #state{}.

-spec step(event(), NowMs :: integer(), state()) -> {[effect()], state()}.
step(Event, Now, Before) ->
    {Effects, Changed} = handle(Event, Now, Before),
    {Dials, Dialling} = dial(Now, Changed),
    {Check, After} = check_liveness(Now, Dialling),
    {Effects ++ Dials ++ Check, After}.

%% When the event `wake` is due.
-spec deadline(state()) -> integer() | infinity.
deadline(#state{paths = Paths, liveness_check = Check}) ->
    Dials = [Next || #path{next = Next} <- maps:values(Paths)],
    lists:min([infinity | Dials] ++ [At || {due, At} <- [Check]]).

%% The nodes at the other ends of the waiting streams.
-spec awaited(state()) -> [binary()].
awaited(#state{streams = Streams}) ->
    [Other || #stream{ends = #{other := Other}} <- maps:values(Streams)].

handle({Cause, Id, Ends}, Now, #state{streams = Streams} = S) when
    Cause =:= silent; Cause =:= broken
->
    New = #stream{ends = Ends, cause = Cause, since = Now, busy_until = Now},
    Known = maps:get(Id, Streams, New),
    Waits = put_stream(Id, Known#stream{cause = Cause}, S),
    %% Reset the path's backoff, so that a newly interrupted stream does not inherit a long delay.
    {[check_soon || Cause =:= silent], reset_backoff(Id, Now, Now + ms(first_redial), Waits)};
handle({done, Id}, _Now, S) ->
    {[], remove([Id], S)};
%% The attempt no longer loads the peers, so on a slow link the next stream need not wait for it.
handle({connected, Id, RoundTripMs}, Now, #state{streams = Streams} = S) ->
    case Streams of
        #{Id := #stream{is_dialling = true, busy_until = Until} = Before} ->
            Stream = Before#stream{round_trip_ms = RoundTripMs},
            Busy = max(Until, Now + RoundTripMs),
            {[], put_stream(Id, Stream#stream{is_dialling = false, busy_until = Busy}, S)};
        _ ->
            {[], S}
    end;
handle({dialled, Id, Result}, Now, #state{streams = Streams} = S) ->
    case Streams of
        #{Id := Stream} -> {[], dialled(Result, Id, Stream, Now, S)};
        _ -> {[], S}
    end;
handle({link, IsUp}, _Now, #state{is_linked = IsUp} = S) ->
    {[], S};
handle({link, IsUp}, _Now, S) ->
    {[], S#state{is_linked = IsUp, paths = #{}}};
handle({listed, Nodes}, Now, #state{streams = Streams} = S) ->
    Update = fun(Id, #stream{ends = #{other := Other}} = Stream, Acc) ->
        case lists:member(Other, Nodes) of
            true -> reset_backoff(Id, Now, Now, put_stream(Id, Stream#stream{turn = 0}, Acc));
            false -> Acc
        end
    end,
    {[], maps:fold(Update, S, Streams)};
handle({checked, Results}, Now, #state{streams = Before} = S) ->
    Streams = maps:map(fun(_, Stream) -> note_missing(Stream, Results, Now) end, Before),
    Ended = [Id || {Id, Stream} <- maps:to_list(Streams), has_ended(Id, Stream, Results, Now)],
    Idle = S#state{streams = Streams, liveness_check = idle},
    {[{give_up, Id} || Id <- Ended], remove(Ended, Idle)};
handle(wake, _Now, S) ->
    {[], S}.

put_stream(Id, Stream, #state{streams = Streams} = S) -> S#state{streams = Streams#{Id => Stream}}.

remove(Ids, #state{streams = Streams} = S) -> S#state{streams = maps:without(Ids, Streams)}.

%% Paths and their backoff.

key(_Id, _Stream, #state{is_linked = false}) -> own;
key(Id, #stream{cause = cut}, _S) -> {cut, Id};
key(_Id, #stream{cause = Cause, ends = #{peer := Peer}}, _S) -> {Cause, Peer};
key(_Id, #stream{cause = Cause, ends = #{other := Other}}, _S) -> {Cause, Other}.

%% Resets the backoff of a stream's closed path, and schedules a probe for Latest or earlier.
reset_backoff(Id, Now, Latest, #state{streams = Streams, paths = Paths} = S) ->
    Key = key(Id, map_get(Id, Streams), S),
    case Paths of
        #{Key := #path{is_open = false, next = Next}} ->
            S#state{paths = Paths#{Key := #path{since = Now, next = min(Next, Latest)}}};
        _ ->
            S
    end.

dialled(cable, Id, Stream, Now, #state{paths = Paths} = S) ->
    DialMs = epmesh_round_trip:dial_ms(Stream#stream.round_trip_ms),
    Open = #path{is_open = true, since = Now, next = Now, dial_ms = DialMs},
    remove([Id], S#state{paths = Paths#{key(Id, Stream, S) => Open}});
dialled(Refusal, Id, #stream{cause = Before} = Stream, Now, #state{paths = Paths} = S) ->
    %% A cut affects only this pair of nodes, so the stream gets a separate path. A silent stream
    %% stays `silent`, because its cable continues by itself when the cut ends.
    Refused = Stream#stream{
        cause = cause(Before, Refusal), is_dialling = false, busy_until = Now + ms(first_redial)
    },
    Key = key(Id, Refused, S),
    #path{since = Since} = maps:get(Key, Paths, #path{since = Now, next = Now}),
    Closed = #path{since = Since, next = Now + pause(Key, Now - Since)},
    put_stream(Id, Refused, S#state{paths = Paths#{Key => Closed}}).

cause(silent, _Refusal) -> silent;
cause(_Before, cut) -> cut;
cause(_Before, failed) -> broken.

%% The delay until the next probe. The session already reconnects to the local peer, so that path
%% is probed slowly, only in case the session cannot connect.
pause(own, _WaitedMs) -> ms(last_redial);
pause({silent, _}, WaitedMs) -> between(ms(first_redial), WaitedMs, ms(last_silent_redial));
pause(_Key, WaitedMs) -> between(ms(first_redial), WaitedMs div 8, ms(last_redial)).

between(Min, Value, Max) -> max(Min, min(Value, Max)).

dial(Now, #state{streams = Streams, paths = Before} = S) ->
    Group = fun({_Turn, Id, Stream}, Groups) ->
        Key = key(Id, Stream, S),
        Groups#{Key => [{Id, Stream} | maps:get(Key, Groups, [])]}
    end,
    Advance = fun(Key, Members, {Earlier, Paths}) ->
        Path = maps:get(Key, Before, #path{since = Now, next = Now}),
        {Free, Busy} = lists:partition(fun({_, It}) -> It#stream.busy_until =< Now end, Members),
        {Due, Next} = due(Key, Path, Free, [Stream || {_, Stream} <- Busy], Now),
        {Earlier ++ Due, Paths#{Key => Path#path{next = Next}}}
    end,
    Groups = lists:foldr(Group, #{}, in_turn(caller, Streams)),
    {Dials, Paths} = maps:fold(Advance, {[], #{}}, Groups),
    Begin = fun({Id, Stream}, Acc) -> take_turn(Id, Stream#stream{is_dialling = true}, Acc) end,
    {[{dial, Id} || {Id, _} <- Dials], lists:foldl(Begin, S#state{paths = Paths}, Dials)}.

%% Returns the streams that dial now, and when the next may. A probe may hang at a peer's old
%% address, so it soon counts as failed. Attempts on an open path may only be queued, so they get
%% the full timeout.
due(_Key, #path{is_open = true, dial_ms = DialMs}, Free, Busy, Now) ->
    Limit = min(?MAX_ATTEMPTS + DialMs div ?ATTEMPT_MS, ?MAX_ON_SLOW_LINK),
    Room = max(0, Limit - length([It || #stream{is_dialling = true} = It <- Busy])),
    Until = Now + ms(join) + DialMs,
    Due = [{Id, It#stream{busy_until = Until}} || {Id, It} <- lists:sublist(Free, Room)],
    {Due, first_free(Busy ++ [It || {_, It} <- Due])};
due(_Key, #path{next = Next}, _Free, _Busy, Now) when Now < Next ->
    {[], Next};
due(Key, #path{since = Since}, [{Id, Probe} | _], _Busy, Now) ->
    Next = Now + max(ms(overlap), pause(Key, Now - Since)),
    {[{Id, Probe#stream{busy_until = Now + ms(overlap)}}], Next};
due(_Key, _Path, [], Busy, _Now) ->
    {[], first_free(Busy)}.

first_free(Streams) -> lists:min([Until || #stream{busy_until = Until} <- Streams]).

in_turn(Role, Streams) ->
    lists:sort([
        {Turn, Id, Stream}
     || {Id, #stream{turn = Turn, ends = #{role := Its}} = Stream} <- maps:to_list(Streams),
        Its =:= Role
    ]).

take_turn(Id, Stream, #state{turns = Turns} = S) ->
    put_stream(Id, Stream#stream{turn = Turns + 1}, S#state{turns = Turns + 1}).

%% Checking whether streams should give up. Silent streams are only checked for a timeout: they may
%% be cut by a rule, and a simulated partition must not reveal that the other node has stopped.

check_liveness(Now, #state{liveness_check = Check, streams = Streams} = S) ->
    case Check of
        running -> {[], S};
        _ when Streams =:= #{} -> {[], S#state{liveness_check = idle}};
        idle -> {[], S#state{liveness_check = {due, Now + ms(liveness_check)}}};
        {due, At} when Now < At -> {[], S};
        {due, _} -> ask(S#state{liveness_check = running})
    end.

%% A caller learns of a reset rule when it dials. A target must open a connection to the peer to
%% ask, so the targets take turns.
ask(#state{streams = Streams, is_linked = IsLinked} = S) ->
    IsBroken = fun(_Id, #stream{cause = Cause}) -> IsLinked andalso Cause =/= silent end,
    Broken = maps:filter(IsBroken, Streams),
    Targets = in_turn(target, Broken),
    Request = #{
        nodes => [Ends || #stream{ends = #{peer := _} = Ends} <- maps:values(Broken)],
        rules => [{Id, Ends} || {_, Id, #stream{ends = Ends}} <- Targets]
    },
    Effects = [check_soon || map_size(Broken) < map_size(Streams)] ++ [{check_liveness, Request}],
    case Targets of
        [{_, Id, First} | _] -> {Effects, take_turn(Id, First, S)};
        [] -> {Effects, S}
    end.

%% Records since when the remote node is unlisted. Time during which its peer reserves the name
%% counts too, so that the stream can give up as soon as the reservation ends.
note_missing(#stream{ends = #{other := Other}, missing = Since} = Stream, #{nodes := Nodes}, Now) ->
    case lists:member(maps:get(Other, Nodes, unknown), [missing, reserved]) of
        true when Since =:= undefined -> Stream#stream{missing = Now};
        true -> Stream;
        false -> Stream#stream{missing = undefined}
    end.

has_ended(Id, #stream{ends = Ends, since = Since, missing = Missing}, Results, Now) ->
    #{timeout := TimeoutMs, nodes := Nodes, reset := Reset} = Results,
    IsMissing = maps:get(map_get(other, Ends), Nodes, unknown) =:= missing,
    Now - Since > TimeoutMs orelse lists:member(Id, Reset) orelse
        (IsMissing andalso Now - Missing >= ms(missing)) orelse has_restarted(Ends, Nodes).

%% Whether the remote node has restarted, as shown by a new creation. Only a target knows the old
%% creation. A caller discovers a restart when it dials.
has_restarted(#{other := Other, creation := Old}, Nodes) ->
    case Nodes of
        #{Other := {creation, New}} -> New =/= Old;
        _ -> false
    end;
has_restarted(_Ends, _Nodes) ->
    false.
