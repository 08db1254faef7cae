%% Takes this node out of its cluster, and back in.
-module(epmesh_drain).

-export([drain/0, undrain/0]).
%% Called by other nodes, also by those of other versions.
-export([has_drained/1]).

-import(epmesh_times, [ms/1]).

%% Nothing changes unless the peer takes the report, since others would connect again at once.
-spec drain() -> ok | {error, epmesh_session:failure()}.
drain() ->
    WasDrained = epmesh_drained:is_drained(),
    ok = epmesh_drained:set(true),
    case report() of
        ok ->
            ok = leave(),
            _ = report(),
            ok;
        Error ->
            ok = epmesh_drained:set(WasDrained),
            Error
    end.

%% Returns when the other nodes have been tried. A peer that is down gets the report later.
-spec undrain() -> ok | {error, epmesh_session:failure()}.
undrain() ->
    ok = epmesh_drained:set(false),
    Reported = report(),
    lists:foreach(fun epmesh_autoconnect:rejoin/1, servers()),
    case Reported of
        {error, {not_allowed, _}} -> Reported;
        _ -> ok
    end.

report() ->
    case is_alive() andalso not epmesh_situation:is_tool() of
        true -> epmesh_name_status:report_cluster();
        false -> {error, {not_allowed, <<"this VM is no node of a cluster.">>}}
    end.

%% Runs in its own process, which restores the cookie even if the caller or its application ends.
%% The lock keeps a second call from saving the temporary cookie.
leave() ->
    {_, Monitor} = spawn_monitor(fun() ->
        true = group_leader(whereis(init), self()),
        global:trans({?MODULE, self()}, fun() -> leave(nodes()) end, [node()])
    end),
    receive
        {'DOWN', Monitor, process, _, normal} -> ok;
        {'DOWN', Monitor, process, _, Reason} -> exit(Reason)
    end.

%% Ends the visible connections. The other nodes are told first, since they would connect again if
%% gossip were late, or their peer were down.
%%
%% Any message that is under way would connect again at once. That would undo the drain, and global
%% would separate the other nodes while it still handles the first loss. Only another cookie keeps
%% all kinds of nodes away, so this node has one for a moment.
leave([]) ->
    ok;
leave(Others) ->
    _ = rpc:multicall(Others, ?MODULE, has_drained, [epmesh_self:name()], ms(request)),
    Cookie = erlang:get_cookie(),
    Temporary = binary_to_atom(base64:encode(erlang:md5(term_to_binary({Cookie, node()}))), utf8),
    true = erlang:set_cookie(node(), Temporary),
    try
        %% With disconnect_node/1 alone, global would see a partition, and separate the others.
        _ = [apply(global, disconnect, []) || erlang:function_exported(global, disconnect, 0)],
        lists:foreach(fun erlang:disconnect_node/1, nodes()),
        timer:sleep(ms(refuse_connections))
    after
        [erlang:set_cookie(node(), Cookie) || is_alive(), erlang:get_cookie() =:= Temporary]
    end.

-spec has_drained(Node :: binary()) -> ok.
has_drained(Node) ->
    lists:foreach(fun(Server) -> epmesh_autoconnect:leave_out(Server, Node) end, servers()).

servers() ->
    [Server || {Server, _View} <- epmesh_shared_state:cluster_views()].
