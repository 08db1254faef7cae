%% Simulates nodes on two hosts in virtual time. Their streams (resumable connections) run the real
%% epmesh_stream, epmesh_heartbeat, epmesh_cable_choice, epmesh_probes, epmesh_redial_schedule,
%% epmesh_late_acks and epmesh_flush_wait. This module and epmesh_model_carrier simulate the rest:
%% the proxy processes (carriers), the TCP connections (cables), the sessions and the daemons
%% (peers).
%%
%% A node is {Host, N}, a stream is {Caller, Target}, and an end is {Stream, caller | target}. A
%% stream begins with two round trips, like distribution's handshake. After that, each end sends the
%% next number at random times, and checks that the other end's arrive in order.
-module(epmesh_model).

-export([new/2, run/2, fault/2, statuses/1, attempts/1, undelivered/1, log/1, now/1]).
-export([longest_pause/2, delivered/2]).

%% How long a connection attempt takes to fail if a peer hangs, or the network drops it.
-define(HUNG_MS, 6500).
%% Each end sends this many messages in the handshake.
-define(HANDSHAKE, 2).
-define(DISTRIBUTION_TICK_MS, 15000).
%% Larger writes arrive in pieces, which matters on a link with little bandwidth.
-define(PIECE_BYTES, 1400).

%% input: the start of a message that has not fully arrived.
%% got_at, longest_pause: when the last message arrived, and the longest time between two.
-record(side, {
    carrier,
    is_ticking = false,
    sent = 0,
    got = 0,
    got_at = 0,
    longest_pause = 0,
    input = <<>>,
    flush
}).
%% mute: the listed events are held back, because a peer hangs or the link is cut. lost: the cable
%% drops everything. free and arrives hold, for each sending role, when the link has taken the last
%% bytes, and when they arrive.
-record(cable, {
    stream,
    state = open :: open | {mute, list()} | lost | reset,
    free = #{caller => 0, target => 0},
    arrives = #{caller => 0, target => 0}
}).

-record(world, {
    now = 0,
    events = gb_sets:new(),
    count = 0,
    settings :: settings(),
    peers = #{1 => up, 2 => up},
    cut = none :: none | rule | network,
    %% The state of each node: linked (it has a session with its peer), unlinked or ended.
    nodes,
    reconnect,
    probes,
    sides = #{},
    cables = #{},
    is_sending = true,
    attempts = 0,
    %% Newest first.
    log = []
}).

-opaque world() :: #world{}.
-type name() :: {Host :: 1..2, pos_integer()}.
-type stream() :: {Caller :: name(), Target :: name()}.
%% - delay, jitter: each write takes `delay` ms, and up to `jitter` ms more.
%% - rate: the bytes per second of each cable and direction, or by the role of the sender.
%% - pause, bytes: the most time between two messages of an end, and their greatest size. An end
%%   sends nothing while its window is full.
%% - heartbeats: the streams that are not quiet, as with an older client or a forwarded caller.
%% - calls_back: whether a target can open a cable to its caller.
%% - has_hiccups: one step in ten of a resumption takes seconds, or fails.
-type settings() :: #{
    delay => non_neg_integer(),
    jitter => pos_integer(),
    rate => pos_integer() | #{caller | target => pos_integer()},
    pause => pos_integer(),
    bytes => pos_integer(),
    heartbeats => [stream()],
    calls_back => boolean(),
    has_hiccups => boolean()
}.
-type fault() ::
    {stop | hang | continue, Host :: 1..2}
    %% Starts a peer. The flag says whether other nodes get updates for the names on its host.
    | {start, Host :: 1..2, HasUpdates :: boolean()}
    | {break, Percent :: 1..100}
    %% Silently drops the cables of these streams, as a NAT does.
    | {drop, [stream()]}
    | {cut, rule | network}
    | heal
    | {set, settings()}
    %% One end sends a message of this size.
    | {burst, {stream(), caller | target}, Bytes :: pos_integer()}
    | {kill, name()}
    %% The node sends a last message on each stream, and stops as with init:stop().
    | {stop_node, name()}
    | stop_sending.
%% changed: the caller has begun to use another cable. ack_cable: it has dialled one for acks.
-type entry() ::
    {connected | changed | ack_cable, stream()}
    | {flows | silent | broken, {stream(), caller | target}}
    | {stopped, name()}.

-export_type([world/0]).

-spec new([stream()], settings()) -> world().
new(Streams, Settings) ->
    Defaults = #{
        delay => 0,
        jitter => 20,
        rate => 100000000,
        pause => 2000,
        bytes => 100,
        heartbeats => [],
        calls_back => true,
        has_hiccups => false
    },
    Nodes = lists:usort([Node || {Caller, Target} <- Streams, Node <- [Caller, Target]]),
    Each = fun(Value) -> maps:from_list([{Node, Value} || Node <- Nodes]) end,
    World = #world{
        settings = maps:merge(Defaults, Settings),
        nodes = Each(linked),
        reconnect = Each(epmesh_redial_schedule:new()),
        probes = Each(epmesh_probes:new())
    },
    Round = fun(Node, W) ->
        later(until_next(heartbeat, Node, W) + epmesh_times:ms(probe_delay), {round, Node}, W)
    end,
    lists:foldl(fun open/2, lists:foldl(Round, World, Nodes), Streams).

open(Stream, Before) ->
    {Cable, World} = new_cable(Stream, Before),
    Caller = {Stream, caller},
    Opened = pass(Cable, Caller, first, add_side(Caller, Cable, World)),
    send(Caller, Opened).

add_side({_, Role} = End, Cable, #world{now = Now} = W) ->
    put_side(End, #side{carrier = epmesh_model_carrier:new(Role, Cable, Now)}, W).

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

-spec statuses(world()) -> #{stream() => [epmesh_cable_choice:status()]}.
statuses(#world{sides = Sides} = W) ->
    Add = fun({Stream, _} = End, _Side, All) ->
        All#{Stream => [status(End, W) || is_running(End, W)] ++ maps:get(Stream, All, [])}
    end,
    maps:fold(Add, #{}, Sides).

-spec attempts(world()) -> non_neg_integer().
attempts(#world{attempts = Attempts}) -> Attempts.

-spec undelivered(world()) -> [stream()].
undelivered(#world{sides = Sides} = W) ->
    [
        Stream
     || {{Stream, _} = End, #side{sent = Sent}} <- maps:to_list(Sides),
        (side(other(End), W))#side.got =/= Sent
    ].

%% The longest time in which this end has got no message, including the time since the last one.
-spec longest_pause({stream(), caller | target}, world()) -> non_neg_integer().
longest_pause(End, #world{now = Now} = W) ->
    #side{got_at = At, longest_pause = Longest} = side(End, W),
    max(Longest, Now - At).

%% How many messages this end has got.
-spec delivered({stream(), caller | target}, world()) -> non_neg_integer().
delivered(End, W) -> (side(End, W))#side.got.

%% What has happened, oldest first.
-spec log(world()) -> [{Ms :: integer(), entry()}].
log(#world{log = Log}) -> lists:reverse(Log).

-spec now(world()) -> integer().
now(#world{now = Now}) -> Now.

note(Entry, #world{now = Now, log = Log} = W) -> W#world{log = [{Now, Entry} | Log]}.

%% Faults.

-spec fault(fault(), world()) -> world().
fault({stop, Host}, W) ->
    set_links(Host, unlinked, 0, each_cable(Host, fun reset/2, set_peer(Host, down, W)));
fault({hang, Host}, W) ->
    later(4000, {notice_hang, Host}, each_cable(Host, fun mute/2, set_peer(Host, hung, W)));
fault({continue, Host}, W) ->
    set_links(Host, {linked, true}, 300, each_cable(Host, fun unmute/2, set_peer(Host, up, W)));
fault({start, Host, HasUpdates}, W) ->
    %% A peer that hung returns at another address, so nothing resets its cables.
    Lose = fun(Cable, Acc) -> change_cable(Cable, fun({mute, _}) -> lost; (S) -> S end, Acc) end,
    Started = set_links(Host, unlinked, 0, each_cable(Host, Lose, set_peer(Host, up, W))),
    set_links(Host, {linked, HasUpdates}, 300, Started);
fault({break, Percent}, #world{cables = Cables} = W) ->
    lists:foldl(fun reset/2, W, [C || C <- maps:keys(Cables), rand:uniform(100) =< Percent]);
fault({drop, Streams}, #world{cables = Cables} = W) ->
    Drop = fun(Cable, Acc) -> change_cable(Cable, fun(_) -> lost end, Acc) end,
    Ids = [Id || {Id, #cable{stream = S}} <- maps:to_list(Cables), lists:member(S, Streams)],
    lists:foldl(Drop, W, Ids);
fault({cut, How}, #world{cables = Cables} = W) ->
    lists:foldl(fun mute/2, W#world{cut = How}, maps:keys(Cables));
fault(heal, #world{cables = Cables} = W) ->
    lists:foldl(fun unmute/2, W#world{cut = none}, maps:keys(Cables));
fault({set, Changes}, #world{settings = Settings} = W) ->
    W#world{settings = maps:merge(Settings, Changes)};
fault({burst, End, Bytes}, W) ->
    send(End, Bytes, W);
fault({kill, Node}, #world{nodes = Nodes} = W) ->
    lists:foldl(fun close/2, W#world{nodes = Nodes#{Node := ended}}, ends_of(Node, W));
fault({stop_node, Node}, W) ->
    lists:foldl(fun(End, Acc) -> start_flush(End, send(End, Acc)) end, W, ends_of(Node, W));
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

mute(Id, W) ->
    change_cable(Id, fun(open) -> {mute, []}; (State) -> State end, W).

unmute(Id, #world{cables = Cables} = W) ->
    case Cables of
        #{Id := #cable{state = {mute, Held}}} ->
            Open = change_cable(Id, fun(_) -> open end, W),
            lists:foldr(fun handle/2, Open, Held);
        _ ->
            W
    end.

close(End, W) ->
    case epmesh_model_carrier:cable(carrier(End, W)) of
        none -> W;
        Cable -> pass(Cable, End, {notice, closed}, W)
    end.

pass(Id, From, {bytes, <<Piece:?PIECE_BYTES/binary, Rest/bits>>}, W) when Rest =/= <<>> ->
    pass(Id, From, {bytes, Rest}, pass(Id, From, {bytes, Piece}, W));
pass(Id, {_, Role} = From, What, #world{now = Now, cables = Cables, settings = Settings} = W) ->
    #{Id := #cable{free = Free, arrives = Arrives} = Cable} = Cables,
    Size = lists:sum([byte_size(Bytes) || {bytes, Bytes} <- [What]]),
    Taken = max(Now, map_get(Role, Free)) + Size * 1000 div rate(Role, Settings),
    At = max(map_get(Role, Arrives), Taken + delay(W)),
    Passing = Cable#cable{free = Free#{Role := Taken}, arrives = Arrives#{Role := At}},
    later(At - Now, {arrive, Id, other(From), What}, W#world{cables = Cables#{Id := Passing}}).

rate(Sender, #{rate := #{} = Rates}) -> map_get(Sender, Rates);
rate(_Sender, #{rate := Rate}) -> Rate.

delay(#world{settings = #{delay := Delay, jitter := Jitter}}) -> Delay + rand:uniform(Jitter).

%% Events.

handle({proof, Id, End, Number}, #world{cables = Cables} = W) ->
    case {(map_get(Id, Cables))#cable.state, is_running(End, W) andalso rand:uniform(30)} of
        %% Simulate a target that read the caller's proof just before the cable was reset.
        {reset, Dice} when Dice =/= false ->
            later(1, {reset, Id, End}, offer(Id, End, Number, W));
        %% One time in 30, simulate a target that has timed out waiting for the proof.
        {open, 1} when map_get(has_hiccups, W#world.settings) ->
            pass(Id, End, {notice, closed}, W);
        _ ->
            handle({arrive, Id, End, {offer, Number}}, W)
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
    if_running(End, fun() -> tick(End, W) end, W);
handle({send, End}, W) ->
    if_running(End, fun() -> keep_sending(End, W) end, W);
handle({distribution_tick, End} = Event, W) ->
    Again = later(?DISTRIBUTION_TICK_MS, Event, W),
    if_running(End, fun() -> if_room(End, fun send_tick/2, Again) end, W);
handle({round, Node} = Event, #world{probes = Probes} = W) ->
    Again = later(epmesh_times:ms(heartbeat), Event, W),
    probe(turn, Node, epmesh_probes:next_round(map_get(Node, Probes)), Again);
handle({carrier, End, Event}, W) ->
    if_running(End, fun() -> tell(End, Event, W) end, W);
handle({ack_cable, Id, End, Ack}, W) ->
    exchange_acks(Id, End, Ack, W);
handle({flush, End}, W) ->
    poll_flush(End, W);
handle({flush_answer, End, Answer}, #world{now = Now} = W) ->
    case side(End, W) of
        #side{flush = done} -> W;
        #side{flush = Wait} -> set_flush(End, epmesh_flush_wait:answered(Answer, Now, Wait), W)
    end;
handle({dialled, End, Result}, W) ->
    if_running(End, fun() -> dialled(Result, End, W) end, W);
handle({reconnect, Node, Event}, W) ->
    reconnect(Node, Event, W);
handle({wake, Node}, #world{now = Now, reconnect = Reconnect} = W) ->
    case epmesh_redial_schedule:deadline(map_get(Node, Reconnect)) =< Now of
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

%% The simulation of distribution.

keep_sending(End, #world{settings = #{pause := Pause}} = W) ->
    case W#world.is_sending andalso (side(End, W))#side.flush =:= undefined of
        true -> later(rand:uniform(Pause), {send, End}, if_room(End, fun send/2, W));
        false -> W
    end.

if_room(End, Send, W) ->
    case epmesh_model_carrier:has_room(carrier(End, W)) of
        true -> Send(End, W);
        false -> W
    end.

send_tick(End, W) -> tell(End, {send, <<0:32>>}, W).

send(End, #world{settings = #{bytes := Bytes}} = W) ->
    case (side(End, W))#side.sent < ?HANDSHAKE of
        true -> send(End, 0, W);
        false -> send(End, rand:uniform(Bytes), W)
    end.

send(End, Padding, W) ->
    #side{sent = Number} = Side = side(End, W),
    Message = <<(4 + Padding):32, Number:32, 0:Padding/unit:8>>,
    case status(End, W) of
        ended -> W;
        _ -> tell(End, {send, Message}, put_side(End, Side#side{sent = Number + 1}, W))
    end.

deliver(End, <<0:32, Rest/bits>>, W) ->
    deliver(End, Rest, W);
deliver(End, <<Size:32, Message:Size/binary, Rest/bits>>, W) ->
    #side{got = Expected} = Side = side(End, W),
    <<Expected:32, _/bits>> = Message,
    Counted = Side#side{
        got = Expected + 1, got_at = W#world.now, longest_pause = longest_pause(End, W)
    },
    deliver(End, Rest, received(End, Expected + 1, put_side(End, Counted, W)));
deliver(End, Start, W) ->
    put_side(End, (side(End, W))#side{input = Start}, W).

received({Stream, caller} = End, ?HANDSHAKE, W) ->
    connected(End, note({connected, Stream}, W));
received({_, target} = End, ?HANDSHAKE, W) ->
    connected(End, send(End, W));
received(End, Count, W) when Count < ?HANDSHAKE ->
    send(End, W);
received(_End, _Count, W) ->
    W.

connected(End, #world{settings = #{pause := Pause}} = W) ->
    Ticking = later(rand:uniform(?DISTRIBUTION_TICK_MS), {distribution_tick, End}, W),
    later(rand:uniform(Pause), {send, End}, Ticking).

%% The carriers' surroundings.

tell(End, Event, W) ->
    keep_ticking(End, handle_in_carrier(End, Event, W)).

handle_in_carrier(End, Event, #world{now = Now} = W) ->
    #side{carrier = Before} = Side = side(End, W),
    {Outputs, Carrier} = epmesh_model_carrier:handle(Event, Now, Before),
    Execute = fun(Output, Acc) -> execute(Output, End, Acc) end,
    lists:foldl(Execute, put_side(End, Side#side{carrier = Carrier}, W), Outputs).

keep_ticking(End, W) ->
    case side(End, W) of
        #side{is_ticking = true} ->
            W;
        Side ->
            Ticking = put_side(End, Side#side{is_ticking = true}, W),
            later(until_next(tick, node_of(End), W), {tick, End}, Ticking)
    end.

tick(End, W) ->
    Side = side(End, W),
    Ticked = handle_in_carrier(End, tick, put_side(End, Side#side{is_ticking = false}, W)),
    case epmesh_model_carrier:is_idle(carrier(End, Ticked)) of
        true -> Ticked;
        false -> keep_ticking(End, Ticked)
    end.

%% Like epmesh_times:next/1, on a clock that differs from node to node.
until_next(Interval, Node, #world{now = Now}) ->
    Ms = epmesh_times:ms(Interval),
    Ms - (Now + erlang:phash2(Node)) rem Ms.

offer(Id, End, Number, W) ->
    tell(End, {resume, {offered, Id, Number, none}}, W).

arrive(first, Id, {Stream, target} = End, #world{settings = #{heartbeats := NotQuiet}} = W) ->
    case lists:member(Stream, NotQuiet) of
        true -> add_side(End, Id, W);
        false -> tell(End, accept_quiet, add_side(End, Id, W))
    end;
arrive({offer, Number}, Id, End, W) ->
    offer(Id, End, Number, W);
arrive(What, Id, End, W) ->
    case {epmesh_model_carrier:cable(carrier(End, W)), What} of
        {Id, {notice, Notice}} -> tell(End, {resume, {cable_ended, Notice, true}}, W);
        {Id, {bytes, Bytes}} -> tell(End, {read, Bytes}, W);
        _OfAnotherCable -> W
    end.

dialled({cable, Id, StartedAt}, End, #world{cables = Cables} = W) ->
    case (map_get(Id, Cables))#cable.state of
        open ->
            Reported = reconnect(node_of(End), {dialled, End, cable}, W),
            tell(End, {resume, {dialled, Id, StartedAt, none}}, Reported);
        _ ->
            dialled(failed, End, W)
    end;
dialled(ended, End, W) ->
    tell(End, {resume, give_up}, W);
dialled(Refusal, End, W) ->
    reconnect(node_of(End), {dialled, End, Refusal}, W).

execute({write, Id, Bytes}, End, W) ->
    pass(Id, End, {bytes, Bytes}, W);
execute({deliver, Bytes}, End, W) ->
    deliver(End, <<((side(End, W))#side.input)/binary, Bytes/binary>>, W);
execute({use, Id, Number}, {Stream, caller} = End, #world{now = Now, cables = All} = W) ->
    %% Sometimes delay the proof, so that the cable is replaced before the target has seen it.
    Ms = delay(W) + hiccup(3000, W),
    Slowed = (map_get(Id, All))#cable{arrives = #{caller => Now + Ms, target => Now}},
    Changed = note({changed, Stream}, W#world{cables = All#{Id := Slowed}}),
    later(Ms, {proof, Id, other(End), Number}, Changed);
execute({use, _Id, _Number}, _End, W) ->
    W;
execute({reset, Id}, _End, #world{cables = Cables} = W) ->
    case Cables of
        #{Id := #cable{state = open}} -> reset(Id, W);
        _ -> W
    end;
execute({close, Id}, End, W) ->
    pass(Id, End, {notice, closed}, W);
execute({report, flows}, End, W) ->
    reconnect(node_of(End), {done, End}, note({flows, End}, W));
execute({report, Status}, End, W) ->
    Suspected = suspect(End, leave_probes(End, note({Status, End}, W))),
    reconnect(node_of(End), {Status, End, ends(End)}, Suspected);
execute(open_ack_cable, {Stream, caller} = End, Before) ->
    {Id, W} = new_cable(Stream, note({ack_cable, Stream}, Before)),
    later(delay(W) + delay(W), {ack_cable, Id, End, 0}, W);
execute(late, End, W) ->
    suspect(End, W);
execute(probe_later, End, W) ->
    change_probes(End, fun(Probes) -> epmesh_probes:add(End, ends(End), Probes) end, W);
execute({wake_after, Ms}, End, W) ->
    later(Ms, {carrier, End, {resume, wake}}, W);
execute(finish, End, W) ->
    reconnect(node_of(End), {done, End}, leave_probes(End, W)).

%% The simulation of epmesh_ack_cable. An end has got Ack, and answers with its own.

exchange_acks(Id, {Stream, Role} = End, Ack, #world{cables = Cables, peers = Peers} = W) ->
    IsUp =
        (map_get(Id, Cables))#cable.state =:= open andalso W#world.cut =:= none andalso
            maps:values(Peers) =:= [up, up] andalso is_running(End, W),
    case IsUp andalso epmesh_model_carrier:last_ack(carrier(End, W)) of
        {Own, IsBusy} when IsBusy; Role =:= target ->
            Pause = lists:sum([epmesh_times:ms(tick) || Role =:= caller]),
            Next = later(Pause + delay(W), {ack_cable, Id, other(End), Own}, W),
            tell(End, {early_ack, Ack}, Next);
        _ ->
            later(0, {carrier, {Stream, caller}, ack_cable_ended}, W)
    end.

%% The simulation of epmesh_flush. A node ends when all its streams are done.

start_flush(End, #world{now = Now} = W) ->
    AwaitsRestart = fun(_Peer, _WaitedMs) -> true end,
    flush(End, epmesh_flush_wait:new(progress(End, W), Now, AwaitsRestart), W).

poll_flush(End, #world{now = Now} = W) ->
    case status(End, W) of
        ended -> flush(End, delivered, W);
        _ -> flush(End, epmesh_flush_wait:step(progress(End, W), Now, (side(End, W))#side.flush), W)
    end.

progress(End, W) -> epmesh_model_carrier:progress(ends(End), carrier(End, W)).

flush(End, {Actions, Wait}, W) ->
    Polling = later(epmesh_times:ms(flush_poll), {flush, End}, set_flush(End, Wait, W)),
    lists:foldl(fun(Action, Acc) -> ask(Action, End, Acc) end, tell(End, ping, Polling), Actions);
flush(End, _DeliveredOrGivenUp, Before) ->
    Node = node_of(End),
    W = set_flush(End, done, Before),
    case lists:all(fun(It) -> (side(It, W))#side.flush =:= done end, ends_of(Node, W)) of
        true -> note({stopped, Node}, fault({kill, Node}, W));
        false -> W
    end.

set_flush(End, Wait, W) -> put_side(End, (side(End, W))#side{flush = Wait}, W).

ask({ask_other_end, _Ends, _Key}, End, #world{cut = rule} = W) ->
    later(rand:uniform(5), {flush_answer, End, cut}, W);
ask({ask_other_end, _, _}, {_, target} = End, #world{settings = #{calls_back := true}} = W) when
    W#world.cut =:= none
->
    There = delay(W),
    Asked = later(There, {carrier, other(End), {probe, suspicion}}, W),
    later(There + delay(W), {flush_answer, End, notified}, Asked);
ask({ask_other_end, _Ends, _Key}, End, W) ->
    later(?HUNG_MS, {flush_answer, End, failed}, W);
ask({check_peer, _Ends}, End, #world{cut = network} = W) ->
    later(1000, {flush_answer, End, failed}, W);
ask({check_peer, _Ends}, End, W) ->
    later(rand:uniform(5), {flush_answer, End, reachable}, W).

%% The simulation of epmesh_streams, including the results of its reconnects and liveness checks.

suspect(End, #world{probes = Probes} = W) ->
    Node = node_of(End),
    probe(suspicion, Node, epmesh_probes:suspect(ends(End), map_get(Node, Probes)), W).

probe(Kind, Node, {Ends, Probes}, #world{probes = All} = W) ->
    Tell = fun(End, Acc) -> later(0, {carrier, End, {probe, Kind}}, Acc) end,
    lists:foldl(Tell, W#world{probes = All#{Node := Probes}}, Ends).

leave_probes(End, W) ->
    change_probes(End, fun(Probes) -> epmesh_probes:remove(End, Probes) end, W).

change_probes(End, Change, #world{probes = All} = W) ->
    W#world{probes = maps:update_with(node_of(End), Change, All)}.

reconnect(Node, _Event, #world{nodes = Nodes} = W) when map_get(Node, Nodes) =:= ended ->
    W;
reconnect(Node, Event, #world{now = Now, reconnect = All} = W) ->
    {Effects, Reconnect} = epmesh_redial_schedule:step(Event, Now, map_get(Node, All)),
    Execute = fun(Effect, Acc) -> decided(Effect, Node, Acc) end,
    Stepped = lists:foldl(Execute, W#world{reconnect = All#{Node := Reconnect}}, Effects),
    case epmesh_redial_schedule:deadline(Reconnect) of
        infinity -> Stepped;
        At when At > Now -> later(At - Now, {wake, Node}, Stepped)
    end.

decided({dial, End}, _Node, #world{attempts = Attempts} = W) ->
    dial(End, W#world{attempts = Attempts + 1});
decided({give_up, End}, _Node, W) ->
    later(0, {carrier, End, {resume, give_up}}, W);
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
decided(check_soon, _Node, W) ->
    W.

dial(End, #world{cut = rule} = W) ->
    later(rand:uniform(5), {dialled, End, cut}, W);
dial(End, #world{cut = network} = W) ->
    later(?HUNG_MS, {dialled, End, failed}, W);
dial({{_, Target} = Stream, caller} = End, #world{peers = Peers, nodes = Nodes} = W) ->
    %% The relays connect at once, because a rule delays only the challenge and its answer.
    RoundTrip = delay(W) + delay(W),
    Status = status(other(End), W),
    case {[map_get(Host, Peers) || Host <- hosts(Stream)] -- [up, up], map_get(Target, Nodes)} of
        {[hung | _], _} ->
            later(?HUNG_MS, {dialled, End, failed}, W);
        {[], linked} when Status =:= ended ->
            later(RoundTrip, {dialled, End, ended}, W);
        {[], linked} ->
            %% A slow attempt makes the next one overlap with it.
            {Id, Dialled} = new_cable(Stream, W),
            Ms = hiccup(1500, W),
            Measured = epmesh_model_carrier:round_trip(carrier(End, W)),
            Estimate = epmesh_round_trip:estimate_ms(Measured),
            Connected = later(Ms, {reconnect, node_of(End), {connected, End, Estimate}}, Dialled),
            later(Ms + RoundTrip, {dialled, End, {cable, Id, W#world.now}}, Connected);
        _ ->
            later(rand:uniform(5), {dialled, End, failed}, W)
    end.

hiccup(LongestMs, #world{settings = #{has_hiccups := HasHiccups}}) ->
    case HasHiccups andalso rand:uniform(10) of
        1 -> rand:uniform(LongestMs);
        _ -> 0
    end.

ends({_, Role} = End) ->
    {Host, _} = Other = node_of(other(End)),
    #{role => Role, own => node_of(End), other => Other, peer => Host}.

ends_of(Node, #world{sides = Sides}) -> [End || End <- maps:keys(Sides), node_of(End) =:= Node].

%% A target that has not yet got the stream's first bytes counts as flowing.
status(End, #world{sides = Sides}) when not is_map_key(End, Sides) -> flows;
status(End, W) -> epmesh_model_carrier:status(carrier(End, W)).

carrier(End, W) -> (side(End, W))#side.carrier.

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
