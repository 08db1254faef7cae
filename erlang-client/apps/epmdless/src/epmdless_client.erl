%% A replacement for the epmdless library's epmd module with variable ports: erl -epmd_module
%% epmdless_client. If the hosts run a peer (the epmesh daemon), all nodes can find a node that
%% add_node/2 has added on one of them.
%%
%% ERL_DIST_PORT is the port to listen on. An unknown node is tried at EPMDLESS_REMSH_PORT, or
%% otherwise at ERL_DIST_PORT.
-module(epmdless_client).

-export([start_link/0, register_node/2, register_node/3, listen_port_please/2]).
-export([address_please/3, plain_address/3, port_please/2, port_please/3, names/0, names/1]).
-export([add_node/2, add_node/4, remove_node/1, list_nodes/0, get_info/0]).

-spec start_link() -> {ok, pid()} | ignore | {error, term()}.
start_link() ->
    epmesh_epmd:start_link().

-spec register_node(atom() | string(), inet:port_number()) -> {ok, integer()} | {error, term()}.
register_node(Name, Port) ->
    epmesh_epmd:register_node(Name, Port).

-spec register_node(atom() | string(), inet:port_number(), atom()) ->
    {ok, integer()} | {error, term()}.
register_node(Name, Port, Driver) ->
    epmesh_epmd:register_node(Name, Port, Driver).

-spec listen_port_please(atom() | string(), term()) -> {ok, inet:port_number()}.
listen_port_please(Name, Host) ->
    case {epmdless_port:dist(), epmesh_epmd:listen_port_please(Name, Host)} of
        {{ok, Port}, _} -> {ok, Port};
        {error, Given} -> Given
    end.

-spec address_please(string(), string(), inet | inet6) -> epmdless_lookup:found().
address_please(Name, Host, Family) ->
    epmdless_lookup:address_please(Name, Host, Family, fallback()).

%% Like address_please/3, but does not set up a resumable connection. Used by epmesh:diagnose/1.
-spec plain_address(string(), string(), inet | inet6) -> epmdless_lookup:found().
plain_address(Name, Host, Family) ->
    epmdless_lookup:plain_address(Name, Host, Family, fallback()).

-spec port_please(atom() | string(), term()) -> epmdless_lookup:port_found().
port_please(Name, Host) ->
    port_please(Name, Host, infinity).

-spec port_please(atom() | string(), term(), timeout()) -> epmdless_lookup:port_found().
port_please(Name, Host, Timeout) ->
    epmdless_lookup:port_please(Name, Host, Timeout, fallback()).

fallback() ->
    epmdless_port:fallback(?MODULE).

-spec names() -> {ok, [{string(), inet:port_number()}]} | {error, term()}.
names() ->
    epmesh_epmd:names().

-spec names(term()) -> {ok, [{string(), inet:port_number()}]} | {error, term()}.
names(Host) ->
    epmesh_epmd:names(Host).

-spec add_node(node(), inet:port_number()) -> ok | {error, term()}.
add_node(Node, Port) ->
    epmdless_mappings:add(Node, named, Port).

%% Adds a node Name@Host at an address, without resolving Host.
-spec add_node(epmesh:name(), epmdless_mappings:host(), inet:ip_address(), inet:port_number()) ->
    ok | {error, term()}.
add_node(Name, Host, Address, Port) ->
    case epmesh_text:full_name(Name, host_text(Host)) of
        {ok, Node} -> epmdless_mappings:add(Node, {at, Address}, Port);
        error -> {error, {bad_name, Name}}
    end.

host_text(Host) when is_tuple(Host) -> inet:ntoa(Host);
host_text(Host) -> Host.

-spec remove_node(node()) -> ok | {error, term()}.
remove_node(Node) ->
    epmdless_mappings:remove(Node).

-spec list_nodes() -> [epmdless_mappings:listed()] | {error, term()}.
list_nodes() ->
    epmdless_mappings:list().

%% The port that this node listens on. If it does not listen: ERL_DIST_PORT, or 0.
-spec get_info() -> [{dist_port, inet:port_number()}].
get_info() ->
    case {epmesh_registration:info(), epmdless_port:dist()} of
        {#{listens := Port}, _} -> [{dist_port, Port}];
        {_, {ok, Port}} -> [{dist_port, Port}];
        {_, error} -> [{dist_port, 0}]
    end.
