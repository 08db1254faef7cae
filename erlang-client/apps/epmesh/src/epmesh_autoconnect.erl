%% Connects to the nodes of the mesh as they appear, and again when a connection has broken. It
%% serves both the setting auto_connect and the strategy for libcluster.
-module(epmesh_autoconnect).

-behaviour(gen_server).

-export([start_configured/0, start_supervised/2, start_link/2]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

%% How long the start waits for nodes that do not answer.
-define(START_MS, 5000).
-define(TICK_MS, 1000).
%% Events are not enough: a very large mesh sends none, and distribution may start later.
-define(REFRESH_MS, 10000).
%% Time for a peer to learn the host part of a new node, which saves guessing it.
-define(LEARN_MS, 1000).

-record(target, {
    entry :: epmesh:entry(),
    names :: [node(), ...],
    %% The monotonic time of the next attempt, or the monitor of the current one.
    next :: integer() | reference(),
    refusals = 0 :: non_neg_integer()
}).

-record(state, {
    patterns :: epmesh_pattern:patterns(),
    dialler :: epmesh_dial:dialler(),
    targets = #{} :: #{Listed :: binary() => #target{}},
    subscribed = false :: boolean(),
    %% Whether the log says that no peer answers.
    warned = false :: boolean()
}).

%% Starts as the setting auto_connect says: false, true, a pattern or a list of patterns.
-spec start_configured() -> {ok, pid()} | ignore | {error, term()}.
start_configured() ->
    Dialler = #{
        connect => {net_kernel, connect_node, []}, list_nodes => {erlang, nodes, [connected]}
    },
    case application:get_env(epmesh, auto_connect, false) of
        false -> ignore;
        true -> start_supervised("*", Dialler);
        Patterns -> start_supervised(Patterns, Dialler)
    end.

%% Starts under an epmesh_restarter, and returns when the known nodes have been tried.
-spec start_supervised(Patterns :: term(), epmesh_dial:dialler()) -> {ok, pid()} | {error, term()}.
start_supervised(Given, Dialler) ->
    case epmesh_pattern:compile(Given) of
        {ok, Patterns} ->
            epmesh_restarter:start_link(?MODULE, [Patterns, Dialler]);
        error ->
            {error, {bad_pattern, Given, <<"expected: a string such as my_app@*, or a list">>}}
    end.

-spec start_link(epmesh_pattern:patterns(), epmesh_dial:dialler()) -> {ok, pid()} | {error, term()}.
start_link(Patterns, Dialler) ->
    case gen_server:start_link(?MODULE, #state{patterns = Patterns, dialler = Dialler}, []) of
        {ok, Pid} -> gen_server:call(Pid, start, infinity);
        Error -> Error
    end.

init(State) ->
    {ok, State}.

handle_call(start, _From, State) ->
    Deadline = now_ms() + ?START_MS,
    {reply, {ok, self()}, await_attempts(Deadline, tick(refresh(State)))}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({epmesh, _, {down, #{node := Node}}}, #state{targets = Targets} = State) ->
    {noreply, State#state{targets = maps:remove(Node, Targets)}};
handle_info({epmesh, _, {_, #{node := Node} = Entry}}, #state{targets = Targets} = State) ->
    Due =
        case epmesh_candidates:is_assumed(Entry) of
            true -> now_ms() + ?LEARN_MS;
            false -> now_ms()
        end,
    Changed = dial_due(targets([Entry], Due, State), State#state.dialler),
    {noreply, State#state{targets = maps:merge(maps:remove(Node, Targets), Changed)}};
handle_info({'DOWN', Monitor, process, _, Result}, State) ->
    {noreply, attempted(Monitor, Result, State)};
handle_info(tick, State) ->
    {noreply, tick(State)};
handle_info(refresh, State) ->
    {noreply, refresh(State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Which nodes to dial.

refresh(#state{subscribed = Subscribed} = State) ->
    _ = erlang:send_after(?REFRESH_MS, self(), refresh),
    Now = State#state{subscribed = Subscribed orelse epmesh:subscribe() =/= {error, no_peer}},
    case epmesh:names() of
        {error, _} -> Now;
        Entries -> Now#state{targets = targets(Entries, now_ms(), Now)}
    end.

%% Only names that match become atoms.
targets(Entries, Due, #state{patterns = Patterns, targets = Known}) ->
    Caller = epmesh_candidates:caller(Entries),
    Wanted = fun(Entry) ->
        Names = epmesh_candidates:names(Entry, Caller),
        [binary_to_atom(Name, utf8) || Name <- Names, epmesh_pattern:matches(Name, Patterns)]
    end,
    maps:from_list([
        {Node, target(Entry, Names, Due, maps:find(Node, Known))}
     || is_alive(),
        #{node := Node, type := normal} = Entry <- Entries,
        [_ | _] = Names <- [Wanted(Entry)]
    ]).

%% An entry changes when its node restarts or its host is back, so its refusals are forgotten.
target(Entry, Names, _Due, {ok, #target{entry = Entry} = Same}) -> Same#target{names = Names};
target(Entry, Names, Due, _) -> #target{entry = Entry, names = Names, next = Due}.

%% When to dial them.

tick(#state{targets = Targets, dialler = Dialler} = State) ->
    _ = erlang:send_after(?TICK_MS, self(), tick),
    report_link(epmesh_session:info(), State#state{targets = dial_due(Targets, Dialler)}).

dial_due(Targets, Dialler) ->
    Now = now_ms(),
    Connected = epmesh_dial:connected(Dialler),
    Dial = fun
        (_, #target{next = Due} = Target) when is_integer(Due), Due =< Now ->
            #target{entry = Entry, names = Names} = Target,
            case lists:any(fun(Name) -> lists:member(Name, Connected) end, Names) of
                true -> schedule(connected, Target);
                false -> Target#target{next = epmesh_dial:start(Entry, Names, Dialler)}
            end;
        (_, Target) ->
            Target
    end,
    maps:map(Dial, Targets).

attempted(Monitor, Result, #state{targets = Targets} = State) ->
    Schedule = fun
        (_, #target{next = Next} = Target) when Next =:= Monitor -> schedule(Result, Target);
        (_, Target) -> Target
    end,
    State#state{targets = maps:map(Schedule, Targets)}.

%% A crash of the user's connect function is logged like a refusal, and so counts as one.
schedule(Result, #target{refusals = Before} = Target) ->
    Refusals =
        case Result of
            connected -> 0;
            unreachable -> 0;
            _ -> Before + 1
        end,
    Target#target{next = now_ms() + epmesh_dial:pause_ms(Refusals), refusals = Refusals}.

await_attempts(Deadline, #state{targets = Targets} = State) ->
    case [Next || #target{next = Next} <- maps:values(Targets), is_reference(Next)] of
        [] ->
            State;
        _ ->
            receive
                {'DOWN', Monitor, process, _, Result} ->
                    await_attempts(Deadline, attempted(Monitor, Result, State))
            after max(0, Deadline - now_ms()) -> State
            end
    end.

report_link(#{outage := Reason}, #state{warned = false} = State) when Reason =/= undefined ->
    logger:warning(
        "epmesh: no peer answers at ~ts (~0tp), so this node finds no new nodes. "
        "Start one with \"epmesh start\", or set EPMESH_PEER.",
        [epmesh_connector:describe(), Reason]
    ),
    State#state{warned = true};
report_link(#{link := up}, #state{warned = true} = State) ->
    logger:notice("epmesh: the peer at ~ts answers again.", [epmesh_connector:describe()]),
    State#state{warned = false};
report_link(_, State) ->
    State.

now_ms() -> erlang:monotonic_time(millisecond).
