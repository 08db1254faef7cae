%% A proxy inside the node, for one distribution connection. Distribution talks to the carrier over
%% a local socket (near). The carrier talks to the relay of the peer, the epmesh daemon, over
%% another socket (far, the *cable*).
%%
%%    distribution ◄─ near ─► carrier ◄─ far ─► relay ◄─► the other node's carrier
%%
%% If the other node has a carrier too, the two form a *stream*: they count bytes, and keep each
%% byte until it is acknowledged (epmesh_stream). When the relay restarts, near stays open, far is
%% replaced, and the missing bytes are sent again. epmesh_cable_choice makes those decisions, and
%% this module executes them. Without a second carrier, bytes are only copied. epmesh_window
%% bounds the buffered bytes.
%%
%% A carrier has a timer, its *tick*, only while there is something to do, so an idle one costs no
%% processor time. epmesh_heartbeat decides what a stream sends at a tick.
%%
%% A carrier never blocks in a callback. It has no supervisor, because a connection must outlive the
%% application and each gen_server of this library.
-module(epmesh_carrier).

-behaviour(gen_server).

-export([spawn/2, copy/3, stream/4, offer/4, tell/2, probe/2, progress/1, abandon/1]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-export_type([progress/0]).

-import(epmesh_times, [ms/1, now_ms/0]).

-compile({no_auto_import, [spawn/2]}).

%% is_broken: the stream has lost its cable, and waits for a peer to come back.
%% peer: the id of the other node's peer, if known.
%% awaits_caller: the cable is silent, and the other node, which must dial again, may not have
%% noticed.
%% round_trip: what is known about the link. Without a stream, nothing is.
-type progress() :: #{
    read := integer(),
    delivered := integer(),
    is_paused := boolean(),
    is_broken := boolean(),
    peer := binary() | undefined,
    awaits_caller := boolean(),
    stream := {epmesh_liveness:ends(), epmesh_stream_auth:key()} | none,
    round_trip := epmesh_round_trip:round_trip()
}.
%% forwarded: the other node reaches its peer through a forwarded port (EPMESH_VIA).
%% quiet: the other node has said that it needs no heartbeats.
-type identity() :: #{
    ends := epmesh_liveness:ends(),
    key := epmesh_stream_auth:key(),
    forwarded := boolean(),
    quiet := boolean()
}.

-record(state, {
    near :: epmesh_socket:socket(),
    far :: epmesh_socket:socket(),
    %% draining: one socket has closed, and the carrier waits for the other's receiver to close.
    mode :: copying | streaming | draining,
    copied = 0 :: non_neg_integer(),
    is_ticking = false :: boolean(),
    heartbeat :: epmesh_heartbeat:heartbeat() | undefined,
    is_polling = false :: boolean(),
    stream = epmesh_stream:new() :: epmesh_stream:stream(),
    chunks = epmesh_chunks:new() :: epmesh_chunks:reader(),
    choice :: epmesh_cable_choice:choice(),
    ends :: epmesh_liveness:ends() | undefined,
    key :: epmesh_stream_auth:key() | undefined,
    %% The epmesh_streams process with which this stream is registered.
    registry :: pid() | undefined,
    %% The ends by which that process has assigned this stream to a group of epmesh_probes.
    probed_as :: epmesh_liveness:ends() | undefined,
    late_acks = epmesh_late_acks:new() :: epmesh_late_acks:state(),
    %% The running processes of epmesh_redial.
    redials = [] :: [pid()],
    %% The caller's process of epmesh_ack_cable, while it runs.
    ack_cable :: pid() | undefined,
    window = epmesh_window:new() :: epmesh_window:window()
}).

%% Spawns a process that may become a carrier, or works for one. The process has maximum priority,
%% like distribution's own ticker, and belongs to no application.
-spec spawn(function(), [term()]) -> pid().
spawn(Function, Args) ->
    proc_lib:spawn_opt(?MODULE, init, [{Function, Args}], [{priority, max}]).

init({Function, Args}) ->
    true = group_leader(whereis(init), self()),
    apply(Function, Args).

%% A process from spawn/2 becomes a carrier by a tail call of copy/3 or stream/4. It must own both
%% sockets, and have called epmesh_flush:watch/1.
-spec copy(Near :: gen_tcp:socket(), Far :: gen_tcp:socket(), Early :: binary()) -> no_return().
copy(Near, Far, Early) ->
    State = new(Near, Far, copying, false),
    ok = epmesh_socket:write(State#state.near, Early),
    gen_server:enter_loop(?MODULE, [], flow(State)).

-spec stream(gen_tcp:socket(), gen_tcp:socket(), epmesh_chunks:input(), identity()) -> no_return().
stream(Near, Far, Input, #{ends := Ends, key := Key, forwarded := IsForwarded, quiet := IsQuiet}) ->
    New = (new(Near, Far, streaming, IsForwarded))#state{
        heartbeat = epmesh_heartbeat:new(map_get(role, Ends), now_ms()),
        ends = epmesh_liveness:locate(Ends),
        key = Key,
        registry = monitor_registry(whereis(epmesh_streams))
    },
    Agreed =
        case IsQuiet of
            true -> output(epmesh_stream:quiet(New#state.stream), New);
            false -> New
        end,
    gen_server:enter_loop(?MODULE, [], keep_ticking(flow(input(Input, Agreed)))).

new(Near, Far, Mode, IsForwarded) ->
    #state{
        near = epmesh_socket:new(Near, epmesh_budget:min_window()),
        far = epmesh_socket:new(Far, epmesh_budget:min_window()),
        mode = Mode,
        choice = epmesh_cable_choice:new(Far, IsForwarded)
    }.

%% Hands a new cable to the carrier on the accepting node. The connecting node has already proved on
%% this cable that it knows the stream's secret.
-spec offer(pid(), gen_tcp:socket(), non_neg_integer(), epmesh_chunks:input()) -> ok.
offer(Carrier, Far, Number, Input) ->
    case gen_tcp:controlling_process(Far, Carrier) of
        ok -> gen_server:cast(Carrier, {offered, Far, Number, Input});
        {error, _Ended} -> ok
    end.

%% Tells a carrier whose cable has failed to reconnect or to give up, as epmesh_redial_schedule has
%% decided.
-spec tell(pid(), dial | give_up) -> ok.
tell(Carrier, Decision) -> gen_server:cast(Carrier, Decision).

%% Tells the carrier of a quiet stream to check its cable, as epmesh_probes has decided.
-spec probe(pid(), epmesh_probes:kind()) -> ok.
probe(Carrier, Kind) -> gen_server:cast(Carrier, {probe, Kind}).

%% Returns how many bytes of this node's output were read and delivered. Also asks the other end for
%% an ack, so that the next call has newer counts.
-spec progress(pid()) -> progress() | ended.
progress(Carrier) -> epmesh_restarter:call(Carrier, progress, ended).

-spec abandon(pid()) -> ended.
abandon(Carrier) -> epmesh_restarter:call(Carrier, abandon, ended).

handle_call(progress, _From, #state{mode = streaming, stream = Stream} = State) ->
    Held =
        case is_waiting(State) andalso epmesh_stream:keeps_only_ticks(Stream) of
            true -> 0;
            false -> epmesh_stream:unacknowledged(Stream)
        end,
    {reply, progress(epmesh_stream:sent(Stream), Held, State), keep_ticking(ping(State))};
handle_call(progress, _From, #state{copied = Copied, far = Far} = State) ->
    {reply, progress(Copied, epmesh_socket:queued(Far), State), State};
handle_call(last_ack, _From, #state{mode = streaming, stream = Stream} = State) ->
    IsBusy = epmesh_late_acks:is_busy(Stream, State#state.late_acks),
    {reply, {epmesh_stream:last_ack(Stream), IsBusy}, State};
handle_call(last_ack, _From, State) ->
    {reply, ended, State};
handle_call(abandon, _From, State) ->
    {stop, normal, ended, State}.

progress(Read, Held, #state{near = Near, choice = Choice, stream = Stream, ends = Ends} = State) ->
    #{
        read => Read,
        delivered => Read - Held,
        is_paused => epmesh_socket:is_paused(Near),
        is_broken => epmesh_cable_choice:status(Choice) =:= broken orelse is_resuming(Stream),
        peer => other_peer(Ends),
        awaits_caller => awaits_caller(State),
        stream => identity(State),
        round_trip => round_trip(State)
    }.

identity(#state{ends = undefined}) -> none;
identity(#state{ends = Ends, key = Key}) -> {Ends, Key}.

awaits_caller(#state{ends = #{role := target}, choice = Choice, stream = Stream}) ->
    epmesh_stream:is_quiet(Stream) andalso epmesh_cable_choice:status(Choice) =:= silent;
awaits_caller(_State) ->
    false.

other_peer(#{peer := Peer}) -> Peer;
other_peer(_Unknown) -> undefined.

handle_cast({offered, Far, Number, Input}, State) ->
    next(change_cable({offered, Far, Number, none}, Input, State));
handle_cast(dial, #state{ends = Ends, key = Key} = State) ->
    Args = [Ends, Key, self(), epmesh_round_trip:estimate_ms(round_trip(State))],
    {Pid, _} = spawn_opt(epmesh_redial, run, Args, [monitor, {priority, max}]),
    {noreply, State#state{redials = [Pid | State#state.redials]}};
handle_cast({probe, Kind}, #state{mode = streaming, stream = Stream} = State) ->
    case epmesh_heartbeat:probe(Kind, now_ms(), Stream, State#state.heartbeat) of
        {[], _} -> {noreply, State};
        Probe -> next(act(Probe, State))
    end;
handle_cast({probe, _Kind}, State) ->
    {noreply, State};
handle_cast({early_ack, Position}, #state{mode = streaming, stream = Before} = State) ->
    case epmesh_stream:early_ack(Position, Before) of
        {ok, Stream} -> next(State#state{stream = Stream});
        malformed -> next(malformed(State))
    end;
handle_cast({early_ack, _Position}, State) ->
    {noreply, State};
handle_cast(give_up, State) ->
    next(step(give_up, State)).

handle_info({tcp, Port, Bytes}, #state{near = {Port, _} = Near} = State) ->
    next(from_near(Bytes, grow(Bytes, State#state{near = epmesh_socket:used(Near)})));
handle_info({tcp, Port, Bytes}, #state{far = {Port, _} = Far} = State) ->
    next(from_far(Bytes, grow(Bytes, State#state{far = epmesh_socket:used(Far)})));
handle_info({tcp_error, Port, _Reason}, State) ->
    handle_info({tcp_closed, Port}, State);
handle_info({tcp_closed, Port}, #state{near = {Port, _} = Near} = State) ->
    ok = epmesh_socket:close(Near),
    next(near_closed(State#state{near = none}));
handle_info({tcp_closed, Port}, #state{far = {Port, _}, mode = streaming} = State) ->
    next(cable_ended(no_notice, State));
handle_info({tcp_closed, Port}, #state{far = {Port, _}} = State) ->
    next(finish(State));
handle_info(tick, State) ->
    Ticked = tick(shrink(State#state{is_ticking = false})),
    case epmesh_window:is_idle(Ticked#state.window) andalso is_idle(Ticked) of
        true -> {noreply, Ticked};
        false -> next(Ticked)
    end;
handle_info({window, Bytes}, State) ->
    case epmesh_window:resize(Bytes, buffers(State), State#state.window) of
        %% Ask for an ack, because the unacknowledged bytes may fill the smaller window.
        {shrunk, Window} -> next(ping(State#state{window = Window}));
        {_, Window} -> next(State#state{window = Window})
    end;
handle_info({poll, Ms}, State) ->
    %% The near socket's queue may have shrunk. Send an ack now, because a sender with a small
    %% window may be waiting for it.
    Acknowledged = ack(State#state{is_polling = false}),
    {noreply, flow(min(2 * Ms, ms(last_queue_poll)), Acknowledged)};
handle_info(wake, State) ->
    next(step(wake, State));
handle_info(drained, State) ->
    {stop, normal, State};
handle_info({'DOWN', _, process, Registry, _}, #state{registry = Registry} = State) ->
    next(State#state{registry = undefined});
handle_info({'DOWN', _, process, Pid, _}, #state{ack_cable = Pid, late_acks = Acks} = State) ->
    {noreply, State#state{ack_cable = undefined, late_acks = epmesh_late_acks:restart(Acks)}};
handle_info({'DOWN', _, process, Pid, Exit}, #state{redials = Redials} = State) ->
    case lists:member(Pid, Redials) of
        true -> next(redial_ended(Exit, State#state{redials = lists:delete(Pid, Redials)}));
        false -> {noreply, State}
    end;
handle_info(_, State) ->
    %% Ignore tcp_passive, and messages from a cable that was replaced.
    {noreply, State}.

%% Suppresses the standard crash report, which would show the stream's secret and the node's
%% messages.
terminate(Reason, #state{near = Near, far = Far, choice = Choice}) ->
    Replaced = [{Port, 0} || Port <- epmesh_cable_choice:cables(Choice)],
    lists:foreach(fun epmesh_socket:close/1, [Near, Far | Replaced]),
    case Reason of
        normal -> ok;
        _ -> logger:error("epmesh: a connection crashed: ~0tP", [Reason, 12])
    end,
    epmesh_restarter:exit_quietly(Reason).

next(#state{mode = draining, near = none, far = none} = State) -> {stop, normal, State};
next(State) -> {noreply, keep_ticking(flow(State))}.

%% Forwarding data.

from_near(Bytes, #state{mode = streaming, stream = Stream} = State) ->
    %% An ack that travels with the data saves a packet of its own.
    {Ack, Acknowledged} =
        case epmesh_stream:owes_ack(Stream) of
            true -> epmesh_stream:heartbeat(epmesh_socket:queued(State#state.near), Stream);
            false -> {[], Stream}
        end,
    {Data, Sent} = epmesh_stream:send(Bytes, limit(State), Acknowledged),
    Heartbeat = epmesh_heartbeat:sent(Bytes, State#state.heartbeat),
    ping_if_due(data, output({Ack ++ Data, Sent}, State#state{heartbeat = Heartbeat}));
from_near(Bytes, #state{far = Far, copied = Copied} = State) ->
    ok = epmesh_socket:write(Far, Bytes),
    State#state{copied = Copied + byte_size(Bytes)}.

from_far(Bytes, #state{mode = streaming, chunks = Chunks} = State) ->
    input(epmesh_chunks:read(Bytes, Chunks), State);
from_far(Bytes, #state{near = Near} = State) ->
    ok = epmesh_socket:write(Near, Bytes),
    State.

input({Pieces, Chunks}, #state{stream = Before, near = Near} = State) ->
    {Status, Data, Reply, Stream} = epmesh_stream:read(Pieces, Before),
    ok = epmesh_socket:write(Near, Data),
    Heard = epmesh_heartbeat:heard(Data, now_ms(), State#state.heartbeat),
    Read = output({Reply, Stream}, State#state{chunks = Chunks, heartbeat = Heard}),
    Next = lists:foldl(fun heard/2, Read, epmesh_heartbeat:events(Before, Stream)),
    case Status of
        more when is_atom(Chunks) -> cable_ended(Chunks, Next);
        more -> Next;
        ended -> finish(Next);
        malformed -> malformed(Next)
    end.

heard(continued, State) ->
    ok = epmesh_streams_api:resumed(),
    %% Ask for an ack, because the retransmitted bytes may fill the window.
    ping(step(continued, State));
heard(Event, State) ->
    step(Event, State).

output({[], Stream}, State) ->
    State#state{stream = Stream};
output({Bytes, Stream}, #state{far = Far} = State) ->
    ok = epmesh_socket:write(Far, Bytes),
    %% The relay does not parse the stream, so only a TCP shutdown tells it that the connection has
    %% ended. The relay needs to know that while it blocks the traffic for a test.
    case epmesh_stream:phase(Stream) of
        finished -> epmesh_socket:shutdown(Far);
        _ -> ok
    end,
    State#state{stream = Stream}.

ping(#state{mode = streaming, stream = Before} = State) ->
    Pinged = output(epmesh_stream:ping(Before), State),
    case epmesh_stream:awaits(Before) of
        answer -> Pinged;
        _ -> step(ping_sent, Pinged)
    end;
ping(State) ->
    State.

ping_if_due(Reason, #state{stream = Stream} = State) ->
    case epmesh_heartbeat:is_ping_due(Reason, Stream, round_trip(State)) of
        true -> ping(State);
        false -> State
    end.

ack(#state{mode = streaming, near = Near, stream = Stream} = State) ->
    output(epmesh_stream:heartbeat(epmesh_socket:queued(Near), Stream), State);
ack(State) ->
    State.

flow(State) ->
    flow(1, State).

%% Flow control: lets each socket read as much as the window allows. Reading from a stream's cable
%% depends only on distribution taking the data, so acks still arrive when the send window is full.
flow(PollMs, #state{mode = streaming, near = Near, far = Far, stream = Stream} = State) ->
    Window = limit(State),
    Held = epmesh_socket:queued(Near),
    Reading = State#state{
        near = epmesh_socket:grant(Near, Window, epmesh_stream:unacknowledged(Stream)),
        far = epmesh_socket:grant(Far, Window, Held)
    },
    poll(Held > 0, PollMs, output(epmesh_stream:acknowledge(Held, Stream), Reading));
flow(PollMs, State) ->
    Near = grant(State#state.near, State#state.far, State),
    Far = grant(State#state.far, Near, State),
    IsPaused = epmesh_socket:is_paused(Near) orelse epmesh_socket:is_paused(Far),
    poll(IsPaused, PollMs, State#state{near = Near, far = Far}).

grant(From, To, State) ->
    epmesh_socket:grant(From, limit(State), epmesh_socket:queued(To)).

%% Starts a poll timer, because a socket sends no event when its output queue shrinks.
poll(true, Ms, #state{is_polling = false} = State) ->
    _ = erlang:send_after(Ms, self(), {poll, Ms}),
    State#state{is_polling = true};
poll(_IsNeeded, _Ms, State) ->
    State.

limit(#state{window = Window}) -> epmesh_window:bytes(Window).

buffers(#state{near = Near, far = Far, stream = Stream}) -> {Near, Far, Stream}.

grow(Read, #state{window = Window} = State) ->
    State#state{window = epmesh_window:grow(Read, buffers(State), Window)}.

%% Forces a garbage collection at each tick. A process that allocates little is rarely collected,
%% and would keep the binaries of a burst.
shrink(#state{window = Window} = State) ->
    _ = (epmesh_window:has_loan(Window) andalso is_waiting(State)) orelse garbage_collect(),
    State#state{window = epmesh_window:tick(buffers(State), Window)}.

%% Closing the connection.

near_closed(#state{mode = streaming, stream = Stream} = State) ->
    output(epmesh_stream:finish(Stream), State);
near_closed(#state{far = Far} = State) ->
    ok = epmesh_socket:shutdown(Far),
    drain(State).

%% Closes the cable and half-closes the near socket, so that distribution reads the remaining data
%% before it sees the close.
finish(#state{near = Near, far = Far, choice = Choice} = State) ->
    ok = epmesh_socket:close(Far),
    ok = epmesh_socket:shutdown(Near),
    ok = epmesh_streams_api:leave(),
    Ended = epmesh_cable_choice:ended(Choice),
    drain(State#state{far = none, stream = epmesh_stream:new(), choice = Ended}).

drain(State) ->
    _ = erlang:send_after(ms(drain), self(), drained),
    State#state{mode = draining}.

malformed(#state{ends = #{other := Other}} = State) ->
    logger:warning("epmesh: ending the connection with ~0tp: its stream is malformed.", [Other]),
    finish(State).

%% Ticks.

keep_ticking(#state{is_ticking = true} = State) ->
    State;
keep_ticking(State) ->
    _ = erlang:send_after(epmesh_times:next(tick), self(), tick, [{abs, true}]),
    State#state{is_ticking = true}.

is_idle(#state{mode = streaming, registry = Registry, stream = Stream} = State) ->
    is_pid(Registry) andalso not is_waiting(State) andalso
        epmesh_heartbeat:is_idle(Stream, State#state.heartbeat);
%% A tick may have ended the stream, and next/1 must then stop this process.
is_idle(#state{near = none, far = none}) ->
    false;
is_idle(_State) ->
    true.

tick(#state{mode = streaming, stream = Stream, heartbeat = Heartbeat} = State) ->
    Ticked = act(epmesh_heartbeat:tick(Stream, Heartbeat), check_acks(State)),
    join_probes(reregister(whereis(epmesh_streams), locate(Ticked)));
tick(State) ->
    State.

check_acks(#state{ends = #{role := caller} = Ends, stream = Stream, ack_cable = Cable} = State) ->
    Acks = epmesh_late_acks:tick(Stream, State#state.late_acks),
    case Cable =:= undefined andalso epmesh_late_acks:are_late(Stream, Acks) of
        true ->
            Args = [Ends, State#state.key, self()],
            {Pid, _} = spawn_opt(epmesh_ack_cable, open, Args, [monitor, {priority, max}]),
            State#state{late_acks = Acks, ack_cable = Pid};
        false ->
            State#state{late_acks = Acks}
    end;
check_acks(Target) ->
    Target.

act({Actions, Heartbeat}, State) ->
    lists:foldl(fun take_action/2, State#state{heartbeat = Heartbeat}, Actions).

take_action(ack, State) ->
    ack(State);
take_action(ping, State) ->
    ping_if_due(probe, State);
take_action(late, #state{ends = Ends} = State) ->
    case epmesh_round_trip:is_fast(round_trip(State)) of
        true -> epmesh_streams_api:late(Ends);
        false -> ok
    end,
    State;
take_action({Event, IsHeard}, #state{far = Far} = State) ->
    %% While flow control has paused reading, bytes may be waiting in the cable.
    ping_if_due(measure, step({Event, IsHeard orelse epmesh_socket:is_paused(Far)}, State)).

join_probes(#state{ends = Ends, probed_as = Ends} = State) ->
    State;
join_probes(#state{ends = Ends, stream = Stream, choice = Choice} = State) ->
    case epmesh_stream:is_quiet(Stream) andalso epmesh_cable_choice:status(Choice) =:= flows of
        true ->
            ok = epmesh_streams_api:probe_later(Ends),
            State#state{probed_as = Ends};
        false ->
            State
    end.

locate(#state{ends = Ends} = State) ->
    case is_waiting(State) of
        true -> State;
        false -> State#state{ends = epmesh_liveness:locate(Ends)}
    end.

%% Registers the stream again if epmesh_streams has restarted. If the whole client has stopped,
%% nothing will trigger a reconnect, so a waiting stream gives up.
reregister(undefined, State) ->
    case whereis(epmesh_sup) of
        undefined -> step(give_up, State);
        _ -> State
    end;
reregister(_Registry, #state{registry = Known} = State) when is_pid(Known) ->
    State;
reregister(Registry, #state{ends = Ends, key = Key, choice = Choice} = State) ->
    ok = epmesh_streams_api:rejoin(Ends, Key),
    Registered = State#state{registry = monitor_registry(Registry)},
    execute({report, epmesh_cable_choice:status(Choice)}, Registered).

monitor_registry(undefined) ->
    undefined;
monitor_registry(Registry) ->
    _ = erlang:monitor(process, Registry),
    Registry.

%% Sending events to the state machine epmesh_cable_choice, and executing the effects that it
%% returns.

cable_ended(Notice, #state{stream = Stream} = State) ->
    step({cable_ended, Notice, epmesh_stream:received(Stream) > 0}, State).

redial_ended({redialled, StartedAt, Result}, State) -> redialled(Result, StartedAt, State);
redial_ended(_Crash, State) -> redialled(failed, now_ms(), State).

redialled({cable, Far, Nonces, Input}, StartedAt, State) ->
    ok = epmesh_streams_api:dialled(cable),
    change_cable({dialled, Far, StartedAt, Nonces}, Input, State);
redialled(ended, _StartedAt, State) ->
    step(give_up, State);
redialled(Refusal, _StartedAt, State) ->
    ok = epmesh_streams_api:dialled(Refusal),
    State.

%% Reads the bytes that have come with a new cable, unless the state machine refuses that cable.
change_cable({_, Port, _, _} = Event, Input, State) ->
    case step(Event, State) of
        #state{far = {Port, _}} = Changed -> input(Input, Changed);
        Unchanged -> Unchanged
    end.

%% No effect sends another event, so the effects of one step never mix with those of the next.
step(Event, #state{choice = Before} = State) ->
    {Effects, Choice} = epmesh_cable_choice:step(Event, now_ms(), Before),
    lists:foldl(fun execute/2, State#state{choice = Choice}, Effects).

execute({use, Port, Number, Nonces}, #state{key = Key, stream = Stream} = State) ->
    Far = epmesh_socket:new(Port, limit(State)),
    ok = epmesh_socket:write(Far, [
        epmesh_stream_auth:prove(Key, Nonces, Number) || Nonces =/= none
    ]),
    output(epmesh_stream:resume(Stream), State#state{far = Far});
execute(detach, #state{stream = Stream} = State) ->
    State#state{far = none, stream = epmesh_stream:break(Stream)};
execute(finish, State) ->
    finish(State);
execute({reset, Port}, State) ->
    ok = epmesh_socket:abort({Port, 0}),
    State;
execute({close, Port}, State) ->
    ok = gen_tcp:close(Port),
    State;
execute({report, Status}, #state{ends = Ends} = State) ->
    ok = epmesh_streams_api:report(Status, Ends),
    State#state{probed_as = undefined};
execute({wake_after, Ms}, State) ->
    _ = erlang:send_after(Ms, self(), wake),
    State.

round_trip(#state{choice = Choice}) -> epmesh_cable_choice:round_trip(Choice).

is_resuming(Stream) ->
    epmesh_stream:phase(Stream) =:= resuming.

is_waiting(#state{choice = Choice}) ->
    lists:member(epmesh_cable_choice:status(Choice), [silent, broken]).
