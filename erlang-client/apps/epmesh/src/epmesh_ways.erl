%% Decides when the waiting streams of a node dial, and when they give up. It is pure: an event and
%% the time go in, and effects for epmesh_streams come out.
%%
%% Streams wait together if they wait for the same thing, a *way*: this node's own peer, or the peer
%% of the other nodes. While a way is closed, its streams take turns as its one scout:
%%
%%    a ──x                 ──ok                     x: an attempt has failed, so the way is closed
%%    b      ──x                ──ok                 ok: it is open, and the others follow,
%%    c            ──x          ──ok                     four at a time
%%    d                         ──ok
%%         100 ms … 1 s apart
%%
%% News ends a pause at once: the own peer is back, or the mesh lists an awaited node again.
-module(epmesh_ways).

-export([new/0, step/3, deadline/1, awaited/1]).

-export_type([ways/0, event/0, effect/0]).

-import(epmesh_times, [ms/1]).

%% A node's attempts on one way. More would only queue at the peers, and miss their deadline there.
-define(WINDOW, 4).

%% The stream's carrier.
-type id() :: term().

-type event() ::
    {silent | broken, id(), epmesh_inquiry:ends()}
    %% It flows again, or has ended.
    | {done, id()}
    %% cut: a rule keeps this pair of nodes apart.
    | {dialled, id(), cable | cut | failed}
    | {link, IsUp :: boolean()}
    | {listed, Nodes :: [binary()]}
    | {inquired, epmesh_inquiry:facts()}
    | wake.

-type effect() ::
    {dial | give_up, id()}
    | {inquire, epmesh_inquiry:questions()}
    %% The session must soon notice that its peer hangs, or is back.
    | hurry.

-record(stream, {
    ends :: epmesh_inquiry:ends(),
    cause :: silent | broken | cut,
    since :: integer(),
    %% The lowest goes next: a caller to dial, a target to ask for a rule.
    turn = 0 :: non_neg_integer(),
    %% It does not dial before this time, because its attempt is under way, or has just failed.
    busy_until :: integer(),
    is_dialling = false :: boolean(),
    %% Since when the other node's peer runs, and does not list it.
    missing :: integer() | undefined
}).

%% next: when one of its streams may dial. since: the last sign that it may open.
-record(way, {is_open = false :: boolean(), since :: integer(), next :: integer()}).

-type key() :: own | {silent | broken, PeerOrNode :: binary()} | {cut, id()}.

-record(ways, {
    is_linked = true :: boolean(),
    streams = #{} :: #{id() => #stream{}},
    %% Invariant: it has the keys of the callers' ways, and no other.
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
    %% It must not inherit the long pauses of those that have waited before it.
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

%% Ways.

key(_Id, _Stream, #ways{is_linked = false}) -> own;
key(Id, #stream{cause = cut}, _S) -> {cut, Id};
key(_Id, #stream{cause = Cause, ends = #{peer := Peer}}, _S) -> {Cause, Peer};
key(_Id, #stream{cause = Cause, ends = #{other := Other}}, _S) -> {Cause, Other}.

%% Lets the pauses of a stream's way begin again, with a scout at this time or earlier.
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
    %% A cut says nothing about the way of the others. A silent cable carries on after it by itself.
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

%% The session tries to reach the own peer, so that scout is only for a session that cannot.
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

%% The streams that dial now, and when the next one may. A scout may hang at a peer's old address,
%% so it soon counts as failed. The others may only be queueing, and get all their time.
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

%% Reasons to give up. A silent cable may be in a cut, which must hide the other node's end.

inquire(Now, #ways{inquiry = Inquiry, streams = Streams} = S) ->
    case Inquiry of
        running -> {[], S};
        _ when Streams =:= #{} -> {[], S#ways{inquiry = idle}};
        idle -> {[], S#ways{inquiry = {due, Now + ms(inquiry)}}};
        {due, At} when Now < At -> {[], S};
        {due, _} -> ask(S#ways{inquiry = running})
    end.

%% A caller hears of a rule when it dials. A target needs a connection to ask, so they take turns.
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

%% The time of a reservation counts too, so that a reservation does not delay the news of an end.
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

%% Only a target knows the other node's creation. A caller finds a successor when it dials.
has_successor(#{other := Other, creation := Old}, Nodes) ->
    case Nodes of
        #{Other := {creation, New}} -> New =/= Old;
        _ -> false
    end;
has_successor(_Ends, _Nodes) ->
    false.
