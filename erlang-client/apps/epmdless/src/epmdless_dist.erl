%% epmdless's API for programs.
-module(epmdless_dist).

-export([add_node/2, add_node/3, remove_node/1, list_nodes/0, set_nodes/1]).

-spec add_node(node(), inet:port_number()) -> ok | {error, term()}.
add_node(Node, Port) ->
    epmdless_mappings:add(Node, named, Port).

-spec add_node(node(), epmdless_mappings:host(), inet:port_number()) -> ok | {error, term()}.
add_node(Node, Host, Port) ->
    epmdless_mappings:add(Node, {at, Host}, Port).

-spec remove_node(node()) -> ok | {error, term()}.
remove_node(Node) ->
    epmdless_mappings:remove(Node).

-spec list_nodes() -> [epmdless_mappings:listed()] | {error, term()}.
list_nodes() ->
    epmdless_mappings:list().

%% Replaces the mappings that this node has added. Those of other nodes stay.
-spec set_nodes([{node(), inet:port_number()}]) -> ok | {error, term()}.
set_nodes(Nodes) ->
    epmdless_mappings:set(Nodes).
