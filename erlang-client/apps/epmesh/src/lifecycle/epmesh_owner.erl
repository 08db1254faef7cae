%% Owns the client's ETS tables and its supervision tree, epmesh_sup. Each VM has one such process,
%% which belongs to no application. Distribution and the epmesh application share it by attaching
%% (epmesh_attachment).
%%
%% The tree starts with the first attachment, and stops with the last. The exception is when
%% distribution detaches last while a process is still subscribed to events.
-module(epmesh_owner).

-behaviour(gen_server).

-export([attach/1, detach/0, stop/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-export_type([role/0]).

-type role() :: distribution | application | by_hand.

-record(state, {tree :: pid() | undefined, attached = #{} :: #{pid() => role()}}).

-spec attach(role()) -> {ok, Owner :: pid()}.
attach(Role) ->
    case gen_server:start({local, ?MODULE}, ?MODULE, [], []) of
        {ok, Owner} -> gen_server:call(Owner, {attach, Role}, infinity);
        {error, {already_started, Owner}} -> gen_server:call(Owner, {attach, Role}, infinity)
    end.

-spec detach() -> ok.
detach() ->
    gen_server:call(?MODULE, detach, infinity).

%% Stops the client, even if distribution or the application is still attached.
-spec stop() -> ok.
stop() ->
    case whereis(?MODULE) of
        undefined -> ok;
        Owner -> gen_server:stop(Owner, shutdown, infinity)
    end.

init([]) ->
    %% Leave the caller's application, which kills all processes with its group leader when it
    %% stops.
    true = group_leader(whereis(init), self()),
    process_flag(trap_exit, true),
    {ok, #state{}}.

handle_call({attach, Role}, {Pid, _}, #state{attached = Attached} = State) ->
    Running = ensure_tree(State),
    true = epmesh_auto_variable:claim(),
    {reply, {ok, self()}, Running#state{attached = Attached#{Pid => Role}}};
handle_call(detach, {Pid, _}, State) ->
    {reply, ok, detach(Pid, State)}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({'EXIT', Tree, Reason}, #state{tree = Tree} = State) ->
    {stop, {shutdown, Reason}, State#state{tree = undefined}};
handle_info({'EXIT', Pid, _}, State) ->
    {noreply, detach(Pid, State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(_Reason, #state{tree = undefined}) -> ok;
terminate(_Reason, State) -> stop_tree(State).

ensure_tree(#state{tree = undefined} = State) ->
    ok = epmesh_names:create(),
    ok = epmesh_shared_state:create(),
    start_tree(State);
ensure_tree(State) ->
    %% Retry now, so that a starting node finds a peer that came up since the last attempt.
    ok = epmesh_session:retry(),
    State.

detach(Pid, #state{attached = Attached} = State) ->
    case maps:take(Pid, Attached) of
        {distribution, Others} -> forget_node(stop_tree(State#state{attached = Others}));
        {_, Others} when Others =:= #{} -> forget_all(stop_tree(State));
        {_, Others} -> State#state{attached = Others};
        error -> State
    end.

%% Called after distribution has stopped. Stopping the tree has ended every socket, timer and
%% request that used the node's name. If the client is still needed, a new tree starts, and finds
%% the cached names and the subscribers in the tables.
forget_node(#state{attached = Attached} = State) ->
    IsNeeded = Attached =/= #{} orelse epmesh_subscribers:exist(),
    case IsNeeded andalso not epmesh_self:is_stopping() of
        true ->
            ok = epmesh_registration:forget(),
            start_tree(State);
        false ->
            forget_all(State)
    end.

forget_all(#state{tree = undefined}) ->
    ok = epmesh_names:delete(),
    ok = epmesh_shared_state:delete(),
    #state{}.

start_tree(State) ->
    {ok, Tree} = epmesh_sup:start_link(),
    State#state{tree = Tree}.

stop_tree(#state{tree = Tree} = State) ->
    ok = gen_server:stop(Tree, shutdown, infinity),
    State#state{tree = undefined}.
