%% This node's cache of the mesh's names, an ETS table that epmesh_watch fills. Lookups read it in
%% their own process. Rows: {FullName, {Address, Port, Version}, Record, Generation}. epmesh_owner
%% owns the table, so that it outlives the session. Only the session writes to it.
%%
%% A generation is one snapshot and all changes to it. sweep/1 removes earlier generations.
-module(epmesh_names).

-export([put/2, remove/1, sweep/1, clear/0, find/1, endpoint/1, info/1, all/0, size/0]).
-export([of_host/1, generation/1, create/0, delete/0]).

-export_type([endpoint/0]).

-define(NAMES, epmesh_names).

%% If the peer does not know the address, this has a host name instead.
-type endpoint() :: {inet:ip_address() | string(), inet:port_number(), Version :: 5..6}.

-spec create() -> ok.
create() ->
    ?NAMES = ets:new(?NAMES, [named_table, public, {read_concurrency, true}]),
    ok.

-spec delete() -> ok.
delete() ->
    true = ets:delete(?NAMES),
    ok.

%% Stores a record, and returns whether the name is new (`up`), `changed` or the `same`.
-spec put(epmesh_codec:node_record(), non_neg_integer()) -> up | changed | same.
put({Node, Endpoint, Record}, Generation) ->
    Before = ets:lookup(?NAMES, Node),
    true = ets:insert(?NAMES, {Node, Endpoint, Record, Generation}),
    case Before of
        [] -> up;
        [{_, _, Record, _}] -> same;
        [_] -> changed
    end.

%% Returns the removed record, if any.
-spec remove(binary()) -> [epmesh_codec:raw()].
remove(Node) ->
    [Record || {_, _, Record, _} <- ets:take(?NAMES, Node)].

%% Removes all other generations, and returns their records.
-spec sweep(non_neg_integer()) -> [epmesh_codec:raw()].
sweep(Generation) ->
    Old = ets:select(?NAMES, [{{'$1', '_', '_', '$2'}, [{'=/=', '$2', Generation}], ['$1']}]),
    lists:flatmap(fun remove/1, Old).

-spec clear() -> ok.
clear() ->
    true = ets:delete_all_objects(?NAMES),
    ok.

-spec find(binary()) -> epmesh_codec:node_record() | undefined.
find(Node) ->
    try ets:lookup(?NAMES, Node) of
        [{_, Endpoint, Record, _}] -> {Node, Endpoint, Record};
        [] -> undefined
    catch
        error:badarg -> undefined
    end.

-spec endpoint(binary()) -> endpoint() | undefined.
endpoint(Node) ->
    column(Node, 2).

-spec info(binary()) -> epmesh_codec:node_info() | undefined.
info(Node) ->
    case column(Node, 3) of
        undefined -> undefined;
        Record -> epmesh_entry_codec:node_info(Record)
    end.

-spec generation(binary()) -> non_neg_integer() | undefined.
generation(Node) ->
    column(Node, 4).

column(Node, Position) ->
    try
        ets:lookup_element(?NAMES, Node, Position)
    catch
        %% The node has no row, or the table does not exist because the client is not started.
        error:badarg -> undefined
    end.

-spec all() -> [epmesh_codec:node_info()].
all() ->
    Records = ets:select(?NAMES, [{{'_', '_', '$1', '_'}, [], ['$1']}]),
    lists:map(fun epmesh_entry_codec:node_info/1, Records).

%% The entries whose names have this host part.
-spec of_host(Host :: binary()) -> [epmesh_codec:node_info()].
of_host(Host) ->
    try ets:select(?NAMES, [{{'$1', '_', '_', '_'}, [], ['$1']}]) of
        Nodes ->
            Own = [Node || Node <- Nodes, tl(binary:split(Node, <<"@">>)) =:= [Host]],
            [Info || #{} = Info <- lists:map(fun info/1, Own)]
    catch
        error:badarg -> []
    end.

-spec size() -> non_neg_integer().
size() ->
    ets:info(?NAMES, size).
