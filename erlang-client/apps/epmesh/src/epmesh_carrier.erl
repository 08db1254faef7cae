%% Carries one connection between distribution's socket (near) and a cable of the peer (far). If the
%% other node has a carrier too, the bytes form an epmesh_stream, and the caller replaces a cable
%% that breaks or goes silent. Otherwise they are only copied.
%%
%% It never waits inside a callback. It has no supervisor, because a connection must outlive the
%% application and each server of the client.
-module(epmesh_carrier).

-behaviour(gen_server).

-export([spawn/2, copy/3, stream/4, resume/4, progress/1, abandon/1]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-export_type([progress/0]).

-compile({no_auto_import, [spawn/2]}).

-define(TICK_MS, 500).
-define(HEARTBEAT_TICKS, 2).
-define(SILENT_TICKS, 4).
%% How long the last bytes of a connection may wait for their receiver.
-define(DRAIN_TICKS, 120).
-define(RETRY_MS, 200).
%% In place of that for as long as a peer usually takes to restart.
-define(QUICK_RETRY_MS, 50).
-define(QUICK_TICKS, 6).
%% An attempt may hang at a peer's old address, so the next does not wait for its end.
-define(OVERLAP_MS, 600).
-define(MOST_ATTEMPTS, 12).
%% In this time a node that has only lost its connection to a running peer is back.
-define(GRACE_MS, epmesh_times:ms(grace)).
-define(MOST_REPLACED, 4).
-define(LAST_POLL_MS, 64).

-type progress() :: #{read := integer(), delivered := integer(), is_paused := boolean()}.

-record(state, {
    near :: epmesh_socket:socket(),
    far :: epmesh_socket:socket(),
    %% draining: only one socket is left, and its receiver has not yet closed it.
    mode :: copying | streaming | draining,
    copied = 0 :: non_neg_integer(),
    ticks = 0 :: non_neg_integer(),
    %% Ticks since the cable was last heard.
    quiet = 0 :: non_neg_integer(),
    is_polling = false :: boolean(),
    stream = epmesh_stream:new() :: epmesh_stream:stream(),
    chunks = epmesh_chunks:new() :: epmesh_chunks:reader(),
    ends :: epmesh_resume:ends() | undefined,
    %% Counts the cables after the first.
    number = 0 :: non_neg_integer(),
    %% Cables that the target may still use. To close them would tell it that this node has ended.
    replaced = [] :: [epmesh_socket:socket()],
    attempts = [] :: [reference()],
    retry :: reference() | undefined,
    inquiry :: reference() | undefined,
    registry :: pid() | undefined,
    window = epmesh_budget:least() :: pos_integer(),
    %% Since the last tick. asked: for a larger window, which has not come. grown: it has.
    demand = none :: none | asked | grown,
    %% Whether the budget may still count a loan.
    has_loan = false :: boolean(),
    pace :: epmesh_pace:pace()
}).

%% Starts a process that may become a carrier, or works for one. It has the priority of
%% distribution's own ticks, and belongs to no application.
-spec spawn(function(), [term()]) -> pid().
spawn(Function, Args) ->
    proc_lib:spawn_opt(?MODULE, init, [{Function, Args}], [{priority, max}]).

init({Function, Args}) ->
    true = group_leader(whereis(init), self()),
    apply(Function, Args).

%% Such a process becomes a carrier by a tail call of copy/3 or stream/4. It must own both sockets,
%% and be watched by epmesh_flush.
-spec copy(Near :: gen_tcp:socket(), Far :: gen_tcp:socket(), Early :: binary()) -> no_return().
copy(Near, Far, Early) ->
    State = new(Near, Far, copying),
    ok = epmesh_socket:write(State#state.near, Early),
    gen_server:enter_loop(?MODULE, [], flow(State)).

-spec stream(gen_tcp:socket(), gen_tcp:socket(), epmesh_chunks:input(), epmesh_resume:ends()) ->
    no_return().
stream(Near, Far, Input, Ends) ->
    State = (new(Near, Far, streaming))#state{
        ends = epmesh_resume:locate(Ends), registry = whereis(epmesh_streams)
    },
    gen_server:enter_loop(?MODULE, [], flow(input(Input, State))).

new(Near, Far, Mode) ->
    _ = erlang:send_after(?TICK_MS, self(), tick),
    Least = epmesh_budget:least(),
    #state{near = epmesh_socket:new(Near, Least), far = epmesh_socket:new(Far, Least), mode = Mode}.

%% Gives a target the cable on which its caller has proved itself.
-spec resume(pid(), gen_tcp:socket(), non_neg_integer(), epmesh_chunks:input()) -> ok.
resume(Carrier, Far, Number, Input) ->
    case gen_tcp:controlling_process(Far, Carrier) of
        ok -> gen_server:cast(Carrier, {resume, Far, Number, Input});
        {error, _Ended} -> ok
    end.

%% How far the node's output has come. It also asks the other end for news.
-spec progress(pid()) -> progress() | ended.
progress(Carrier) -> call(Carrier, progress).

-spec abandon(pid()) -> ended.
abandon(Carrier) -> call(Carrier, abandon).

call(Carrier, Request) ->
    try
        gen_server:call(Carrier, Request, infinity)
    catch
        exit:_ -> ended
    end.

handle_call(progress, _From, #state{mode = streaming, stream = Stream} = State) ->
    Progress = progress(epmesh_stream:sent(Stream), epmesh_stream:unacknowledged(Stream), State),
    {reply, Progress, ping(State)};
handle_call(progress, _From, #state{copied = Copied, far = Far} = State) ->
    {reply, progress(Copied, epmesh_socket:queued(Far), State), State};
handle_call(abandon, _From, State) ->
    {stop, normal, ended, State}.

progress(Read, Held, #state{near = Near}) ->
    #{read => Read, delivered => Read - Held, is_paused => epmesh_socket:is_paused(Near)}.

handle_cast({resume, Far, Number, Input}, #state{mode = streaming} = State) when
    Number > State#state.number
->
    ok = epmesh_socket:abort(State#state.far),
    next(change(epmesh_socket:new(Far, State#state.window), Number, Input, State));
handle_cast({resume, Far, _Number, _Input}, State) ->
    ok = gen_tcp:close(Far),
    {noreply, State}.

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
    next(break(State));
handle_info({tcp_closed, Port}, #state{far = {Port, _}} = State) ->
    next(finish(State));
handle_info(tick, #state{ticks = Ticks} = State) ->
    _ = erlang:send_after(?TICK_MS, self(), tick),
    next(tick(give_back(State#state{ticks = Ticks + 1, quiet = quiet(State)})));
handle_info({window, Window}, State) ->
    next(resize(Window, State));
handle_info({poll, Ms}, State) ->
    %% A sender with a small window may be waiting for the ack of what was held.
    {noreply, flow(min(2 * Ms, ?LAST_POLL_MS), heartbeat(State#state{is_polling = false}))};
handle_info({timeout, Timer, retry}, #state{retry = Timer} = State) ->
    next(retry(State#state{retry = undefined}));
handle_info({grace_over, Number}, #state{number = Number, mode = streaming} = State) ->
    next(finish(State));
handle_info({'DOWN', Monitor, process, _, Result}, #state{inquiry = Monitor} = State) ->
    next(learn(Result, is_waiting(State), State#state{inquiry = undefined}));
handle_info({'DOWN', Monitor, process, _, Result}, #state{attempts = Attempts} = State) ->
    IsWanted = is_waiting(State) andalso lists:member(Monitor, Attempts),
    next(learn(Result, IsWanted, State#state{attempts = lists:delete(Monitor, Attempts)}));
handle_info(_, State) ->
    %% tcp_passive, or from an earlier cable or timer.
    {noreply, State}.

%% The usual report of a crash would show the secret and the node's messages.
terminate(Reason, #state{near = Near, far = Far, replaced = Replaced}) ->
    lists:foreach(fun epmesh_socket:close/1, [Near, Far | Replaced]),
    _ = Reason =:= normal orelse logger:error("epmesh: a connection crashed: ~0tP", [Reason, 12]),
    epmesh_restarter:exit_quietly(Reason).

next(#state{mode = draining, near = none, far = none} = State) -> {stop, normal, State};
next(#state{mode = draining, quiet = ?DRAIN_TICKS} = State) -> {stop, normal, State};
next(State) -> {noreply, flow(State)}.

%% Bytes.

from_near(Bytes, #state{mode = streaming, stream = Stream} = State) ->
    output(epmesh_stream:send(Bytes, State#state.window, Stream), State);
from_near(Bytes, #state{far = Far, copied = Copied} = State) ->
    ok = epmesh_socket:write(Far, Bytes),
    State#state{copied = Copied + byte_size(Bytes)}.

from_far(Bytes, #state{mode = streaming, chunks = Chunks} = State) ->
    input(epmesh_chunks:read(Bytes, Chunks), State#state{quiet = 0});
from_far(Bytes, #state{near = Near} = State) ->
    ok = epmesh_socket:write(Near, Bytes),
    State.

input({Pieces, Chunks}, #state{stream = Before, near = Near} = State) ->
    {Status, Data, Reply, Stream} = epmesh_stream:read(Pieces, Before),
    ok = epmesh_socket:write(Near, Data),
    Read = output({Reply, Stream}, State#state{chunks = Chunks}),
    Next =
        case is_resuming(State) andalso not is_resuming(Read) of
            true -> resumed(Read);
            false -> Read
        end,
    case Status of
        more when is_atom(Chunks) -> notice(Chunks, Next);
        more -> Next;
        ended -> finish(Next);
        malformed -> malformed(Next)
    end.

output({[], Stream}, State) ->
    State#state{stream = Stream};
output({Bytes, Stream}, #state{far = Far} = State) ->
    ok = epmesh_socket:write(Far, Bytes),
    %% The relay reads no frames, but must know of an end that falls into a cut.
    _ = epmesh_stream:phase(Stream) =:= finished andalso epmesh_socket:shutdown(Far),
    State#state{stream = Stream}.

ping(#state{mode = streaming, stream = Stream} = State) ->
    output(epmesh_stream:ping(Stream), State);
ping(State) ->
    State.

heartbeat(#state{mode = streaming, near = Near, stream = Stream} = State) ->
    output(epmesh_stream:heartbeat(epmesh_socket:queued(Near), Stream), State);
heartbeat(State) ->
    State.

flow(State) ->
    flow(1, State).

%% A stream's cable is read as long as distribution reads, so full output holds up no ack.
flow(PollMs, #state{mode = streaming, near = Near, far = Far, stream = Stream} = State) ->
    Window = State#state.window,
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

grant(From, To, #state{window = Window}) ->
    epmesh_socket:grant(From, Window, epmesh_socket:queued(To)).

%% A socket does not say when its queue gets shorter.
poll(true, Ms, #state{is_polling = false} = State) ->
    _ = erlang:send_after(Ms, self(), {poll, Ms}),
    State#state{is_polling = true};
poll(_IsNeeded, _Ms, State) ->
    State.

%% Memory.

grow(Read, #state{demand = Demand, window = Window, stream = Stream} = State) ->
    IsTight =
        byte_size(Read) >= epmesh_socket:read_bytes(Window) orelse
            2 * epmesh_stream:unacknowledged(Stream) > Window,
    case IsTight andalso Demand =/= asked of
        true -> borrow(more, State#state{demand = asked});
        false -> State
    end.

%% A process that allocates little is rarely collected, and would keep the binaries of a burst.
give_back(#state{demand = Demand, has_loan = HasLoan, ticks = Ticks, quiet = Quiet} = State) ->
    IsStalled = HasLoan andalso State#state.mode =:= streaming andalso Quiet > 2 * ?SILENT_TICKS,
    _ = Ticks rem ?HEARTBEAT_TICKS =:= 0 andalso not IsStalled andalso garbage_collect(),
    case Demand of
        none when HasLoan -> borrow(less, State);
        none -> State;
        _ -> State#state{demand = none}
    end.

borrow(Change, #state{near = Near, far = Far, stream = Stream, window = Window} = State) ->
    Sending = max(epmesh_stream:unacknowledged(Stream), epmesh_socket:queued(Far)),
    Held = max(Sending, epmesh_socket:queued(Near)),
    Wish = epmesh_budget:wish(Change, Window, Held),
    ok = epmesh_roster:borrow(Wish, Held),
    State#state{has_loan = max(Wish, Held) > epmesh_budget:least()}.

resize(Window, #state{window = Window} = State) ->
    State;
resize(Window, #state{near = Near, far = Far, window = Before} = State) ->
    ok = epmesh_socket:resize(Near, Window),
    ok = epmesh_socket:resize(Far, Window),
    case Window > Before of
        true -> State#state{window = Window, demand = grown};
        %% What is unacknowledged may fill the smaller window.
        false -> ping(State#state{window = Window})
    end.

%% Ends.

near_closed(#state{mode = streaming, stream = Stream} = State) ->
    output(epmesh_stream:finish(Stream), State);
near_closed(#state{far = Far} = State) ->
    ok = epmesh_socket:shutdown(Far),
    State#state{mode = draining, quiet = 0}.

%% Distribution reads what has arrived, and then the end.
finish(#state{near = Near, far = Far} = State) ->
    ok = epmesh_socket:close(Far),
    ok = epmesh_socket:shutdown(Near),
    ok = epmesh_roster:leave(),
    State#state{mode = draining, far = none, quiet = 0, stream = epmesh_stream:new()}.

malformed(#state{ends = #{other := Other}} = State) ->
    logger:warning("epmesh: ending the connection with ~0tp: its stream is malformed.", [Other]),
    finish(State).

notice(reset, State) ->
    finish(State);
notice(Notice, #state{ends = #{forwarded := IsForwarded}, number = Number} = State) ->
    case is_resuming(State) of
        true ->
            %% The other end may only have given up this attempt.
            break(State);
        false when Notice =:= closed, not IsForwarded ->
            finish(State);
        false ->
            _ = erlang:send_after(?GRACE_MS, self(), {grace_over, Number}),
            break(State)
    end.

%% Resumption.

break(#state{far = Far, stream = Stream} = State) ->
    ok = epmesh_socket:abort(Far),
    Broken = State#state{far = none, stream = epmesh_stream:break(Stream)},
    case epmesh_stream:received(Stream) of
        %% Distribution's handshake has not begun, so there is no connection to keep.
        0 -> finish(Broken);
        _ -> retry(Broken)
    end.

is_resuming(#state{stream = Stream}) ->
    epmesh_stream:phase(Stream) =:= resuming.

is_waiting(#state{mode = Mode, far = Far, quiet = Quiet}) ->
    Mode =:= streaming andalso (Far =:= none orelse Quiet >= ?SILENT_TICKS).

%% A cable that is not read is not silent.
quiet(#state{mode = streaming, far = {_, 0}, quiet = Quiet}) -> Quiet;
quiet(#state{quiet = Quiet}) -> Quiet + 1.

tick(#state{mode = streaming, ticks = Ticks} = State) when Ticks rem ?HEARTBEAT_TICKS =:= 0 ->
    retry(inquire(enrol(whereis(epmesh_streams), heartbeat(State))));
tick(State) ->
    retry(State).

%% The registry may have been restarted.
enrol(Registry, #state{registry = Known} = State) when Registry =:= Known; Registry =:= undefined ->
    State;
enrol(Registry, #state{ends = Ends} = State) ->
    ok = epmesh_roster:rejoin(Ends),
    State#state{registry = Registry}.

inquire(#state{ends = Ends, far = Far, quiet = Quiet, inquiry = Inquiry} = State) ->
    IsDue = State#state.ticks rem (?HEARTBEAT_TICKS * epmesh_resume:slowdown(Ends)) =:= 0,
    case is_waiting(State) of
        true when IsDue, Inquiry =:= undefined ->
            State#state{inquiry = start(inquire, [Ends, Far =:= none, Quiet * ?TICK_MS])};
        true ->
            State;
        false ->
            State#state{ends = epmesh_resume:locate(Ends), pace = undefined}
    end.

retry(#state{retry = Timer, attempts = Attempts, ends = Ends} = State) ->
    case Timer =:= undefined andalso is_waiting(State) of
        true ->
            {Due, Pace} = pace(State),
            _ = Due =:= wait orelse epmesh_session:hurry(),
            PauseMs = pause_ms(Attempts) * epmesh_resume:slowdown(Ends),
            Next = erlang:start_timer(PauseMs, self(), retry),
            attempt(Due, State#state{retry = Next, pace = Pace});
        false ->
            State
    end.

%% Behind a silent cable the other node is usually frozen. So is one that its restarted peer has
%% adopted, but that does not register.
pace(#state{ends = #{lacks_peer := true}}) ->
    {dial, undefined};
pace(#state{far = none, quiet = Quiet}) when Quiet < ?QUICK_TICKS ->
    {dial, undefined};
pace(#state{ends = #{other := Other}, far = Far, attempts = Attempts, pace = Pace}) ->
    Entry = epmesh_names:info(Other),
    case Far =/= none orelse (is_map(Entry) andalso map_get(source, Entry) =:= adopted) of
        true -> epmesh_pace:step(Entry, Attempts =/= [], erlang:monotonic_time(millisecond), Pace);
        false -> {dial, undefined}
    end.

pause_ms([]) -> ?RETRY_MS;
pause_ms(_Attempts) -> ?OVERLAP_MS.

attempt(dial, #state{ends = #{role := caller} = Ends, attempts = Attempts} = State) when
    length(Attempts) < ?MOST_ATTEMPTS
->
    State#state{attempts = [start(dial, [Ends, self()]) | Attempts]};
attempt(_Due, State) ->
    State.

start(Function, Args) ->
    {_, Monitor} = spawn_opt(epmesh_resume, run, [Function, Args], [monitor, {priority, max}]),
    Monitor.

learn({cable, Port, Nonces, Input}, _IsWanted = true, #state{ends = #{key := Key}} = State) ->
    Far = epmesh_socket:new(Port, State#state.window),
    Number = State#state.number + 1,
    ok = epmesh_socket:write(Far, epmesh_opening:prove(Key, Nonces, Number)),
    change(Far, Number, Input, set_aside(State));
learn({cable, Port, _, _}, false, State) ->
    ok = gen_tcp:close(Port),
    State;
learn(ended, true, State) ->
    finish(State);
learn({waiting, Ends}, true, State) ->
    State#state{ends = Ends};
learn({later, AreFew}, true, #state{attempts = [], far = none, quiet = Quiet} = State) ->
    PauseMs =
        case AreFew andalso Quiet < ?QUICK_TICKS of
            true -> ?QUICK_RETRY_MS;
            false -> ?RETRY_MS * epmesh_resume:slowdown(State#state.ends)
        end,
    State#state{retry = erlang:start_timer(PauseMs, self(), retry)};
learn(_Later, _IsWanted, State) ->
    State.

set_aside(#state{far = none} = State) ->
    State;
set_aside(#state{far = Far, replaced = Replaced} = State) when length(Replaced) < ?MOST_REPLACED ->
    State#state{replaced = [Far | Replaced]};
set_aside(#state{far = Far} = State) ->
    ok = epmesh_socket:abort(Far),
    State.

change(Far, Number, Input, #state{stream = Stream} = State) ->
    Changed = State#state{
        far = Far, number = Number, quiet = 0, attempts = [], retry = undefined, inquiry = undefined
    },
    input(Input, output(epmesh_stream:resume(Stream), Changed)).

resumed(#state{replaced = Replaced, ends = Ends} = State) ->
    lists:foreach(fun epmesh_socket:abort/1, Replaced),
    ok = epmesh_roster:resumed(),
    %% What was sent again may fill the window.
    ping(State#state{replaced = [], ends = epmesh_resume:locate(Ends), pace = undefined}).
