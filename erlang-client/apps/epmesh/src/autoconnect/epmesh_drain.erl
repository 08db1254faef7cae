%% Takes this node out of its cluster, and back in. Runs in the caller's process.
-module(epmesh_drain).

-export([drain/0, undrain/0]).
%% Called by other nodes, also by those of other versions.
-export([has_drained/1]).

-import(epmesh_times, [ms/1]).

-define(ROUNDS, 3).

%% Nothing changes unless the peer takes the report, since others would connect again at once.
-spec drain() -> ok | {error, epmesh_session:failure()}.
drain() ->
    WasDrained = epmesh_drained:is_drained(),
    ok = epmesh_drained:set(true),
    case report() of
        ok ->
            leave(?ROUNDS, nodes());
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

%% Ends the visible connections. The other nodes are told first, since they would connect again if
%% gossip were late, or their peer were down. A node without the client does not connect by itself.
%%
%% A call that is under way, such as the release of a lock of global, would also connect again. So
%% both sides refuse to look each other up for a moment. Nodes without epmesh_epmd cannot do that,
%% and are disconnected once more.
leave(_Rounds, []) ->
    ok;
leave(0, Back) ->
    logger:warning("epmesh: this node is drained, but these nodes keep connecting: ~0tp", [Back]);
leave(Rounds, _Back) ->
    Others = nodes(),
    _ = rpc:multicall(Others, ?MODULE, has_drained, [epmesh_self:name()], ms(request)),
    _ = [epmesh_drained:part_from(atom_to_binary(Node, utf8)) || Node <- Others],
    %% With disconnect_node/1 alone, global would see a partition, and separate the other nodes.
    _ = [apply(global, disconnect, []) || erlang:function_exported(global, disconnect, 0)],
    lists:foreach(fun erlang:disconnect_node/1, nodes()),
    timer:sleep(ms(parting)),
    leave(Rounds - 1, [N || epmesh_drained:is_drained(), N <- nodes(), lists:member(N, Others)]).

-spec has_drained(Node :: binary()) -> ok.
has_drained(Node) ->
    ok = epmesh_drained:part_from(Node),
    lists:foreach(fun(Server) -> epmesh_autoconnect:leave_out(Server, Node) end, servers()).

servers() ->
    [Server || {Server, _View} <- epmesh_shared_state:cluster_views()].
