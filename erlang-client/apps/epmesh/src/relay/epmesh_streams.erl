%% The registry of this node's streams: distribution connections through the peer's relay that can
%% resume on a new TCP connection (a cable). This server tracks their memory (epmesh_budget), owns
%% the port at which the relay delivers incoming cables, and runs epmesh_probes for idle streams and
%% epmesh_redial_schedule for interrupted ones. Its client functions are in epmesh_streams_api.
-module(epmesh_streams).

%% OTP 30 deprecates exit/2, but its replacement needs OTP 29.
-compile({nowarn_deprecated_function, {erlang, exit, 2}}).

-behaviour(gen_server).

-export([start_link/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1]).

-define(MAX_STREAMS, 1024).
%% The limit for accepted connections still in their handshake. At the limit, the oldest is closed.
-define(MAX_HANDSHAKES, 256).

-record(state, {
    listener :: {inet:ip_address(), gen_tcp:socket(), Ticket :: binary()} | undefined,
    is_reached = false :: boolean(),
    acceptor :: pid() | undefined,
    handshakes = [] :: [pid()],
    %% The process of each stream. Only incoming streams have a key, by which a new cable finds
    %% them. Outgoing streams have just their id, for epmesh_redial:ask_other_end/2.
    streams = #{} :: #{pid() => epmesh_stream_auth:key() | {outgoing, Id :: binary()} | none},
    loans = #{} :: epmesh_budget:loans(),
    probes = epmesh_probes:new() :: epmesh_probes:probes(),
    %% Whether the timer for the next round of probes runs.
    is_probing = false :: boolean(),
    schedule = epmesh_redial_schedule:new() :: epmesh_redial_schedule:state(),
    %% Fires at epmesh_redial_schedule:deadline/1.
    timer :: reference() | undefined,
    liveness_check :: reference() | undefined,
    %% Peers that recently failed to come back in time, so that new connections do not wait for
    %% them. Each entry expires with its timer.
    given_up = #{} :: #{own | binary() => reference()}
}).

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], [{spawn_opt, [{priority, max}]}]).

init([]) ->
    ok = epmesh_streams_api:check_setting(),
    ok = epmesh_streams_api:observe_session(),
    %% After a restart of this server, renew the session so that the peer learns the new port.
    case epmesh_streams_api:address() of
        undefined -> ok;
        _ -> epmesh_session:reconnect()
    end,
    {ok, #state{}}.

handle_call({listen, Address}, _From, State) ->
    case move(Address, State#state{is_reached = false}) of
        #state{listener = {_, Socket, Ticket}} = Next ->
            {ok, Port} = inet:port(Socket),
            {reply, {Port, Ticket}, Next};
        Next ->
            {reply, undefined, Next}
    end;
handle_call(ticket, _From, #state{listener = {_, _, Ticket}} = State) ->
    {reply, Ticket, State};
handle_call(ticket, _From, State) ->
    {reply, undefined, State};
handle_call(is_reached, _From, State) ->
    {reply, State#state.is_reached, State};
handle_call(have_room, _From, #state{streams = All} = State) ->
    {reply, map_size(All) < ?MAX_STREAMS, State};
handle_call(join, _From, #state{streams = All} = State) when map_size(All) >= ?MAX_STREAMS ->
    {reply, false, State};
handle_call(join, {Pid, _}, State) ->
    {reply, true, add(Pid, none, State)};
handle_call({publish, {Id, _} = Key}, {Pid, _}, State) ->
    case find(Id, State) of
        error -> {reply, true, add(Pid, Key, State)};
        {ok, _, _} -> {reply, false, State}
    end;
handle_call({find, Id}, _From, #state{streams = All, probes = Probes} = State) ->
    Outgoing = [Pid || {Pid, {outgoing, Its}} <- maps:to_list(All), Its =:= Id],
    {reply, find(Id, State), probe(suspicion, {Outgoing, Probes}, State)};
handle_call(are_waiting, _From, #state{schedule = Schedule} = State) ->
    {reply, epmesh_redial_schedule:awaited(Schedule) =/= [], State};
handle_call({awaits, Peer}, _From, State) ->
    {reply, not is_map_key(Peer, State#state.given_up), State};
handle_call(info, _From, #state{streams = All} = State) ->
    {reply, #{streams => map_size(All), resumptions => epmesh_shared_state:resumptions()}, State}.

handle_cast({accepted, Pid}, #state{acceptor = Pid, handshakes = Before} = State) ->
    {Kept, Oldest} = lists:split(min(length(Before), ?MAX_HANDSHAKES - 1), Before),
    _ = [exit(Handshake, kill) || Handshake <- Oldest],
    {noreply, accept(State#state{acceptor = undefined, handshakes = [Pid | Kept]})};
handle_cast({accepted, _AtAnEarlierPort}, State) ->
    {noreply, State};
handle_cast(reached, State) ->
    {noreply, State#state{is_reached = true}};
handle_cast({rejoin, Pid, Key}, State) ->
    {noreply, add(Pid, Key, State)};
handle_cast({leave, Pid}, State) ->
    {noreply, remove(Pid, State)};
handle_cast({borrow, Pid, Wanted, Held}, #state{loans = Before} = State) ->
    ok = monitor_if_new(Pid, Before),
    {Window, Loans} = epmesh_budget:lend(Pid, Wanted, Held, Before),
    Pid ! {window, Window},
    {noreply, State#state{loans = Loans}};
handle_cast({event, {listed, Nodes}}, #state{schedule = Schedule} = State) ->
    Awaited = sets:from_list(epmesh_redial_schedule:awaited(Schedule)),
    Back = [Node || Node <- Nodes, sets:is_element(Node, Awaited), is_registered(Node)],
    {noreply, step({listed, Back}, State)};
handle_cast({probe_later, Pid, Ends}, #state{probes = Probes} = State) ->
    {noreply, plan_round(State#state{probes = epmesh_probes:add(Pid, Ends, Probes)})};
handle_cast({late, Ends}, #state{probes = Probes} = State) ->
    {noreply, probe(suspicion, epmesh_probes:suspect(Ends, Probes), State)};
handle_cast({event, {Cause, Pid, Ends} = Event}, State) when Cause =:= silent; Cause =:= broken ->
    Others = epmesh_probes:remove(Pid, State#state.probes),
    {noreply, step(Event, probe(suspicion, epmesh_probes:suspect(Ends, Others), State))};
handle_cast({event, Event}, State) ->
    {noreply, step(Event, State)};
handle_cast({give_up, Peer}, #state{given_up = GivenUp} = State) when is_map_key(Peer, GivenUp) ->
    {noreply, State};
handle_cast({give_up, Peer}, #state{given_up = GivenUp} = State) ->
    Timer = erlang:start_timer(ms(given_up), self(), given_up),
    {noreply, State#state{given_up = GivenUp#{Peer => Timer}}};
handle_cast({back, Peers}, #state{given_up = GivenUp} = State) ->
    {noreply, State#state{given_up = maps:without(Peers, GivenUp)}};
handle_cast(resumed, State) ->
    ok = epmesh_shared_state:count_resumption(),
    {noreply, State}.

%% The acceptor has failed, usually for lack of file descriptors. Try again after a pause.
handle_info({'DOWN', _, process, Pid, _}, #state{acceptor = Pid} = State) ->
    _ = erlang:send_after(ms(poll), self(), accept),
    {noreply, State#state{acceptor = undefined}};
handle_info({'DOWN', Monitor, process, _, Reason}, #state{liveness_check = Monitor} = State) ->
    Results = epmesh_liveness:results(Reason),
    {noreply, step({checked, Results}, State#state{liveness_check = undefined})};
handle_info({'DOWN', _, process, Pid, _}, #state{loans = Loans} = State) ->
    {noreply, remove(Pid, State#state{loans = maps:remove(Pid, Loans)})};
handle_info({timeout, Timer, wake}, #state{timer = Timer} = State) ->
    {noreply, step(wake, State)};
handle_info({timeout, Timer, given_up}, #state{given_up = GivenUp} = State) ->
    {noreply, State#state{given_up = maps:filter(fun(_, Its) -> Its =/= Timer end, GivenUp)}};
handle_info(round, #state{probes = Probes} = State) ->
    Probed = probe(turn, epmesh_probes:next_round(Probes), State),
    {noreply, plan_round(Probed#state{is_probing = false})};
handle_info(accept, State) ->
    {noreply, accept(State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

add(Pid, Key, #state{streams = All, handshakes = Handshakes} = State) ->
    ok = monitor_if_new(Pid, All),
    State#state{streams = All#{Pid => Key}, handshakes = lists:delete(Pid, Handshakes)}.

monitor_if_new(Pid, Known) when is_map_key(Pid, Known) ->
    ok;
monitor_if_new(Pid, _Known) ->
    _ = erlang:monitor(process, Pid),
    ok.

remove(Pid, #state{streams = All, handshakes = Handshakes} = State) ->
    Without = State#state{
        streams = maps:remove(Pid, All),
        handshakes = lists:delete(Pid, Handshakes),
        probes = epmesh_probes:remove(Pid, State#state.probes)
    },
    step({done, Pid}, Without).

probe(Kind, {Carriers, Probes}, State) ->
    lists:foreach(fun(Carrier) -> epmesh_carrier:probe(Carrier, Kind) end, Carriers),
    State#state{probes = Probes}.

plan_round(#state{is_probing = IsProbing, probes = Probes} = State) ->
    case IsProbing orelse epmesh_probes:is_empty(Probes) of
        true ->
            State;
        false ->
            At = epmesh_times:next(heartbeat) + ms(probe_delay),
            _ = erlang:send_after(At, self(), round, [{abs, true}]),
            State#state{is_probing = true}
    end.

is_registered(Node) ->
    case epmesh_names:info(Node) of
        #{source := live, state := up} -> true;
        _ -> false
    end.

step(Event, #state{schedule = Before, timer = Timer} = State) ->
    Now = erlang:monotonic_time(millisecond),
    {Effects, Schedule} = epmesh_redial_schedule:step(Event, Now, Before),
    ok = cancel(Timer),
    Wake = wake_at(epmesh_redial_schedule:deadline(Schedule)),
    lists:foldl(fun execute/2, State#state{schedule = Schedule, timer = Wake}, Effects).

cancel(undefined) -> ok;
cancel(Timer) -> erlang:cancel_timer(Timer, [{info, false}]).

wake_at(infinity) -> undefined;
wake_at(Ms) -> erlang:start_timer(Ms, self(), wake, [{abs, true}]).

execute({check_liveness, Request}, State) ->
    {_, Monitor} = spawn_opt(epmesh_liveness, run, [Request], [monitor, {priority, max}]),
    State#state{liveness_check = Monitor};
execute(check_soon, State) ->
    ok = epmesh_session:check_soon(),
    State;
execute({Decision, Carrier}, State) ->
    ok = epmesh_carrier:tell(Carrier, Decision),
    State.

find(Id, #state{streams = All}) ->
    case [{ok, Pid, Key} || {Pid, {Its, _} = Key} <- maps:to_list(All), Its =:= Id] of
        [Found | _] -> Found;
        [] -> error
    end.

move(Address, #state{listener = {Address, _, _}} = State) ->
    State;
move(Address, #state{listener = {_, Socket, _}} = State) ->
    ok = gen_tcp:close(Socket),
    move(Address, State#state{listener = undefined, acceptor = undefined});
move(undefined, State) ->
    State;
move(Address, State) ->
    case open(Address, epmesh_this_host:random()) of
        {ok, Socket, Ticket} ->
            accept(State#state{listener = {Address, Socket, Ticket}});
        {error, Reason} ->
            logger:warning(
                "epmesh: cannot open a port for streams at ~s (~0p). Connections that come "
                "through a relay will end when its peer stops.",
                [inet:ntoa(Address), Reason]
            ),
            State
    end.

open(Address, {ok, <<Random:128>>}) ->
    Options = [{ip, Address}, binary, {active, false}, {nodelay, true}, {backlog, ?MAX_HANDSHAKES}],
    case gen_tcp:listen(0, [{inet_backend, inet} | Options]) of
        {ok, Socket} -> {ok, Socket, iolist_to_binary(io_lib:format("~32.16.0b", [Random]))};
        {error, _} = Error -> Error
    end;
open(_Address, error) ->
    {error, no_random_numbers}.

accept(#state{listener = {_, Socket, Ticket}, acceptor = undefined} = State) ->
    Acceptor = epmesh_carrier:spawn(fun epmesh_target:accept/2, [Socket, Ticket]),
    _ = erlang:monitor(process, Acceptor),
    State#state{acceptor = Acceptor};
accept(State) ->
    State.
