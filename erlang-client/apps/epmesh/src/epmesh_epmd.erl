%% The epmd module of a node: erl -start_epmd false -epmd_module epmesh_epmd.
%%
%% This module must load even on an OTP release for which the client was not compiled, so that it
%% can print an error. So it delegates all work: funs, binaries and most stack frames need
%% instructions that differ between releases.
%%
%% The flags of "epmesh env --client" load this module at boot, and the others when they are needed.
%% An upgrade may come in between, so later versions must keep the functions that this module calls.
-module(epmesh_epmd).

-export([start_link/0, start/0, stop/0, open/0, open/1, open/2]).
-export([register_node/2, register_node/3, listen_port_please/2]).
-export([address_please/3, port_please/2, port_please/3, names/0, names/1]).

-type name() :: epmesh_text:text().
-type host() :: epmesh_text:text() | inet:ip_address().

-spec start_link() -> {ok, pid()} | ignore | {error, term()}.
start_link() ->
    case load() of
        true -> epmesh_attachment:start_link(distribution);
        false -> not_loaded(code:which(epmesh_sup))
    end.

%% If the client's directory was removed, return an error instead of halting the running VM.
not_loaded(non_existing) -> {error, {epmesh_client_removed, "restart this VM with its new path"}};
not_loaded(_File) -> halt_unsupported().

%% Unlike code:ensure_loaded/1, code:ensure_modules_loaded/1 also works in embedded mode.
load() ->
    restore_path(),
    code:ensure_modules_loaded([epmesh_sup]) =:= ok andalso epmesh_sup:load_whole() =:= ok.

%% Mix removes the client's directory from the code path before it runs a project's code.
restore_path() ->
    case erlang:module_loaded(epmesh_sup) of
        true -> ok;
        false -> add_directory(code:which(?MODULE))
    end.

%% If the directory is gone, the caller fails to load the next module.
add_directory([_ | _] = File) -> code:add_pathsz([filename:dirname(File)]);
add_directory(_NoFile) -> ok.

%% Writes directly to standard error, because neither io nor logger works this early in the boot.
-spec halt_unsupported() -> no_return().
halt_unsupported() ->
    port_command(open_port({fd, 2, 2}, [out]), [
        "epmesh: the client does not load on this OTP (expected: 25 to 29), so use another OTP, ",
        "or build the release with the client as a dependency.\n"
    ]),
    erlang:halt(1).

-spec start() -> {ok, pid()}.
start() ->
    restore_path(),
    ok = epmesh_sup:load_whole(),
    epmesh_owner:attach(by_hand).

-spec stop() -> ok.
stop() ->
    epmesh_owner:stop().

%% Opens a connection to an epmd, as erl_epmd does.
-spec open() -> {ok, gen_tcp:socket()} | {error, inet:posix()}.
open() ->
    open({127, 0, 0, 1}).

-spec open(inet:ip_address()) -> {ok, gen_tcp:socket()} | {error, inet:posix()}.
open(Address) ->
    open(Address, infinity).

-spec open(inet:ip_address(), timeout()) -> {ok, gen_tcp:socket()} | {error, inet:posix()}.
open(Address, Timeout) ->
    gen_tcp:connect(Address, epmesh_connector:epmd_port(), [], Timeout).

-spec register_node(name(), inet:port_number()) -> {ok, integer()} | {error, term()}.
register_node(Name, Port) ->
    register_node(Name, Port, inet).

-spec register_node(name(), inet:port_number(), inet | inet6 | inet_tcp | inet6_tcp) ->
    {ok, Creation :: integer()} | {error, term()}.
register_node(Name, Port, Driver) ->
    epmesh_listening:register_node(Name, Port, Driver).

-spec listen_port_please(name(), host()) -> {ok, inet:port_number()}.
listen_port_please(Name, Host) ->
    epmesh_listening:listen_port_please(Name, Host).

-spec address_please(name(), host(), inet | inet6) ->
    {ok, inet:ip_address(), inet:port_number(), Version :: 5..6}
    | {ok, inet:ip_address()}
    | {error, term()}.
address_please(Name, Host, Family) ->
    restore_path(),
    epmesh_lookup:address_please(Name, Host, Family).

-spec port_please(name(), host()) ->
    {port, inet:port_number(), Version :: non_neg_integer()} | noport | closed | {error, term()}.
port_please(Name, Host) ->
    port_please(Name, Host, infinity).

-spec port_please(name(), host(), timeout()) ->
    {port, inet:port_number(), Version :: non_neg_integer()} | noport | closed | {error, term()}.
port_please(Name, Host, Timeout) ->
    restore_path(),
    epmesh_lookup:port_please(Name, Host, Timeout).

%% The names of this host or container.
-spec names() -> {ok, [{string(), inet:port_number()}]} | {error, address | term()}.
names() ->
    names("localhost").

-spec names(host()) -> {ok, [{string(), inet:port_number()}]} | {error, address | term()}.
names(Host) ->
    restore_path(),
    epmesh_lookup:names(Host).
