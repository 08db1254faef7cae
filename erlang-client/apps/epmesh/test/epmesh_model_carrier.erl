%% One end of a stream in epmesh_model. It connects the real epmesh_stream, epmesh_heartbeat and
%% epmesh_cable_choice as epmesh_carrier does, but has no sockets or timers, and always the
%% smallest window. Each function returns what the carrier would do outside of its process.
-module(epmesh_model_carrier).

-export([new/3, handle/3, progress/2, status/1, cable/1, is_idle/1, round_trip/1, has_room/1]).
-export([last_ack/1]).

-export_type([carrier/0, event/0, output/0]).

-record(carrier, {
    role :: caller | target,
    cable :: term() | none,
    stream = epmesh_stream:new() :: epmesh_stream:stream(),
    heartbeat :: epmesh_heartbeat:heartbeat(),
    choice :: epmesh_cable_choice:choice(),
    is_probed = false :: boolean(),
    late_acks = epmesh_late_acks:new() :: epmesh_late_acks:state(),
    has_ack_cable = false :: boolean(),
    now :: integer(),
    %% Newest first.
    outputs = [] :: [output()]
}).

-opaque carrier() :: #carrier{}.
-type event() ::
    tick
    | ping
    | accept_quiet
    | {early_ack, Position :: non_neg_integer()}
    | ack_cable_ended
    | {send | read, binary()}
    | {probe, epmesh_probes:kind()}
    | {resume, epmesh_cable_choice:event()}.
-type output() ::
    {write, Cable :: term(), binary()}
    | {deliver, binary()}
    | {use, Cable :: term(), Number :: pos_integer()}
    | late
    | probe_later
    | open_ack_cable
    | epmesh_cable_choice:effect().

-spec new(caller | target, Cable :: term(), Now :: integer()) -> carrier().
new(Role, Cable, Now) ->
    #carrier{
        role = Role,
        cable = Cable,
        heartbeat = epmesh_heartbeat:new(Role, Now),
        choice = epmesh_cable_choice:new(Cable, false),
        now = Now
    }.

-spec status(carrier()) -> epmesh_cable_choice:status().
status(#carrier{choice = Choice}) -> epmesh_cable_choice:status(Choice).

-spec cable(carrier()) -> term() | none.
cable(#carrier{cable = Cable}) -> Cable.

-spec round_trip(carrier()) -> epmesh_round_trip:round_trip().
round_trip(#carrier{choice = Choice}) -> epmesh_cable_choice:round_trip(Choice).

-spec last_ack(carrier()) -> {Position :: non_neg_integer(), IsBusy :: boolean()}.
last_ack(#carrier{stream = Stream, late_acks = Acks}) ->
    {epmesh_stream:last_ack(Stream), epmesh_late_acks:is_busy(Stream, Acks)}.

-spec has_room(carrier()) -> boolean().
has_room(#carrier{stream = Stream}) ->
    epmesh_stream:unacknowledged(Stream) < epmesh_budget:min_window().

-spec is_idle(carrier()) -> boolean().
is_idle(#carrier{stream = Stream, heartbeat = Heartbeat} = C) ->
    status(C) =:= ended orelse
        (status(C) =:= flows andalso epmesh_heartbeat:is_idle(Stream, Heartbeat)).

-spec progress(epmesh_liveness:ends(), carrier()) -> epmesh_carrier:progress().
progress(Ends, #carrier{role = Role, stream = Stream} = C) ->
    IsQuiet = epmesh_stream:is_quiet(Stream),
    #{
        read => epmesh_stream:sent(Stream),
        delivered => epmesh_stream:sent(Stream) - epmesh_stream:unacknowledged(Stream),
        is_paused => false,
        is_broken => status(C) =:= broken orelse epmesh_stream:phase(Stream) =:= resuming,
        peer => map_get(peer, Ends),
        awaits_caller => Role =:= target andalso IsQuiet andalso status(C) =:= silent,
        stream => {Ends, key},
        round_trip => round_trip(C)
    }.

-spec handle(event(), Now :: integer(), carrier()) -> {[output()], carrier()}.
handle(Event, Now, Before) ->
    After = event(Event, Before#carrier{now = Now}),
    {lists:reverse(After#carrier.outputs), After#carrier{outputs = []}}.

event(accept_quiet, #carrier{stream = Stream} = C) ->
    write(epmesh_stream:quiet(Stream), C);
event({send, Bytes}, #carrier{stream = Stream, heartbeat = Heartbeat} = C) ->
    Acknowledged =
        case epmesh_stream:owes_ack(Stream) of
            true -> action(ack, C);
            false -> C
        end,
    Sent = epmesh_stream:send(Bytes, epmesh_budget:min_window(), Acknowledged#carrier.stream),
    Next = Acknowledged#carrier{heartbeat = epmesh_heartbeat:sent(Bytes, Heartbeat)},
    ping_if_due(data, write(Sent, Next));
event({read, Bytes}, #carrier{stream = Before, heartbeat = Heartbeat, now = Now} = C) ->
    {more, Data, Reply, Stream} = epmesh_stream:read([Bytes], Before),
    Heard = C#carrier{heartbeat = epmesh_heartbeat:heard(Data, Now, Heartbeat)},
    Read = write({Reply, Stream}, output({deliver, iolist_to_binary(Data)}, Heard)),
    Next = lists:foldl(fun heard/2, Read, epmesh_heartbeat:events(Before, Stream)),
    write(epmesh_stream:acknowledge(0, Next#carrier.stream), Next);
event(tick, #carrier{stream = Stream, heartbeat = Heartbeat} = C) ->
    join_probes(act(epmesh_heartbeat:tick(Stream, Heartbeat), check_acks(C)));
event({early_ack, Position}, #carrier{stream = Before} = C) ->
    {ok, Stream} = epmesh_stream:early_ack(Position, Before),
    C#carrier{stream = Stream};
event(ack_cable_ended, #carrier{late_acks = Acks} = C) ->
    C#carrier{has_ack_cable = false, late_acks = epmesh_late_acks:restart(Acks)};
event({probe, Kind}, #carrier{stream = Stream, heartbeat = Heartbeat, now = Now} = C) ->
    act(epmesh_heartbeat:probe(Kind, Now, Stream, Heartbeat), C);
event(ping, C) ->
    ping(C);
event({resume, Event}, C) ->
    step(Event, C).

heard(continued, C) -> ping(step(continued, C));
heard(Event, C) -> step(Event, C).

check_acks(#carrier{role = caller, stream = Stream, has_ack_cable = HasCable} = C) ->
    Acks = epmesh_late_acks:tick(Stream, C#carrier.late_acks),
    Open = fun(It) -> output(open_ack_cable, It#carrier{has_ack_cable = true}) end,
    IsDue = not HasCable andalso epmesh_late_acks:are_late(Stream, Acks),
    only_if(IsDue, Open, C#carrier{late_acks = Acks});
check_acks(Target) ->
    Target.

join_probes(#carrier{is_probed = IsProbed, stream = Stream} = C) ->
    case not IsProbed andalso epmesh_stream:is_quiet(Stream) andalso status(C) =:= flows of
        true -> output(probe_later, C#carrier{is_probed = true});
        false -> C
    end.

act({Actions, Heartbeat}, C) ->
    lists:foldl(fun action/2, C#carrier{heartbeat = Heartbeat}, Actions).

action(ack, #carrier{stream = Stream} = C) ->
    write(epmesh_stream:heartbeat(0, Stream), C);
action(ping, C) ->
    ping_if_due(probe, C);
action(late, C) ->
    only_if(epmesh_round_trip:is_fast(round_trip(C)), fun(It) -> output(late, It) end, C);
action(Event, C) ->
    ping_if_due(measure, step(Event, C)).

ping(#carrier{stream = Stream} = C) ->
    Pinged = write(epmesh_stream:ping(Stream), C),
    only_if(epmesh_stream:awaits(Stream) =/= answer, fun(It) -> step(ping_sent, It) end, Pinged).

ping_if_due(Reason, #carrier{stream = Stream} = C) ->
    only_if(epmesh_heartbeat:is_ping_due(Reason, Stream, round_trip(C)), fun ping/1, C).

only_if(true, Change, C) -> Change(C);
only_if(false, _Change, C) -> C.

step(Event, #carrier{choice = Before, now = Now} = C) ->
    {Effects, Choice} = epmesh_cable_choice:step(Event, Now, Before),
    lists:foldl(fun execute/2, C#carrier{choice = Choice}, Effects).

execute({use, Cable, Number, _Opening}, #carrier{stream = Stream} = C) ->
    write(epmesh_stream:resume(Stream), output({use, Cable, Number}, C#carrier{cable = Cable}));
execute(detach, #carrier{stream = Stream} = C) ->
    C#carrier{cable = none, stream = epmesh_stream:break(Stream)};
execute(finish, C) ->
    output(finish, C#carrier{cable = none});
execute({report, _Status} = Report, C) ->
    output(Report, C#carrier{is_probed = false});
execute(Effect, C) ->
    output(Effect, C).

write({Bytes, Stream}, #carrier{cable = Cable} = C) ->
    case iolist_to_binary(Bytes) of
        Binary when Binary =:= <<>>; Cable =:= none -> C#carrier{stream = Stream};
        Binary -> output({write, Cable, Binary}, C#carrier{stream = Stream})
    end.

output(Output, #carrier{outputs = Outputs} = C) -> C#carrier{outputs = [Output | Outputs]}.
