%% The table of this node's own changes: the mappings that it has added, and the removals that it
%% could not share yet. Lookups read it in their own process; only epmdless_sharing writes to it.
-module(epmdless_changes).

-export([put/2, delete/1, get/1, all/0, at/2]).

-export_type([change/0, target/0]).

-type target() :: #{
    %% The host that was passed to add_node, or undefined to use the host in the node's name.
    host := binary() | undefined,
    %% What this node resolved the host to; undefined if only the peer could.
    address := inet:ip_address() | undefined,
    port := inet:port_number()
}.

-type change() :: #{
    to := target() | removed,
    %% When the change was made, in milliseconds since 1970.
    made := integer(),
    %% Which peer stored the mapping and when, or false if the change is not shared yet.
    shared := epmdless_history:mark() | false,
    %% The kinds of failure to share this change that were logged, so that each is logged once.
    logged := [atom()],
    %% The mesh's entry for the node before the change.
    before := epmesh_codec:node_info() | undefined
}.

-spec put(Node :: binary(), change()) -> ok.
put(Node, Change) ->
    true = ets:insert(?MODULE, {Node, Change}),
    ok.

-spec delete(Node :: binary()) -> ok.
delete(Node) ->
    true = ets:delete(?MODULE, Node),
    ok.

-spec get(Node :: binary()) -> change() | undefined.
get(Node) ->
    try
        ets:lookup_element(?MODULE, Node, 2)
    catch
        %% The node has no row, or the table does not exist because nothing was changed yet.
        error:badarg -> undefined
    end.

-spec all() -> [{Node :: binary(), change()}].
all() ->
    try
        ets:tab2list(?MODULE)
    catch
        error:badarg -> []
    end.

%% The mappings of a short name at an address, newest first. epmdless identifies a node by short
%% name and address, so it does not matter which of the host's names was given.
-spec at(Short :: binary(), inet:ip_address()) -> [{Node :: binary(), inet:port_number()}].
at(Short, Address) ->
    Found = [
        {-Made, Node, Port}
     || {Node, #{to := #{address := At, port := Port}, made := Made}} <- all(),
        At =:= Address,
        hd(binary:split(Node, <<"@">>)) =:= Short
    ],
    [{Node, Port} || {_, Node, Port} <- lists:sort(Found)].
