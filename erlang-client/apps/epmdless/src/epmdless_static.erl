%% epmdless's epmd module with one port for every node: ERL_DIST_PORT, or else the kernel's
%% erl_epmd_node_listen_port or -erl_epmd_port. Without any it works like epmesh_epmd.
-module(epmdless_static).

-export([start_link/0, register_node/2, register_node/3, listen_port_please/2]).
-export([address_please/3, plain_address/3, port_please/2, port_please/3, names/0, names/1]).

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
    epmdless_client:listen_port_please(Name, Host).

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
