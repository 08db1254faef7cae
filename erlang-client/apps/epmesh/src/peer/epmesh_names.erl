%% This node's cache of the mesh's names, an ETS table that epmesh_watch fills. Lookups read it in
%% their own process. Rows: {FullName, {Address, Port, Version}, Record, Generation}. epmesh_owner
%% owns the table, so that it outlives the session. Only the session writes to it.
%%
%% The generation says when the peer last confirmed a row; see epmesh_watch.
-module(epmesh_names).

-export([put/2, remove/1, find/1, endpoint/1, info/1, entries/1, matching/1, size/0]).
-export([generation/1, set_generation/2, older/1, create/0, delete/0]).

-export_type([endpoint/0]).

%% If the peer does not know the address, this has a host name instead.
-type endpoint() :: {inet:ip_address() | string(), inet:port_number(), Version :: 5..6}.

-spec create() -> ok.
create() ->
    ?MODULE = ets:new(?MODULE, [named_table, public, {read_concurrency, true}]),
    ok.

-spec delete() -> ok.
delete() ->
    true = ets:delete(?MODULE),
    ok.

%% Stores a record, and returns whether the name is new (`up`), `changed` or the `same`.
-spec put(epmesh_codec:node_record(), non_neg_integer()) -> up | changed | same.
put({Node, Endpoint, Record}, Generation) ->
    Before = ets:lookup(?MODULE, Node),
    true = ets:insert(?MODULE, {Node, Endpoint, Record, Generation}),
    case Before of
        [] -> up;
        [{_, _, Record, _}] -> same;
        [_] -> changed
    end.

%% Returns the removed record, if any.
-spec remove(binary()) -> [epmesh_codec:node_record()].
remove(Node) ->
    [{Node, Endpoint, Record} || {_, Endpoint, Record, _} <- ets:take(?MODULE, Node)].

-spec set_generation(binary(), non_neg_integer()) -> boolean().
set_generation(Node, Generation) ->
    ets:update_element(?MODULE, Node, {4, Generation}).

%% The names of earlier generations.
-spec older(non_neg_integer()) -> [binary()].
older(Generation) ->
    ets:select(?MODULE, [{{'$1', '_', '_', '$2'}, [{'<', '$2', Generation}], ['$1']}]).

-spec find(binary()) -> epmesh_codec:node_record() | undefined.
find(Node) ->
    try ets:lookup(?MODULE, Node) of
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
        ets:lookup_element(?MODULE, Node, Position)
    catch
        %% The node has no row, or the table does not exist because the client is not started.
        error:badarg -> undefined
    end.

-spec entries(epmesh_pattern:patterns()) -> [epmesh_codec:node_info()].
entries(Patterns) ->
    [Info || Node <- matching(Patterns), #{} = Info <- [info(Node)]].

-spec matching(epmesh_pattern:patterns()) -> [binary()].
matching([]) ->
    [];
matching(Patterns) ->
    try ets:select(?MODULE, [{{'$1', '_', '_', '_'}, [], ['$1']}]) of
        Nodes -> [Node || Node <- Nodes, epmesh_pattern:matches(Node, Patterns)]
    catch
        error:badarg -> []
    end.

-spec size() -> non_neg_integer().
size() ->
    ets:info(?MODULE, size).
