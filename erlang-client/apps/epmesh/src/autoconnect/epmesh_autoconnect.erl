%% Connects to the nodes of the mesh as they appear, and reconnects when a connection breaks.
%% Implements the setting auto_connect, EPMESH_AUTO_CONNECT, and the strategy for libcluster.
-module(epmesh_autoconnect).

-behaviour(gen_server).

-export([start/1, start_supervised/2, start_link/2]).
-export([await/1, rejoin/1, leave_out/2, longest_start_ms/0]).
-export([init/1, handle_continue/2, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1, now_ms/0]).

-record(target, {
    entry :: epmesh:entry(),
    names :: [node(), ...],
    %% The monotonic time of the next attempt, or the monitor of the current one.
    next :: integer() | reference(),
    refusals = 0 :: non_neg_integer(),
    %% The result of the last attempt.
    last = connected :: term()
}).

-record(state, {
    patterns :: epmesh_pattern:patterns(),
    dialler :: epmesh_dial:dialler(),
    search :: epmesh_problems:search(),
    split = epmesh_split:new() :: epmesh_split:split(),
    targets = #{} :: #{Listed :: binary() => #target{}},
    %% Startup waits first for the peer, then for the first connection attempts, and if those have
    %% timed out, perhaps for a later one. No callback blocks for this, because a purge of old code
    %% would kill a process that waits in one.
    phase = peer :: peer | {attempts, [reference()]} | connection | running,
    %% Undefined once the wait has run out, or if this VM is not a node yet.
    wait :: epmesh_wait:wait() | undefined,
    awaiting = [] :: [gen_server:from()],
    subscribed = false :: boolean(),
    %% Since when the peer has been down, until that is logged.
    outage = none :: none | integer() | logged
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
    epmesh_wait:longest_ms() + 2 * ms(start).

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

%% Tries all nodes at once, after a drain, and returns when they have been tried.
-spec rejoin(Server :: pid()) -> ok.
rejoin(Server) -> epmesh_restarter:call(Server, rejoin, ok).

%% Treats a node as drained, before the mesh says so.
-spec leave_out(Server :: pid(), Node :: binary()) -> ok.
leave_out(Server, Node) -> epmesh_restarter:call(Server, {leave_out, Node}, ok).

%% Starts under an epmesh_restarter.
-spec start_supervised(Patterns :: term(), epmesh_dial:dialler()) -> {ok, pid()} | {error, term()}.
start_supervised(Given, Dialler) ->
    case epmesh_pattern:parse(Given) of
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
    ok = epmesh_shared_state:set_cluster_view(none),
    {ok, State, {continue, start}}.

handle_continue(start, State) ->
    case is_alive() of
        true -> {noreply, await_peer(State#state{wait = epmesh_wait:start()})};
        false -> {noreply, begin_attempts(refresh(State))}
    end.

handle_call(await, _From, #state{phase = running} = State) ->
    {reply, ok, State};
handle_call(await, From, #state{awaiting = Others} = State) ->
    {noreply, State#state{awaiting = [From | Others]}};
handle_call(rejoin, From, #state{phase = running, targets = Targets} = State) ->
    Due = State#state{targets = maps:map(fun(_, It) -> due_by(now_ms(), It) end, Targets)},
    {noreply, attempt_all(Due#state{wait = undefined, awaiting = [From]})};
handle_call(rejoin, _From, State) ->
    {reply, ok, State};
handle_call({leave_out, Node}, _From, #state{targets = Targets} = State) ->
    Mark = fun(_, #target{entry = Entry, names = Names} = Target) ->
        case lists:any(fun(Name) -> atom_to_binary(Name, utf8) =:= Node end, Names) of
            true -> Target#target{entry = Entry#{drained => true}};
            false -> Target
        end
    end,
    {reply, ok, State#state{targets = maps:map(Mark, Targets)}}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({epmesh, _, _Event}, #state{phase = peer} = State) ->
    %% The listing that ends this phase includes the change.
    {noreply, State};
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
handle_info(poll_peer, State) ->
    {noreply, await_peer(State)};
handle_info(start_over, #state{phase = {attempts, _}} = State) ->
    {noreply, await_connection(State#state{phase = connection})};
handle_info(tick, State) ->
    {noreply, await_connection(check_split(review(tick(State))))};
handle_info(refresh, State) ->
    _ = erlang:send_after(ms(refresh), self(), refresh),
    {noreply, refresh(State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Waiting at startup.

await_peer(#state{wait = Wait} = Before) ->
    State = subscribe(Before),
    case epmesh_wait:names(watched(State), Wait) of
        {peer, Listed} ->
            begin_attempts(listed(with_other_peers(Listed, State), State));
        {others, Listed} ->
            begin_attempts(listed(epmesh_other_peers:add_names(watched(State), Listed), State));
        {waiting, Obstacle} ->
            case epmesh_wait:has_run_out(Wait) of
                true ->
                    begin_attempts(refresh(give_up(Obstacle, State)));
                false ->
                    ok = epmesh_wait:retry_session(),
                    _ = erlang:send_after(ms(poll), self(), poll_peer),
                    State
            end
    end.

give_up(Obstacle, #state{wait = Wait} = State) ->
    ok = epmesh_wait:report(Obstacle, Wait),
    case Obstacle of
        {no_answer, _} -> State#state{wait = undefined, outage = outage_as_logged()};
        _ -> State#state{wait = undefined}
    end.

outage_as_logged() ->
    case epmesh_shared_state:outage() of
        undefined -> none;
        _Reason -> logged
    end.

begin_attempts(State) ->
    _ = erlang:send_after(ms(refresh), self(), refresh),
    attempt_all(tick(State)).

attempt_all(#state{targets = Due, dialler = Dialler} = State) ->
    _ = erlang:send_after(ms(start), self(), start_over),
    Targets = dial_due(Due, Dialler),
    Attempts = [Next || #target{next = Next} <- maps:values(Targets), is_reference(Next)],
    await_attempts([], State#state{targets = Targets, phase = {attempts, Attempts}}).

await_attempts(Ended, #state{phase = {attempts, Attempts}} = State) ->
    case Attempts -- Ended of
        [] -> await_connection(State#state{phase = connection});
        Left -> State#state{phase = {attempts, Left}}
    end;
await_attempts(_Ended, State) ->
    await_connection(State).

await_connection(#state{phase = connection, wait = Wait} = State) ->
    case Wait =:= undefined orelse epmesh_drained:is_drained() of
        true -> run(State);
        false -> await_knowledge(obstacle(count_connected(State), Wait, State), Wait)
    end;
await_connection(State) ->
    State.

obstacle(Connected, Wait, State) ->
    case {epmesh_wait:wanted(Wait), epmesh_wait:is_set(Wait)} of
        {Wanted, _} when Connected < Wanted -> {{nodes, Connected, Wanted}, State};
        {_, true} when Connected =:= 0 -> missing(State);
        _ -> {none, State}
    end.

await_knowledge({none, State}, _Wait) ->
    run(State);
await_knowledge({Obstacle, State}, Wait) ->
    case epmesh_wait:has_run_out(Wait) of
        true -> run(give_up(Obstacle, State));
        false -> State
    end.

connected(#state{dialler = Dialler}) ->
    maps:from_list([{Node, true} || Node <- epmesh_dial:connected(Dialler)]).

count_connected(#state{targets = Targets} = State) ->
    Connected = connected(State),
    length([Target || Target <- maps:values(Targets), is_connected(Target, Connected)]).

is_connected(#target{entry = Entry, names = Names}, Connected) ->
    lists:any(fun(Name) -> is_map_key(Name, Connected) end, Names) orelse
        epmesh_dial:is_connected_by_alias(Entry).

%% What keeps a node without a connection from knowing that it is the first. The names are listed
%% again, because those of a host that has just returned may not have arrived here.
missing(State) ->
    case unreached(State) =:= [] andalso epmesh_wait:names_of_all_hosts(watched(State)) of
        false -> {{connection, unreached(State)}, State};
        {waiting, Obstacle} -> {Obstacle, State};
        {peer, Entries} ->
            Now = listed(Entries, State),
            {hd([{connection, Nodes} || [_ | _] = Nodes <- [unreached(Now)]] ++ [none]), Now}
    end.

%% The nodes that are known to run, and have not refused this one.
unreached(#state{targets = Targets}) ->
    [
        Name
     || #target{names = [Name | _], entry = Entry, refusals = 0} <- maps:values(Targets),
        #{state := up, source := Source} <- [Entry],
        not is_map_key(drained, Entry),
        Source =:= live orelse Source =:= adopted
    ].

run(#state{awaiting = Awaiting} = State) ->
    lists:foreach(fun(From) -> gen_server:reply(From, ok) end, Awaiting),
    State#state{phase = running, awaiting = []}.

%% Choosing the nodes to connect to.

refresh(Before) ->
    State = subscribe(Before),
    case epmesh_directory:names(watched(State)) of
        {error, _} -> State;
        Listed -> listed(with_other_peers(keep_drained(Listed, State), State), State)
    end.

%% While the peer is down, the cached entries lack what leave_out/2 has added.
keep_drained(Entries, #state{outage = none}) ->
    Entries;
keep_drained(Entries, #state{targets = Targets}) ->
    [
        case Targets of
            #{Node := #target{entry = #{drained := true}}} -> Entry#{drained => true};
            _ -> Entry
        end
     || #{node := Node} = Entry <- Entries
    ].

subscribe(#state{subscribed = Subscribed} = State) ->
    Now = Subscribed orelse epmesh_session:follow(watched(State)) =/= {error, no_peer},
    State#state{subscribed = Now}.

%% An entry's host part may only be assumed, and then differ from the one that the patterns match.
watched(#state{patterns = Patterns}) -> epmesh_pattern:on_any_host(Patterns).

listed(Entries, #state{search = Search} = State) ->
    State#state{
        targets = targets(Entries, now_ms(), State),
        search = epmesh_problems:listed(Entries, Search)
    }.

%% Another listed peer may be silent, so a starting node asks it only if it has nothing to dial.
with_other_peers(Listed, #state{phase = Phase} = State) ->
    Own = epmesh_self:name(),
    Others = [It || #{node := Node, state := up} = It <- Listed, Node =/= Own],
    case Phase =:= peer andalso map_size(targets(Others, now_ms(), State)) > 0 of
        true -> Listed;
        false -> epmesh_other_peers:add_names(watched(State), Listed)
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
    report_outage(epmesh_shared_state:outage(), State#state{targets = dial_due(Targets, Dialler)}).

dial_due(Targets, Dialler) ->
    Now = now_ms(),
    Belongs =
        map_size(Targets) > 0 andalso not epmesh_drained:is_drained() andalso
            epmesh_name_status:belongs(),
    Connected = epmesh_dial:connected(Dialler),
    Dial = fun
        (_, #target{entry = #{drained := true}} = Target) ->
            Target;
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
    Tried = [Node || {Node, #target{next = Next}} <- maps:to_list(Targets), Next =:= Monitor],
    Reached = [Node || Result =:= connected, Node <- Tried],
    Split = lists:foldl(fun epmesh_split:connected/2, State#state.split, Reached),
    State#state{targets = maps:map(Schedule, Targets), split = Split}.

due_by(Time, #target{next = Next} = Target) when is_integer(Next), Next > Time ->
    Target#target{next = Time};
due_by(_Time, Target) ->
    Target.

%% Schedules the next attempt. A crash of the user's connect function fills the log as a refusal
%% does, so it gets the same backoff.
schedule(Result, #target{refusals = Before} = Target) ->
    Refusals =
        case Result of
            connected -> 0;
            unreachable -> 0;
            _ -> Before + 1
        end,
    Next = now_ms() + epmesh_dial:pause_ms(Refusals),
    Target#target{next = Next, refusals = Refusals, last = Result}.

%% Reporting a split.

%% While the peer is down, the targets may include nodes that have stopped.
check_split(State) ->
    case epmesh_shared_state:outage() of
        undefined -> update_split(State);
        _ -> State
    end.

update_split(#state{targets = Targets, search = Search, split = Before} = State) ->
    Connected = connected(State),
    Mismatched = epmesh_problems:mismatched(maps:keys(Connected), Search),
    Lost = [
        {Node, Target}
     || {Node, #target{entry = Entry} = Target} <- maps:to_list(Targets),
        %% A restart of the missing node's peer does not end a split.
        map_get(state, Entry) =:= up orelse epmesh_split:lacks(Node, Before),
        map_get(port, Entry) > 0,
        not is_map_key(drained, Entry),
        not is_connected(Target, Connected)
    ],
    Missing =
        [{Node, cause(Target, Search)} || {Node, Target} <- Lost] ++
            [{Node, name_kind} || Node <- Mismatched],
    Split =
        case epmesh_drained:is_drained() of
            true -> epmesh_split:new();
            false -> epmesh_split:next(Missing, Missing =/= [] orelse map_size(Targets) > 0, Before)
        end,
    ok = epmesh_shared_state:set_cluster_view(epmesh_split:view(Split)),
    %% A lost connection is tried before it counts. Otherwise a node that global disconnects again
    %% and again, because of a fault between two others, would report a split now and then.
    Soon = [
        {Node, due_by(now_ms() + ms(split) div 2, Target)}
     || {Node, #target{last = connected} = Target} <- Lost
    ],
    State#state{split = Split, targets = maps:merge(Targets, maps:from_list(Soon))}.

cause(#target{last = unreachable}, _Search) -> unreachable;
cause(#target{last = refused}, Search) -> epmesh_problems:cause_of_refusal(Search);
cause(_Target, _Search) -> unknown.

%% Reporting configuration problems and outages of the peer.

review(#state{targets = Targets, dialler = Dialler, search = Search} = State) ->
    Tried = [{N, E, R} || #target{names = N, entry = E, refusals = R} <- maps:values(Targets)],
    State#state{search = epmesh_problems:review(Tried, epmesh_dial:connected(Dialler), Search)}.

%% A planned restart of the peer is not worth a warning.
report_outage(undefined, #state{outage = logged} = State) ->
    logger:notice("epmesh: the peer at ~ts answers again.", [epmesh_connector:describe()]),
    State#state{outage = none};
report_outage(undefined, State) ->
    State#state{outage = none};
report_outage(_Reason, #state{outage = logged} = State) ->
    State;
report_outage(_Reason, #state{outage = none} = State) ->
    State#state{outage = now_ms()};
report_outage(Reason, #state{outage = Since} = State) ->
    case now_ms() - Since < ms(peer_restart) of
        true ->
            State;
        false ->
            Explanation = epmesh_outage:explain(Reason),
            logger:warning("epmesh: this node finds no new nodes: ~ts", [Explanation]),
            State#state{outage = logged}
    end.
