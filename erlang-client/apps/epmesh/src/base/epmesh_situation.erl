%% Says what follows from where this VM runs in relation to its peer (the epmesh daemon), and
%% whether it is a node or a command-line tool. No function here calls a server of the client or
%% asks DNS, which may hang while the peer is down.
-module(epmesh_situation).

-export([facts/0, facts/1, fact/1, relay/0, detect_place/0, needs_peer/0, needs_peer/1]).
-export([is_tool/0, is_escript/0, is_users_escript/0]).

-export_type([facts/0, place/0, relay/0]).

%% - shares_host: the peer has this node's addresses and its resolver.
%% - shares_loopback: a connection to loopback reaches the nodes of the peer's host.
%% - has_own_epmd: the epmd on loopback is not the peer, and may know other nodes.
%% - registers: the node has a name in the mesh, and may connect by itself.
%% - dials_directly: the node can open connections without its peer.
-type fact() :: shares_host | shares_loopback | has_own_epmd | registers | dials_directly.
-type facts() :: #{
    shares_host := boolean(),
    shares_loopback := boolean(),
    has_own_epmd := boolean(),
    registers := boolean(),
    dials_directly := boolean()
}.
-type place() :: local | remote | forwarded.
-type relay() :: none | offered | required.

-spec fact(fact()) -> boolean().
fact(Name) -> map_get(Name, facts()).

-spec facts() -> facts().
facts() -> facts(place(epmesh_shared_state:place())).

-spec facts(place()) -> facts().
facts(local) ->
    #{shares_host => true, shares_loopback => true, has_own_epmd => false, registers => true,
        dials_directly => true};
%% A container, or a host without a peer.
facts(remote) ->
    #{shares_host => false, shares_loopback => false, has_own_epmd => true, registers => true,
        dials_directly => true};
%% The peer is behind the port of EPMESH_VIA, and opens each connection.
facts(forwarded) ->
    #{shares_host => false, shares_loopback => true, has_own_epmd => false, registers => false,
        dials_directly => false}.

%% The client may have found a peer on this host, although EPMESH_PEER names only other hosts.
place(unknown) -> place(detect_place());
place(remote) -> remote_unless(epmesh_shared_state:peers_on_host() =/= []);
place(Place) -> Place.

remote_unless(_HasPeerOnHost = true) -> local;
remote_unless(false) -> remote.

%% What the last peer has said about its relay. If that is offered, the peer names a route for each
%% connection. If it is required, that holds while the peer is down too: a direct connection would
%% be in clear text, and might reach another container.
-spec relay() -> relay().
relay() ->
    case epmesh_shared_state:peer_features() of
        #{through_peer := true} -> required;
        #{ask_for_routes := true} -> offered;
        _ -> none
    end.

%% Where the peer seems to be, by EPMESH_VIA and EPMESH_PEER.
-spec detect_place() -> place().
detect_place() ->
    case epmesh_self:is_forwarded() orelse epmesh_connector:peers() of
        true -> forwarded;
        {ok, Peers} -> remote_unless(lists:any(fun epmesh_connector:is_on_this_host/1, Peers));
        _Malformed -> local
    end.

%% Whether this VM can connect to other nodes only through its peer.
-spec needs_peer() -> boolean().
needs_peer() ->
    not fact(dials_directly) orelse relay() =:= required.

%% The same for one entry. A container connects directly if the entry comes from a static-port rule,
%% or has only a host name for the container to resolve.
-spec needs_peer(epmesh:entry() | undefined) -> boolean().
needs_peer(#{source := Source, address := Address}) when Source =/= static, is_tuple(Address) ->
    needs_peer();
needs_peer(_) ->
    not fact(dials_directly).

%% Whether this VM runs a command-line tool, such as a release's rpc or rabbitmqctl. Tools need
%% special handling: they inherit the variables meant for the application's node, and scripts parse
%% their output.
-spec is_tool() -> boolean().
is_tool() ->
    has_flags_of_a_tool() orelse is_escript() orelse is_helper_of_rabbitmq(epmesh_self:listener()).

-spec is_escript() -> boolean().
is_escript() -> escript() =/= none.

%% Whether this VM counts as a tool only because it runs an escript, which may be meant as a node.
-spec is_users_escript() -> boolean().
is_users_escript() ->
    not has_flags_of_a_tool() andalso
        not lists:member(escript(), [none, "nodetool", "install_upgrade.escript"]).

has_flags_of_a_tool() ->
    has_flag(hidden, []) orelse has_flag(hidden, ["true"]) orelse
        has_flag(dist_listen, ["false"]) orelse init:get_argument(remsh) =/= error orelse
        has_argument("--remsh") orelse has_argument("--rpc-eval").

%% The name of the escript that this VM runs. "rebar3 shell" does not count, because it runs the
%% user's application as erl would.
escript() ->
    Script = os:getenv("ESCRIPT_NAME"),
    case has_argument(Script) of
        true -> escript(filename:basename(Script), has_argument("shell"));
        false -> none
    end.

escript("rebar3", _IsShell = true) -> none;
escript(Name, _IsShell) -> Name.

has_flag(Flag, Values) ->
    lists:member({Flag, Values}, init:get_arguments()).

has_argument(Argument) ->
    lists:member(Argument, init:get_plain_arguments()).

%% RabbitMQ's short-lived helper nodes can be recognised only by their names.
is_helper_of_rabbitmq(#{node := <<"epmd-starter-", _/bits>>}) -> true;
is_helper_of_rabbitmq(#{node := <<"rabbit_prelaunch_", _/bits>>}) -> true;
is_helper_of_rabbitmq(_) -> false.
