%% Decides when a node's interrupted streams reconnect, and when they give up. A stream is a
%% resumable distribution connection over a TCP connection (a cable) through the relays of the
%% peers, the epmesh daemons. Only the end that opened a stream (the caller) dials; the other end is
%% the target. The functions are pure: an event and the time go in, and effects for epmesh_streams
%% come out.
%%
%% Streams share a *route* if they wait for the same peer: the local peer, or that of their remote
%% nodes. While a route is closed, its streams take turns to probe it, one at a time:
%%
%%    a ──x                 ──ok                  x: an attempt has failed, so the route is closed
%%    b      ──x                ──ok              ok: the route is open, and the others follow,
%%    c            ──x          ──ok                  four at a time
%%    d                         ──ok
%%         100 ms … 1 s apart
%%
%% The backoff ends at once when the local peer is back, or the mesh lists an awaited node again.
-module(epmesh_ways).

-export([new/0, step/3, deadline/1, awaited/1]).

-export_type([ways/0, event/0, effect/0]).

-import(epmesh_times, [ms/1]).

%% The limit for concurrent attempts on an open route. More would queue at the peers and time out.
-define(WINDOW, 4).

%% Identifies a stream. In production this is the pid of its epmesh_carrier.
-type id() :: term().

-type event() ::
    {silent | broken, id(), epmesh_inquiry:ends()}
    %% The stream works again, or has ended.
    | {done, id()}
    %% The result of an attempt. cut: a rule blocks traffic between the two nodes.
    | {dialled, id(), cable | cut | failed}
    | {link, IsUp :: boolean()}
    | {listed, Nodes :: [binary()]}
    | {inquired, epmesh_inquiry:facts()}
    | wake.

-type effect() ::
    {dial | give_up, id()}
    | {inquire, epmesh_inquiry:questions()}
    %% Makes epmesh_session check sooner whether the local peer hangs or is back.
    | hurry.

-record(stream, {
    ends :: epmesh_inquiry:ends(),
    cause :: silent | broken | cut,
    since :: integer(),
    %% Round-robin order. The caller with the lowest turn dials next, and the target with the lowest
    %% turn is the next to ask whether a rule has reset it.
    turn = 0 :: non_neg_integer(),
    %% The stream does not dial before this time, because an attempt is running or has just failed.
    busy_until :: integer(),
    is_dialling = false :: boolean(),
    %% Since when the remote node has been missing from the list of its peer, while that peer is up.
    missing :: integer() | undefined
}).

%% next: when a stream may next dial on this route. since: when the backoff was last reset.
-record(way, {is_open = false :: boolean(), since :: integer(), next :: integer()}).

-type key() :: own | {silent | broken, PeerOrNode :: binary()} | {cut, id()}.

-record(ways, {
    is_linked = true :: boolean(),
    streams = #{} :: #{id() => #stream{}},
    %% Invariant: holds exactly the routes on which a caller is waiting.
    ways = #{} :: #{key() => #way{}},
    turns = 0 :: non_neg_integer(),
    inquiry = idle :: idle | running | {due, integer()}
}).

-opaque ways() :: #ways{}.

-spec new() -> ways().
new() -> #ways{}.

-spec step(event(), NowMs :: integer(), ways()) -> {[effect()], ways()}.
step(Event, Now, Before) ->
    {Effects, Changed} = handle(Event, Now, Before),
    {Dials, Dialling} = dial(Now, Changed),
    {Inquiry, After} = inquire(Now, Dialling),
    {Effects ++ Dials ++ Inquiry, After}.

%% When the event `wake` is due.
-spec deadline(ways()) -> integer() | infinity.
deadline(#ways{ways = Ways, inquiry = Inquiry}) ->
    Dials = [Next || #way{next = Next} <- maps:values(Ways)],
    lists:min([infinity | Dials] ++ [At || {due, At} <- [Inquiry]]).

%% The nodes at the other ends of the waiting streams.
-spec awaited(ways()) -> [binary()].
awaited(#ways{streams = Streams}) ->
    [Other || #stream{ends = #{other := Other}} <- maps:values(Streams)].

handle({Cause, Id, Ends}, Now, #ways{streams = Streams} = S) when
    Cause =:= silent; Cause =:= broken
->
    New = #stream{ends = Ends, cause = Cause, since = Now, busy_until = Now},
    Known = maps:get(Id, Streams, New),
    Waits = put_stream(Id, Known#stream{cause = Cause}, S),
    %% Reset the route's backoff, so that a newly interrupted stream does not inherit a long delay.
    {[hurry || Cause =:= silent], renew(Id, Now, Now + ms(first_scout), Waits)};
handle({done, Id}, _Now, S) ->
    {[], remove([Id], S)};
handle({dialled, Id, Result}, Now, #ways{streams = Streams} = S) ->
    case Streams of
        #{Id := Stream} -> {[], dialled(Result, Id, Stream, Now, S)};
        _ -> {[], S}
    end;
handle({link, IsUp}, _Now, #ways{is_linked = IsUp} = S) ->
    {[], S};
handle({link, IsUp}, _Now, S) ->
    {[], S#ways{is_linked = IsUp, ways = #{}}};
handle({listed, Nodes}, Now, #ways{streams = Streams} = S) ->
    News = fun(Id, #stream{ends = #{other := Other}} = Stream, Acc) ->
        case lists:member(Other, Nodes) of
            true -> renew(Id, Now, Now, put_stream(Id, Stream#stream{turn = 0}, Acc));
            false -> Acc
        end
    end,
    {[], maps:fold(News, S, Streams)};
handle({inquired, Facts}, Now, #ways{streams = Before} = S) ->
    Streams = maps:map(fun(_, Stream) -> note_missing(Stream, Facts, Now) end, Before),
    Ended = [Id || {Id, Stream} <- maps:to_list(Streams), has_ended(Id, Stream, Facts, Now)],
    {[{give_up, Id} || Id <- Ended], remove(Ended, S#ways{streams = Streams, inquiry = idle})};
handle(wake, _Now, S) ->
    {[], S}.

put_stream(Id, Stream, #ways{streams = Streams} = S) -> S#ways{streams = Streams#{Id => Stream}}.

remove(Ids, #ways{streams = Streams} = S) -> S#ways{streams = maps:without(Ids, Streams)}.

%% Routes and their backoff.

key(_Id, _Stream, #ways{is_linked = false}) -> own;
key(Id, #stream{cause = cut}, _S) -> {cut, Id};
key(_Id, #stream{cause = Cause, ends = #{peer := Peer}}, _S) -> {Cause, Peer};
key(_Id, #stream{cause = Cause, ends = #{other := Other}}, _S) -> {Cause, Other}.

%% Resets the backoff of a stream's closed route, and schedules a probe for Latest or earlier.
renew(Id, Now, Latest, #ways{streams = Streams, ways = Ways} = S) ->
    Key = key(Id, map_get(Id, Streams), S),
    case Ways of
        #{Key := #way{is_open = false, next = Next}} ->
            S#ways{ways = Ways#{Key := #way{since = Now, next = min(Next, Latest)}}};
        _ ->
            S
    end.

dialled(cable, Id, Stream, Now, #ways{ways = Ways} = S) ->
    Open = #way{is_open = true, since = Now, next = Now},
    remove([Id], S#ways{ways = Ways#{key(Id, Stream, S) => Open}});
dialled(Refusal, Id, #stream{cause = Before} = Stream, Now, #ways{ways = Ways} = S) ->
    %% A cut affects only this pair of nodes, so the stream gets a separate route. A silent stream
    %% stays `silent`, because its cable continues by itself when the cut ends.
    Refused = Stream#stream{
        cause = cause(Before, Refusal), is_dialling = false, busy_until = Now + ms(first_scout)
    },
    Key = key(Id, Refused, S),
    #way{since = Since} = maps:get(Key, Ways, #way{since = Now, next = Now}),
    Closed = #way{since = Since, next = Now + pause(Key, Now - Since)},
    put_stream(Id, Refused, S#ways{ways = Ways#{Key => Closed}}).

cause(silent, _Refusal) -> silent;
cause(_Before, cut) -> cut;
cause(_Before, failed) -> broken.

%% The delay until the next probe. The session already reconnects to the local peer, so that route
%% is probed slowly, only in case the session cannot connect.
pause(own, _WaitedMs) -> ms(last_scout);
pause({silent, _}, WaitedMs) -> between(ms(first_scout), WaitedMs, ms(last_silent_scout));
pause(_Key, WaitedMs) -> between(ms(first_scout), WaitedMs div 8, ms(last_scout)).

between(Least, Value, Most) -> max(Least, min(Value, Most)).

dial(Now, #ways{streams = Streams, ways = Before} = S) ->
    Group = fun({_Turn, Id, Stream}, Groups) ->
        Key = key(Id, Stream, S),
        Groups#{Key => [{Id, Stream} | maps:get(Key, Groups, [])]}
    end,
    Advance = fun(Key, Members, {Earlier, Ways}) ->
        Way = maps:get(Key, Before, #way{since = Now, next = Now}),
        {Free, Busy} = lists:partition(fun({_, It}) -> It#stream.busy_until =< Now end, Members),
        {Due, Next} = due(Key, Way, Free, [Stream || {_, Stream} <- Busy], Now),
        {Earlier ++ Due, Ways#{Key => Way#way{next = Next}}}
    end,
    Groups = lists:foldr(Group, #{}, in_turn(caller, Streams)),
    {Dials, Ways} = maps:fold(Advance, {[], #{}}, Groups),
    Begin = fun({Id, Stream}, Acc) -> take_turn(Id, Stream#stream{is_dialling = true}, Acc) end,
    {[{dial, Id} || {Id, _} <- Dials], lists:foldl(Begin, S#ways{ways = Ways}, Dials)}.

%% Returns the streams that dial now, and when the next may. A probe may hang at a peer's old
%% address, so it soon counts as failed. Attempts on an open route may only be queued, so they get
%% the full timeout.
due(_Key, #way{is_open = true}, Free, Busy, Now) ->
    Room = max(0, ?WINDOW - length([It || #stream{is_dialling = true} = It <- Busy])),
    Due = [{Id, It#stream{busy_until = Now + ms(join)}} || {Id, It} <- lists:sublist(Free, Room)],
    {Due, first_free(Busy ++ [It || {_, It} <- Due])};
due(_Key, #way{next = Next}, _Free, _Busy, Now) when Now < Next ->
    {[], Next};
due(Key, #way{since = Since}, [{Id, Scout} | _], _Busy, Now) ->
    Next = Now + max(ms(overlap), pause(Key, Now - Since)),
    {[{Id, Scout#stream{busy_until = Now + ms(overlap)}}], Next};
due(_Key, _Way, [], Busy, _Now) ->
    {[], first_free(Busy)}.

first_free(Streams) -> lists:min([Until || #stream{busy_until = Until} <- Streams]).

in_turn(Role, Streams) ->
    lists:sort([
        {Turn, Id, Stream}
     || {Id, #stream{turn = Turn, ends = #{role := Its}} = Stream} <- maps:to_list(Streams),
        Its =:= Role
    ]).

take_turn(Id, Stream, #ways{turns = Turns} = S) ->
    put_stream(Id, Stream#stream{turn = Turns + 1}, S#ways{turns = Turns + 1}).

%% Checking whether streams should give up. Silent streams are only checked for a timeout: they may
%% be cut by a rule, and a simulated partition must not reveal that the other node has stopped.

inquire(Now, #ways{inquiry = Inquiry, streams = Streams} = S) ->
    case Inquiry of
        running -> {[], S};
        _ when Streams =:= #{} -> {[], S#ways{inquiry = idle}};
        idle -> {[], S#ways{inquiry = {due, Now + ms(inquiry)}}};
        {due, At} when Now < At -> {[], S};
        {due, _} -> ask(S#ways{inquiry = running})
    end.

%% A caller learns of a reset rule when it dials. A target must open a connection to the peer to
%% ask, so the targets take turns.
ask(#ways{streams = Streams, is_linked = IsLinked} = S) ->
    IsBroken = fun(_Id, #stream{cause = Cause}) -> IsLinked andalso Cause =/= silent end,
    Broken = maps:filter(IsBroken, Streams),
    Targets = in_turn(target, Broken),
    Questions = #{
        nodes => [Ends || #stream{ends = #{peer := _} = Ends} <- maps:values(Broken)],
        rules => [{Id, Ends} || {_, Id, #stream{ends = Ends}} <- Targets]
    },
    Effects = [hurry || map_size(Broken) < map_size(Streams)] ++ [{inquire, Questions}],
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

has_ended(Id, #stream{ends = Ends, since = Since, missing = Missing}, Facts, Now) ->
    #{patience := PatienceMs, nodes := Nodes, reset := Reset} = Facts,
    IsMissing = maps:get(map_get(other, Ends), Nodes, unknown) =:= missing,
    Now - Since > PatienceMs orelse lists:member(Id, Reset) orelse
        (IsMissing andalso Now - Missing >= ms(missing)) orelse has_successor(Ends, Nodes).

%% Whether the remote node has restarted, as shown by a new creation. Only a target knows the old
%% creation. A caller discovers a restart when it dials.
has_successor(#{other := Other, creation := Old}, Nodes) ->
    case Nodes of
        #{Other := {creation, New}} -> New =/= Old;
        _ -> false
    end;
has_successor(_Ends, _Nodes) ->
    false.
