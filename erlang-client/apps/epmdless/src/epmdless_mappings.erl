%% Implements epmdless's add_node, remove_node, list_nodes and set_nodes, in the caller's process.
%%
%% A change normally applies on this node, and is shared with the mesh when possible. But a VM with
%% another epmd module, or without distribution, never reads local mappings. There the functions
%% change only the mesh, and return its errors.
-module(epmdless_mappings).

-export([add/3, remove/1, list/0, set/1]).

-export_type([host/0, listed/0]).

-type host() :: epmesh_text:text() | inet:ip_address().
%% A mapping in epmdless's format.
-type listed() :: {{Name :: string(), inet:ip_address()}, {Host :: string(), inet:port_number()}}.

-spec add(epmesh:name(), named | {at, host()}, inet:port_number()) -> ok | {error, term()}.
add(Node, Where, Port) ->
    case {has_own(), Where} of
        {true, _} -> add_own(Node, Where, Port);
        {false, named} -> epmesh:add_node(Node, Port);
        {false, {at, Host}} -> epmesh:add_node(Node, Host, Port)
    end.

add_own(_Node, _Where, Port) when not is_integer(Port); Port < 1; Port > 65535 ->
    {error, {bad_port, Port}};
add_own(Node, Where, Port) ->
    case {epmesh_text:parse_node(Node), given(Where)} of
        {{ok, Full, _Short, Named}, {ok, undefined}} ->
            change(Full, undefined, resolve(Named), Port);
        {{ok, Full, _Short, _Named}, {ok, Host}} ->
            change(Full, Host, resolve(Host), Port);
        {error, _} ->
            {error, {bad_name, Node}};
        {_, {error, _} = Error} ->
            Error
    end.

change(Node, Host, Address, Port) ->
    epmdless_sharing:change(Node, #{host => Host, address => Address, port => Port}).

given(named) -> {ok, undefined};
given({at, Host}) -> epmesh_text:parse_host(Host).

-spec remove(epmesh:name()) -> ok | {error, term()}.
remove(Node) ->
    case {has_own(), epmesh_text:parse_node(Node)} of
        {true, {ok, Full, Short, Host}} ->
            lists:foreach(fun remove_own/1, [Full | aliases(Full, Short, Host)]);
        {true, error} ->
            {error, {bad_name, Node}};
        {false, _} ->
            epmesh:remove_node(Node)
    end.

remove_own(Node) ->
    ok = epmdless_sharing:change(Node, removed).

%% Finds this node's mappings for the same short name and address, since the node may have been
%% added under another name of its host.
aliases(Node, Short, Host) ->
    IsUnknown =
        epmdless_changes:get(Node) =:= undefined andalso epmesh_names:info(Node) =:= undefined,
    case IsUnknown andalso epmdless_changes:all() =/= [] of
        true -> names_at(Short, resolve(Host));
        false -> []
    end.

names_at(Short, Address) when is_tuple(Address) ->
    [Alias || {Alias, _} <- epmdless_changes:at(Short, Address)];
names_at(_Short, _Unresolved) ->
    [].

%% The mappings of the mesh, with the changes of this node that the mesh lacks.
-spec list() -> [listed()] | {error, term()}.
list() ->
    case has_own() of
        true -> list_with_own();
        false -> with_mappings(fun(Mappings) -> with_own(Mappings, []) end)
    end.

list_with_own() ->
    case epmdless_sharing:mappings() of
        {ok, Mappings} ->
            Peer = maps:get(peer, epmesh_session:info(), undefined),
            InMesh = maps:from_list([{Node, true} || #{node := Node} <- Mappings]),
            Lacks = fun
                ({_, #{shared := false}}) -> true;
                %% The mapping was shared with an earlier peer. The current peer may never have
                %% received it.
                ({Node, #{shared := {Id, _}}}) -> Id =/= Peer andalso not is_map_key(Node, InMesh)
            end,
            with_own(Mappings, lists:filter(Lacks, listable()));
        {error, _} ->
            Known = [Entry || #{source := mapping} = Entry <- epmesh_names:entries([<<"*">>])],
            with_own(Known, listable())
    end.

listable() ->
    [Own || {_, #{to := To}} = Own <- epmdless_changes:all(), is_listable(To)].

is_listable(#{address := undefined}) -> false;
is_listable(_) -> true.

with_own(Mappings, Changes) ->
    Own = maps:from_list(Changes),
    lists:sort(
        [listed(Node, It) || #{node := Node} = It <- Mappings, not is_map_key(Node, Own)] ++
            [listed(Node, To) || {Node, #{to := #{} = To}} <- Changes]
    ).

listed(Node, #{address := Address, port := Port}) ->
    [Name, Host] = binary:split(Node, <<"@">>),
    {{unicode:characters_to_list(Name), Address}, {unicode:characters_to_list(Host), Port}}.

%% Replaces the mappings that this node has added. As in epmdless, a node whose name is bad or does
%% not resolve is left out.
-spec set([{epmesh:name(), inet:port_number()}]) -> ok | {error, term()}.
set(Nodes) ->
    case has_own() of
        true -> replace([Node || {Node, #{to := #{}}} <- epmdless_changes:all()], Nodes);
        false -> with_mappings(fun(All) -> replace([Node || #{node := Node} <- All], Nodes) end)
    end.

replace(Before, Nodes) ->
    Kept = [Full || {Node, _} <- Nodes, {ok, Full, _, _} <- [epmesh_text:parse_node(Node)]],
    Removed = [remove(Node) || Node <- Before -- Kept],
    Added = [add_or_skip(Node, Port) || {Node, Port} <- Nodes],
    case lists:keyfind(error, 1, Removed ++ Added) of
        {error, _} = First -> First;
        false -> ok
    end.

add_or_skip(Node, Port) ->
    case add(Node, named, Port) of
        {error, nxdomain} -> skip(Node, "its host does not resolve");
        {error, {bad_name, _}} -> skip(Node, "it is not a full name (expected: name@host)");
        Result -> Result
    end.

skip(Node, Why) ->
    logger:warning("epmesh: set_nodes leaves out ~tp, because ~s.", [Node, Why]).

with_mappings(Do) ->
    case epmesh:list_nodes() of
        {error, _} = Error -> Error;
        Mappings -> Do(Mappings)
    end.

has_own() ->
    whereis(epmesh_sup) =/= undefined andalso epmesh_self:is_epmdless().

%% Returns undefined if this node cannot resolve the host. The peer may still be able to.
resolve(Host) ->
    Name = binary_to_list(Host),
    case inet:parse_strict_address(Name) of
        {ok, Address} -> Address;
        {error, einval} -> resolve(Name, [inet | [inet6 || uses_inet6()]])
    end.

resolve(_Name, []) ->
    undefined;
resolve(Name, [Family | Others]) ->
    case epmesh_resolver:address(Name, Family, epmesh_times:ms(resolve_required)) of
        {ok, Address} -> Address;
        {error, _} -> resolve(Name, Others)
    end.

uses_inet6() ->
    case epmesh_self:listener() of
        #{family := inet} -> false;
        _ -> true
    end.
