%% A strategy for Elixir's libcluster: epmesh_autoconnect, dialling through libcluster.
%%
%%     config :libcluster,
%%       topologies: [mesh: [strategy: Cluster.Strategy.Epmesh, config: [pattern: "my_app@*"]]]
%%
%% The pattern, or list of patterns, matches full node names. The default is all nodes.
%%
%% Written in Erlang so that it compiles without Elixir and libcluster.
-module('Elixir.Cluster.Strategy.Epmesh').

-export([child_spec/1, start_link/1, connect/3]).

%% libcluster's struct Cluster.Strategy.State.
-type state() :: #{
    topology := atom(),
    connect := epmesh_dial:call(),
    list_nodes := epmesh_dial:call(),
    config := term(),
    _ => _
}.

-spec child_spec([state()]) -> supervisor:child_spec().
child_spec(Args) ->
    #{id => ?MODULE, start => {?MODULE, start_link, [Args]}}.

-spec start_link([state()]) -> {ok, pid()} | {error, term()}.
start_link([#{config := Config, list_nodes := ListNodes} = State | _]) ->
    Patterns =
        case Config of
            [_ | _] -> proplists:get_value(pattern, Config, "*");
            _ -> "*"
        end,
    Connect = {?MODULE, connect, ['Elixir.Cluster.Strategy', State]},
    Dialler = #{connect => Connect, list_nodes => ListNodes},
    epmesh_autoconnect:await(epmesh_autoconnect:start_supervised(Patterns, Dialler)).

%% Connects through libcluster, so that it logs the result and reports it to telemetry.
-spec connect(module(), state(), node()) -> boolean().
connect(Libcluster, #{topology := Topology, connect := Connect, list_nodes := ListNodes}, Node) ->
    Libcluster:connect_nodes(Topology, Connect, ListNodes, [Node]) =:= ok.
