%% Simulates nodes on two hosts in virtual time. Their streams (resumable connections) run the real
%% epmesh_stream, epmesh_resume and epmesh_reconnect. This module simulates the rest: the proxy
%% processes (carriers), the TCP connections (cables), the sessions and the daemons (peers).
%%
%% A node is {Host, N}, a stream is {Caller, Target}, and an end is {Stream, caller | target}. At
%% random ticks each end sends the next number, and it checks that the other end's arrive in order.
-module(epmesh_model).

-export([new/1, run/2, fault/2, statuses/1, attempts/1, undelivered/1]).

%% How long a connection attempt takes to fail if a peer hangs.
-define(HUNG_MS, 6500).

-record(side, {resume, stream, cable, is_heard = false}).
%% mute: one of the cable's peers hangs, and the listed events are held back. lost: the hanging peer
%% was replaced, so the cable drops everything.
-record(cable, {stream, state = open :: open | {mute, list()} | lost | reset, arrives = 0}).

-record(world, {
    now = 0,
    events = gb_sets:new(),
    count = 0,
    peers = #{1 => up, 2 => up},
    %% The state of each node: linked (it has a session with its peer), unlinked or ended.
    nodes,
    reconnect,
    sides = #{},
    cables = #{},
    sent = #{},
    got = #{},
    is_sending = true,
    attempts = 0
}).

-opaque world() :: #world{}.
-type name() :: {Host :: 1..2, pos_integer()}.
-type fault() ::
    {stop | hang | continue, Host :: 1..2}
    %% Starts a peer. The flag says whether other nodes get updates for the names on its host.
    | {start, Host :: 1..2, HasUpdates :: boolean()}
    | {break, Percent :: 1..100}
    | {kill, name()}
    | stop_sending.

-export_type([world/0]).

-spec new(Streams :: [{name(), name()}]) -> world().
new(Streams) ->
    Nodes = lists:usort([Node || {Caller, Target} <- Streams, Node <- [Caller, Target]]),
    Each = fun(Value) -> maps:from_list([{Node, Value} || Node <- Nodes]) end,
    World = #world{nodes = Each(linked), reconnect = Each(epmesh_reconnect:new())},
    lists:foldl(fun open/2, World, Streams).

open(Stream, Before) ->
    {Cable, World} = new_cable(Stream, Before),
    Add = fun(End, W) ->
        Resume = epmesh_resume:new(Cable, false),
        Side = #side{resume = Resume, stream = epmesh_stream:new(), cable = Cable},
        later(rand:uniform(500), {tick, End}, put_side(End, Side, W))
    end,
    lists:foldl(Add, World, [{Stream, caller}, {Stream, target}]).

-spec run(Ms :: non_neg_integer(), world()) -> world().
run(Ms, #world{now = Now} = W) ->
    until(Now + Ms, W).

until(End, #world{events = Events} = W) ->
    case gb_sets:is_empty(Events) orelse gb_sets:take_smallest(Events) of
        {{At, _, Event}, Rest} when At =< End ->
            until(End, handle(Event, W#world{now = At, events = Rest}));
        _ ->
            W#world{now = End}
    end.

later(Ms, Event, #world{now = Now, events = Events, count = Count} = W) ->
    W#world{events = gb_sets:add({Now + Ms, Count, Event}, Events), count = Count + 1}.

%% Accessors for the tests.

-spec statuses(world()) -> #{{name(), name()} => [epmesh_resume:status()]}.
statuses(#world{sides = Sides} = W) ->
    Add = fun({Stream, _} = End, #side{resume = Resume}, All) ->
        Own = [epmesh_resume:status(Resume) || is_running(End, W)],
        All#{Stream => Own ++ maps:get(Stream, All, [])}
    end,
    maps:fold(Add, #{}, Sides).

-spec attempts(world()) -> non_neg_integer().
attempts(#world{attempts = Attempts}) -> Attempts.

-spec undelivered(world()) -> [{name(), name()}].
undelivered(#world{sent = Sent, got = Got}) ->
    [S || {{S, _} = End, Count} <- maps:to_list(Sent), maps:get(other(End), Got, 0) =/= Count].

%% Faults.

-spec fault(fault(), world()) -> world().
fault({stop, Host}, W) ->
    set_links(Host, unlinked, 0, each_cable(Host, fun reset/2, set_peer(Host, down, W)));
fault({hang, Host}, W) ->
    Mute = fun(Cable, Acc) -> change_cable(Cable, fun(open) -> {mute, []}; (S) -> S end, Acc) end,
    later(4000, {notice_hang, Host}, each_cable(Host, Mute, set_peer(Host, hung, W)));
fault({continue, Host}, W) ->
    set_links(Host, {linked, true}, 300, each_cable(Host, fun unmute/2, set_peer(Host, up, W)));
fault({start, Host, HasUpdates}, W) ->
    %% A peer that hung returns at another address, so nothing resets its cables.
    Lose = fun(Cable, Acc) -> change_cable(Cable, fun({mute, _}) -> lost; (S) -> S end, Acc) end,
    Started = set_links(Host, unlinked, 0, each_cable(Host, Lose, set_peer(Host, up, W))),
    set_links(Host, {linked, HasUpdates}, 300, Started);
fault({break, Percent}, #world{cables = Cables} = W) ->
    lists:foldl(fun reset/2, W, [C || C <- maps:keys(Cables), rand:uniform(100) =< Percent]);
fault({kill, Node}, #world{nodes = Nodes, sides = Sides} = W) ->
    Close = fun
        (End, #side{cable = Cable}, Acc) when Cable =/= none ->
            case node_of(End) of
                Node -> pass(Cable, End, {notice, closed}, Acc);
                _ -> Acc
            end;
        (_End, _Side, Acc) ->
            Acc
    end,
    maps:fold(Close, W#world{nodes = Nodes#{Node := ended}}, Sides);
fault(stop_sending, W) ->
    W#world{is_sending = false}.

set_peer(Host, State, #world{peers = Peers} = W) -> W#world{peers = Peers#{Host := State}}.

set_links(Host, Link, WithinMs, #world{nodes = Nodes} = W) ->
    Plan = fun(Node, Acc) -> later(rand:uniform(WithinMs + 1) - 1, {link, Node, Link}, Acc) end,
    lists:foldl(Plan, W, [Node || {Its, _} = Node <- maps:keys(Nodes), Its =:= Host]).

%% Cables.

new_cable(Stream, #world{cables = Cables, count = Id} = W) ->
    {Id, W#world{cables = Cables#{Id => #cable{stream = Stream}}, count = Id + 1}}.

each_cable(Host, Change, #world{cables = Cables} = W) ->
    Ids = [Id || {Id, #cable{stream = S}} <- maps:to_list(Cables), lists:member(Host, hosts(S))],
    lists:foldl(Change, W, Ids).

change_cable(Id, Change, #world{cables = Cables} = W) ->
    #{Id := #cable{state = State} = Cable} = Cables,
    W#world{cables = Cables#{Id := Cable#cable{state = Change(State)}}}.

%% Resets a cable. Bytes in flight are lost, and each end notices after its own random delay.
reset(Id, #world{cables = Cables} = W) ->
    case Cables of
        #{Id := #cable{state = State, stream = Stream}} when State =/= lost, State =/= reset ->
            Tell = fun(Role, Acc) -> later(rand:uniform(20), {reset, Id, {Stream, Role}}, Acc) end,
            lists:foldl(Tell, change_cable(Id, fun(_) -> reset end, W), [caller, target]);
        _ ->
            W
    end.

unmute(Id, #world{cables = Cables} = W) ->
    case Cables of
        #{Id := #cable{state = {mute, Held}}} ->
            Open = change_cable(Id, fun(_) -> open end, W),
            lists:foldr(fun handle/2, Open, Held);
        _ ->
            W
    end.

pass(Id, From, What, #world{now = Now, cables = Cables} = W) ->
    #{Id := #cable{arrives = Last} = Cable} = Cables,
    At = max(Last, Now + rand:uniform(20)),
    Passing = W#world{cables = Cables#{Id := Cable#cable{arrives = At}}},
    later(At - Now, {arrive, Id, other(From), What}, Passing).

%% Events.

handle({proof, Id, End, Number}, #world{cables = Cables} = W) ->
    case {(map_get(Id, Cables))#cable.state, is_running(End, W) andalso rand:uniform(30)} of
        %% Simulate a target that read the caller's proof just before the cable was reset.
        {reset, Dice} when Dice =/= false -> later(1, {reset, Id, End}, offer(Id, End, Number, W));
        %% One time in 30, simulate a target that has timed out waiting for the proof.
        {open, 1} -> pass(Id, End, {notice, closed}, W);
        _ -> handle({arrive, Id, End, {offer, Number}}, W)
    end;
handle({arrive, Id, End, What} = Event, #world{cables = Cables} = W) ->
    case (map_get(Id, Cables))#cable.state of
        open -> if_running(End, fun() -> arrive(What, Id, End, W) end, W);
        {mute, Held} -> change_cable(Id, fun(_) -> {mute, [Event | Held]} end, W);
        _ -> W
    end;
handle({reset, Id, End}, W) ->
    if_running(End, fun() -> arrive({notice, no_notice}, Id, End, W) end, W);
handle({tick, End}, W) ->
    if_running(End, fun() -> tick(End, later(500, {tick, End}, W)) end, W);
handle({resume, End, Event}, W) ->
    if_running(End, fun() -> resume(End, Event, W) end, W);
handle({dialled, End, Result}, W) ->
    if_running(End, fun() -> dialled(Result, End, W) end, W);
handle({reconnect, Node, Event}, W) ->
    reconnect(Node, Event, W);
handle({wake, Node}, #world{now = Now, reconnect = Reconnect} = W) ->
    case epmesh_reconnect:deadline(map_get(Node, Reconnect)) =< Now of
        true -> reconnect(Node, wake, W);
        false -> W
    end;
handle({notice_hang, Host}, #world{peers = Peers} = W) when map_get(Host, Peers) =:= hung ->
    set_links(Host, unlinked, 0, W);
handle({link, Node, Link}, #world{nodes = Nodes} = W) when map_get(Node, Nodes) =/= ended ->
    link(Link, Node, W);
handle(_Outdated, W) ->
    W.

link({linked, HasUpdates}, {Host, _} = Node, #world{nodes = Nodes, peers = Peers} = W) when
    map_get(Host, Peers) =:= up
->
    Tell = fun(Other, Acc) ->
        later(rand:uniform(200), {reconnect, Other, {listed, [Node]}}, Acc)
    end,
    Linked = reconnect(Node, {link, true}, W#world{nodes = Nodes#{Node := linked}}),
    lists:foldl(Tell, Linked, [Other || HasUpdates, {Other, linked} <- maps:to_list(Nodes)]);
link(_Down, Node, #world{nodes = Nodes} = W) ->
    reconnect(Node, {link, false}, W#world{nodes = Nodes#{Node := unlinked}}).

%% The simulation of epmesh_carrier.

tick(End, #world{sent = Sent} = W) ->
    #side{stream = Stream, is_heard = IsHeard} = Side = side(End, W),
    Ticked = resume(End, {tick, IsHeard}, put_side(End, Side#side{is_heard = false}, W)),
    Count = maps:get(End, Sent, 0),
    case epmesh_resume:status(Side#side.resume) =/= ended andalso rand:uniform(2) of
        1 when W#world.is_sending ->
            Counted = Ticked#world{sent = Sent#{End => Count + 1}},
            write(End, epmesh_stream:send(<<Count:32>>, Stream), Counted);
        false ->
            Ticked;
        _ ->
            write(End, epmesh_stream:heartbeat(0, Stream), Ticked)
    end.

write(End, {Bytes, Stream}, W) ->
    #side{cable = Cable} = Side = side(End, W),
    Written = put_side(End, Side#side{stream = Stream}, W),
    case iolist_to_binary(Bytes) of
        Binary when Binary =:= <<>>; Cable =:= none -> Written;
        Binary -> pass(Cable, End, {bytes, Binary}, Written)
    end.

offer(Id, End, Number, W) ->
    resume(End, {offered, Id, Number, none}, W).

arrive({offer, Number}, Id, End, W) ->
    offer(Id, End, Number, W);
arrive(What, Id, End, W) ->
    case {side(End, W), What} of
        {#side{cable = Id}, {notice, Notice}} -> resume(End, {cable_ended, Notice, true}, W);
        {#side{cable = Id} = Side, {bytes, Bytes}} -> read(Bytes, End, Side, W);
        _OfAnotherCable -> W
    end.

read(Bytes, End, #side{stream = Before} = Side, #world{got = Got} = W) ->
    {more, Data, Reply, Stream} = epmesh_stream:read([Bytes], Before),
    Next = fun(Number, Expected) when Number =:= Expected -> Number + 1 end,
    Count = lists:foldl(Next, maps:get(End, Got, 0), [N || <<N:32>> <= iolist_to_binary(Data)]),
    Counted = W#world{got = Got#{End => Count}},
    Read = write(End, {Reply, Stream}, put_side(End, Side#side{is_heard = true}, Counted)),
    case {epmesh_stream:phase(Before), epmesh_stream:phase(Stream)} of
        {resuming, open} -> resume(End, continued, Read);
        _ -> Read
    end.

dialled({cable, Id}, End, #world{cables = Cables} = W) ->
    case (map_get(Id, Cables))#cable.state of
        reset -> dialled(failed, End, W);
        _ -> resume(End, {dialled, Id, none}, reconnect(node_of(End), {dialled, End, cable}, W))
    end;
dialled(ended, End, W) ->
    resume(End, give_up, W);
dialled(failed, End, W) ->
    reconnect(node_of(End), {dialled, End, failed}, W).

resume(End, Event, W) ->
    #side{resume = Before} = Side = side(End, W),
    {Effects, Resume} = epmesh_resume:step(Event, W#world.now, Before),
    Execute = fun(Effect, Acc) -> execute(Effect, End, side(End, Acc), Acc) end,
    lists:foldl(Execute, put_side(End, Side#side{resume = Resume}, W), Effects).

execute({use, Id, Number, _}, {_, caller} = End, Side, #world{now = Now, cables = All} = W) ->
    %% Sometimes delay the proof, so that the cable is replaced before the target has seen it.
    Ms = rarely(3000),
    Slowed = W#world{cables = All#{Id := (map_get(Id, All))#cable{arrives = Now + Ms}}},
    use(Id, End, Side, later(Ms, {proof, Id, other(End), Number}, Slowed));
execute({use, Id, _Number, _}, End, Side, W) ->
    use(Id, End, Side, W);
execute(detach, End, #side{stream = Stream} = Side, W) ->
    put_side(End, Side#side{cable = none, stream = epmesh_stream:break(Stream)}, W);
execute({reset, Id}, _End, _Side, #world{cables = Cables} = W) ->
    case Cables of
        #{Id := #cable{state = open}} -> reset(Id, W);
        _ -> W
    end;
execute({close, Id}, End, _Side, W) ->
    pass(Id, End, {notice, closed}, W);
execute({report, flows}, End, _Side, W) ->
    reconnect(node_of(End), {done, End}, W);
execute({report, Status}, {_, Role} = End, _Side, W) ->
    {Host, _} = Other = node_of(other(End)),
    Ends = #{role => Role, own => node_of(End), other => Other, peer => Host},
    reconnect(node_of(End), {Status, End, Ends}, W);
execute({wake_after, Ms}, End, _Side, W) ->
    later(Ms, {resume, End, wake}, W);
execute(finish, End, Side, W) ->
    reconnect(node_of(End), {done, End}, put_side(End, Side#side{cable = none}, W)).

use(Id, End, #side{stream = Stream} = Side, W) ->
    write(End, epmesh_stream:resume(Stream), put_side(End, Side#side{cable = Id}, W)).

%% The simulation of epmesh_streams, including the results of its reconnects and liveness checks.

reconnect(Node, _Event, #world{nodes = Nodes} = W) when map_get(Node, Nodes) =:= ended ->
    W;
reconnect(Node, Event, #world{now = Now, reconnect = All} = W) ->
    {Effects, Reconnect} = epmesh_reconnect:step(Event, Now, map_get(Node, All)),
    Execute = fun(Effect, Acc) -> decided(Effect, Node, Acc) end,
    Stepped = lists:foldl(Execute, W#world{reconnect = All#{Node := Reconnect}}, Effects),
    case epmesh_reconnect:deadline(Reconnect) of
        infinity -> Stepped;
        At when At > Now -> later(At - Now, {wake, Node}, Stepped)
    end.

decided({dial, End}, _Node, #world{attempts = Attempts} = W) ->
    dial(End, W#world{attempts = Attempts + 1});
decided({give_up, End}, _Node, W) ->
    later(0, {resume, End, give_up}, W);
decided(
    {check_liveness, #{nodes := Asked}}, {Own, _} = Node, #world{peers = Peers, nodes = Nodes} = W
) ->
    Missing = [
        {Other, missing}
     || #{other := Other, peer := Host} <- Asked,
        {map_get(Own, Peers), map_get(Host, Peers)} =:= {up, up},
        map_get(Other, Nodes) =/= linked
    ],
    Results = #{timeout => 90000, nodes => maps:from_list(Missing), reset => []},
    later(rand:uniform(50), {reconnect, Node, {checked, Results}}, W);
decided(hurry, _Node, W) ->
    W.

dial({{_, Target} = Stream, caller} = End, #world{peers = Peers, nodes = Nodes} = W) ->
    Status = epmesh_resume:status((side({Stream, target}, W))#side.resume),
    case {[map_get(Host, Peers) || Host <- hosts(Stream)] -- [up, up], map_get(Target, Nodes)} of
        {[hung | _], _} ->
            later(?HUNG_MS, {dialled, End, failed}, W);
        {[], linked} when Status =:= ended ->
            later(rand:uniform(20), {dialled, End, ended}, W);
        {[], linked} ->
            %% A slow attempt makes the next one overlap with it.
            Ms = rarely(1500),
            {Id, Dialled} = new_cable(Stream, W),
            later(Ms, {dialled, End, {cable, Id}}, Dialled);
        _ ->
            later(rand:uniform(5), {dialled, End, failed}, W)
    end.

rarely(LongestMs) ->
    case rand:uniform(10) of
        1 -> rand:uniform(LongestMs);
        _ -> rand:uniform(20)
    end.

side(End, #world{sides = Sides}) -> map_get(End, Sides).

put_side(End, Side, #world{sides = Sides} = W) -> W#world{sides = Sides#{End => Side}}.

if_running(End, Then, W) ->
    case is_running(End, W) of
        true -> Then();
        false -> W
    end.

is_running(End, #world{nodes = Nodes}) -> map_get(node_of(End), Nodes) =/= ended.

node_of({{Caller, _}, caller}) -> Caller;
node_of({{_, Target}, target}) -> Target.

other({Stream, caller}) -> {Stream, target};
other({Stream, target}) -> {Stream, caller}.

hosts({{Caller, _}, {Target, _}}) -> [Caller, Target].
