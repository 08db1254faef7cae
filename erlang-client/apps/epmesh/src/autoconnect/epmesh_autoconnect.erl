%% Connects to the nodes of the mesh as they appear, and reconnects when a connection breaks.
%% Implements the setting auto_connect, EPMESH_AUTO_CONNECT, and the strategy for libcluster.
-module(epmesh_autoconnect).

-behaviour(gen_server).

-export([start/1, start_supervised/2, start_link/2]).
-export([await/1, longest_start_ms/0]).
-export([init/1, handle_continue/2, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1, now_ms/0]).

%% How long startup waits by default for the local peer (the epmesh daemon) to be ready.
-define(WAIT_SECONDS, 5).
-define(MAX_WAIT_SECONDS, 86400).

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
    search :: epmesh_problems:search(),
    targets = #{} :: #{Listed :: binary() => #target{}},
    %% Startup waits first for the peer, and then for the first connection attempts. No callback
    %% blocks for this, because a purge of old code would kill a process that waits in one.
    phase = peer :: peer | {attempts, [reference()]} | running,
    awaiting = [] :: [gen_server:from()],
    subscribed = false :: boolean(),
    %% Whether the current outage of the peer has been logged.
    warned = false :: boolean()
}).

%% Like start_supervised/2, and dials with net_kernel.
-spec start(Patterns :: term()) -> {ok, pid()} | {error, term()}.
start(Patterns) ->
    start_supervised(Patterns, #{
        connect => {net_kernel, connect_node, []}, list_nodes => {erlang, nodes, [connected]}
    }).

%% An upper bound for startup: the wait for the peer, the wait for the first connection attempts,
%% and an allowance for the requests in between.
-spec longest_start_ms() -> pos_integer().
longest_start_ms() ->
    {_, Seconds} = wait_seconds(),
    1000 * Seconds + 2 * ms(start).

%% Takes the result of a start function, and returns it once the known nodes have been tried. The
%% start functions do not wait, because a supervisor cannot stop while it starts a child.
-spec await(Started) -> Started.
await({ok, Restarter} = Started) ->
    try gen_server:call(epmesh_restarter:server(Restarter), await, infinity) of
        ok -> Started
    catch
        %% The server was stopped, or it crashed, which epmesh_restarter logs.
        exit:_ -> Started
    end;
await(NotStarted) ->
    NotStarted.

%% Starts under an epmesh_restarter.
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
    State = #state{patterns = Patterns, dialler = Dialler, search = epmesh_problems:new(Patterns)},
    gen_server:start_link(?MODULE, State, []).

init(State) ->
    {ok, State, {continue, start}}.

handle_continue(start, State) ->
    case is_alive() of
        true -> {noreply, await_peer(State)};
        false -> {noreply, begin_attempts(State)}
    end.

handle_call(await, _From, #state{phase = running} = State) ->
    {reply, ok, State};
handle_call(await, From, #state{awaiting = Others} = State) ->
    {noreply, State#state{awaiting = [From | Others]}}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({epmesh, _, {down, #{node := Node}}}, #state{targets = Targets} = State) ->
    Search = epmesh_problems:gone(Node, State#state.search),
    {noreply, State#state{targets = maps:remove(Node, Targets), search = Search}};
handle_info({epmesh, _, {_, #{node := Node} = Entry}}, #state{targets = Targets} = State) ->
    Due =
        case epmesh_candidates:is_assumed(Entry) of
            true -> now_ms() + ms(learn);
            false -> now_ms()
        end,
    Changed = dial_due(targets([Entry], Due, State), State#state.dialler),
    {noreply, State#state{
        targets = maps:merge(maps:remove(Node, Targets), Changed),
        search = epmesh_problems:changed(Entry, State#state.search)
    }};
handle_info({'DOWN', Monitor, process, _, Result}, State) ->
    Search = epmesh_problems:diagnosed(Monitor, Result, State#state.search),
    {noreply, await_attempts([Monitor], attempted(Monitor, Result, State#state{search = Search}))};
handle_info({polled, _IsReady = true, _Deadline}, State) ->
    {noreply, begin_attempts(State)};
handle_info({polled, false, Deadline}, State) ->
    {noreply, poll_peer(Deadline, State)};
handle_info(start_over, State) ->
    {noreply, run(State)};
handle_info(tick, State) ->
    {noreply, review(tick(State))};
handle_info(refresh, State) ->
    {noreply, refresh(State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Waiting for the peer at startup.

await_peer(State) ->
    {Validity, Seconds} = wait_seconds(),
    ok = report_setting(Validity),
    case is_ready() of
        true -> begin_attempts(State);
        false -> poll_peer(now_ms() + 1000 * Seconds, State)
    end.

poll_peer(Deadline, State) ->
    case now_ms() < Deadline of
        true ->
            ok = retry_session(),
            %% Even a positive result is delayed, so that the names from a peer that has just joined
            %% the mesh have time to arrive.
            _ = erlang:send_after(ms(poll), self(), {polled, is_ready(), Deadline}),
            State;
        false ->
            _ = report_unjoined(epmesh_session:info()),
            begin_attempts(State)
    end.

%% Erlang's epmd logs each attempt. The session notices by itself when a peer replaces that epmd.
retry_session() ->
    case is_at_local_epmd() of
        true -> ok;
        false -> epmesh_session:retry()
    end.

%% Whether startup can stop waiting. If Erlang's own epmd holds the host's port, the host may have
%% no peer at all. But erl also launches that epmd while the peer is stopped, so a wait that the
%% user has set still applies.
is_ready() ->
    case {epmesh_session:has_joined(), wait_seconds()} of
        {true, _} -> epmesh_name_status:belongs();
        {false, {default, _}} -> is_at_local_epmd();
        {false, _SetByUser} -> false
    end.

%% In a container, a port that the container engine forwards looks like that epmd until the peer
%% listens.
is_at_local_epmd() ->
    case epmesh_session:info() of
        #{outage := plain_epmd} -> epmesh_situation:peer() =/= remote;
        _ -> false
    end.

wait_seconds() ->
    case {os:getenv("EPMESH_WAIT_SECONDS", ""), application:get_env(epmesh, wait_seconds)} of
        {"", undefined} ->
            {default, ?WAIT_SECONDS};
        {"", {ok, Given}} ->
            seconds("wait_seconds", Given);
        {Text, _} ->
            case string:to_integer(Text) of
                {Number, ""} -> seconds("EPMESH_WAIT_SECONDS", Number);
                _ -> seconds("EPMESH_WAIT_SECONDS", Text)
            end
    end.

seconds(_Setting, N) when is_integer(N), N >= 0, N =< ?MAX_WAIT_SECONDS -> {valid, N};
seconds(Setting, Given) -> {{invalid, Setting, Given}, ?WAIT_SECONDS}.

report_setting({invalid, Setting, Given}) ->
    logger:error("epmesh: ~s: ~0tp (expected: 0..~b). This start waits up to ~b s.", [
        Setting, Given, ?MAX_WAIT_SECONDS, ?WAIT_SECONDS
    ]);
report_setting(_ValidOrDefault) ->
    ok.

%% Warns if the peer answers but has not joined the mesh. report_link/2 and epmesh_name_status log
%% the other reasons for which the wait can time out.
report_unjoined(#{link := Link}) ->
    Link =:= up andalso not epmesh_session:has_joined() andalso
        logger:warning(
            "epmesh: the peer at ~ts has not joined the mesh, so this node starts without the "
            "nodes of other hosts. \"epmesh status\" says why. To wait longer, set "
            "EPMESH_WAIT_SECONDS.",
            [epmesh_connector:describe()]
        ).

%% Choosing the nodes to connect to.

refresh(#state{subscribed = Subscribed} = State) ->
    _ = erlang:send_after(ms(refresh), self(), refresh),
    Now = State#state{
        subscribed = Subscribed orelse epmesh_session:subscribe(self()) =/= {error, no_peer}
    },
    case epmesh_directory:names() of
        {error, _} ->
            Now;
        Listed ->
            Entries = with_other_peers(Listed, Now),
            Search = epmesh_problems:listed(Entries, State#state.search),
            Now#state{targets = targets(Entries, now_ms(), Now), search = Search}
    end.

%% Another listed peer may be silent, so a starting node asks it only if it has nothing to dial.
with_other_peers(Listed, #state{phase = Phase} = State) ->
    Own = epmesh_self:name(),
    Others = [It || #{node := Node, state := up} = It <- Listed, Node =/= Own],
    case Phase =:= peer andalso map_size(targets(Others, now_ms(), State)) > 0 of
        true -> Listed;
        false -> epmesh_other_peers:add_names(Listed)
    end.

%% Only names that match the patterns are converted to atoms, to protect the atom table.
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
        not epmesh_auto_variable:skips(Node),
        [_ | _] = Names <- [Wanted(Entry)]
    ]).

%% Keeps the backoff of an unchanged entry. A changed entry means that the node has restarted or its
%% host is back, so its count of refusals is reset.
target(Entry, Names, _Due, {ok, #target{entry = Entry} = Same}) -> Same#target{names = Names};
target(Entry, Names, Due, _) -> #target{entry = Entry, names = Names, next = Due}.

%% Scheduling connection attempts.

tick(#state{targets = Targets, dialler = Dialler} = State) ->
    _ = erlang:send_after(ms(connect_tick), self(), tick),
    report_link(epmesh_session:info(), State#state{targets = dial_due(Targets, Dialler)}).

dial_due(Targets, Dialler) ->
    Now = now_ms(),
    Belongs = map_size(Targets) > 0 andalso epmesh_name_status:belongs(),
    Connected = epmesh_dial:connected(Dialler),
    Dial = fun
        (_, #target{next = Due} = Target) when Belongs, is_integer(Due), Due =< Now ->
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

%% Schedules the next attempt. A crash of the user's connect function fills the log as a refusal
%% does, so it gets the same backoff.
schedule(Result, #target{refusals = Before} = Target) ->
    Refusals =
        case Result of
            connected -> 0;
            unreachable -> 0;
            _ -> Before + 1
        end,
    Target#target{next = now_ms() + epmesh_dial:pause_ms(Refusals), refusals = Refusals}.

begin_attempts(State) ->
    _ = erlang:send_after(ms(start), self(), start_over),
    #state{targets = Targets} = Begun = tick(refresh(State)),
    Attempts = [Next || #target{next = Next} <- maps:values(Targets), is_reference(Next)],
    await_attempts([], Begun#state{phase = {attempts, Attempts}}).

await_attempts(Ended, #state{phase = {attempts, Attempts}} = State) ->
    case Attempts -- Ended of
        [] -> run(State);
        Left -> State#state{phase = {attempts, Left}}
    end;
await_attempts(_Ended, State) ->
    State.

run(#state{awaiting = Awaiting} = State) ->
    lists:foreach(fun(From) -> gen_server:reply(From, ok) end, Awaiting),
    State#state{phase = running, awaiting = []}.

%% Reporting configuration problems and outages of the peer.

review(#state{targets = Targets, dialler = Dialler, search = Search} = State) ->
    Tried = [{N, E, R} || #target{names = N, entry = E, refusals = R} <- maps:values(Targets)],
    State#state{search = epmesh_problems:review(Tried, epmesh_dial:connected(Dialler), Search)}.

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
