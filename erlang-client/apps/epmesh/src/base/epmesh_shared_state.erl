%% An ETS table for state that must survive a server's crash, or be read without calling a server.
%% epmesh_owner owns the table. Any process may read it, and each key is written by one module. If
%% the table does not exist, reads return defaults.
-module(epmesh_shared_state).

-export([create/0, delete/0]).
-export([set_peer/1, peer_features/0, asks_for_routes/0, set_observer/1, observer/0]).
-export([peer_id/0, set_outage/1, outage/0, is_first_warning/1]).
-export([set_current_generation/1, current_generation/0]).
-export([set_stop_reason/1, stop_reason/0, peer_address/0, skip_peer/0, skipped_peers/0]).
-export([set_place/1, place/0]).
-export([set_peers_on_host/1, peers_on_host/0, has_other_peers/0]).
-export([set_may_register/1, may_register/0, set_timed_out/2, has_timed_out/2]).
-export([set_host_addresses/3, host_addresses/2]).
-export([set_host/2, host/1, set_registration/1, registration/0]).
-export([set_name_status/1, name_status/0, set_problems/1, problems/0]).
-export([session/0, set_cluster_view/1, cluster_views/0, set_last_warning/1, last_warning/0]).
-export([count_resumption/0, resumptions/0, add_subscriber/3, remove_subscriber/1, subscribers/0]).

-type peer() :: #{
    peer := binary(),
    session := reference(),
    ask_for_routes := boolean(),
    through_peer := boolean(),
    own_address := inet:ip_address() | undefined,
    has_other_peers := boolean(),
    address := inet:ip_address() | undefined,
    stop_reason => stop_reason()
}.
%% left: the peer has left the mesh. shutdown: its host shuts down.
-type stop_reason() :: left | shutdown.
-type registration() :: {epmesh_codec:registration() | undefined, inet | inet6}.
-type name_status() :: {epmesh_self:listener(), epmesh_name_status:status()}.
-type problems() :: [{Owner :: pid(), [epmesh_problems:problem()]}].

-spec create() -> ok.
create() ->
    ?MODULE = ets:new(?MODULE, [named_table, public]),
    ok.

-spec delete() -> ok.
delete() ->
    true = ets:delete(?MODULE),
    ok.

%% The id and features of the last connected peer (the epmesh daemon). Written by epmesh_session,
%% and kept while the peer is down.

-spec set_peer(peer()) -> ok.
set_peer(Peer) -> set(peer, Peer).

-spec peer_features() -> peer() | #{}.
peer_features() -> get(peer, #{}).

-spec peer_id() -> binary() | none.
peer_id() -> of_peer(peer, none).

%% Differs for each session.
-spec session() -> reference() | none.
session() -> of_peer(session, none).

-spec asks_for_routes() -> boolean().
asks_for_routes() -> of_peer(ask_for_routes, false).

%% Whether EPMESH_PEER lists other peers that this node may use.
-spec has_other_peers() -> boolean().
has_other_peers() -> of_peer(has_other_peers, false).

%% The address at which the session has reached the peer.
-spec peer_address() -> inet:ip_address() | undefined.
peer_address() -> of_peer(address, undefined).

%% The peer has said why it will not be back soon. The next set_peer/1 clears this.
-spec set_stop_reason(stop_reason()) -> ok.
set_stop_reason(Why) -> set(peer, (peer_features())#{stop_reason => Why}).

-spec stop_reason() -> stop_reason() | none.
stop_reason() -> of_peer(stop_reason, none).

of_peer(Key, Default) -> maps:get(Key, peer_features(), Default).

%% Written by epmesh_observer.

-spec set_observer(epmesh_observer:observer()) -> ok.
set_observer(Observer) -> set_if_started(observer, Observer).

-spec observer() -> epmesh_observer:observer() | none.
observer() -> get(observer, none).

%% Why there is no connection to the peer, or undefined if there is one. Written by epmesh_session.

-spec set_outage(Reason :: term()) -> ok.
set_outage(Reason) -> set(outage, Reason).

-spec outage() -> Reason :: term().
outage() -> get(outage, undefined).

%% Returns true only the first time for a Subject, to log a warning once. Any process may call this.

-spec is_first_warning(Subject :: term()) -> boolean().
is_first_warning(Subject) ->
    ets:whereis(?MODULE) =:= undefined orelse ets:insert_new(?MODULE, {{warning, Subject}, true}).

%% Whether the last query about a host name, a mapped address or a listed peer timed out. Written by
%% epmesh_resolver, which also runs in VMs that have not started the client.

-spec set_timed_out(Host :: term(), boolean()) -> ok.
set_timed_out(Host, HasTimedOut) ->
    set_if_started({timed_out, Host}, HasTimedOut andalso erlang:monotonic_time(millisecond)).

-spec has_timed_out(Host :: term(), WithinMs :: timeout()) -> boolean().
has_timed_out(Host, WithinMs) ->
    At = get({timed_out, Host}, false),
    is_integer(At) andalso erlang:monotonic_time(millisecond) - At < WithinMs.

%% The addresses to which a host name last resolved. Written by epmesh_host_name, which also runs in
%% VMs that have not started the client.

-spec set_host_addresses(Host :: binary(), inet | inet6, [inet:ip_address()]) -> ok.
set_host_addresses(Host, Family, Addresses) ->
    set_if_started({addresses, binary:copy(Host), Family}, Addresses).

-spec host_addresses(Host :: binary(), inet | inet6) -> [inet:ip_address()] | undefined.
host_addresses(Host, Family) -> get({addresses, Host, Family}, undefined).

%% How often the session has moved on to the next peer in EPMESH_PEER. Written by epmesh_session.

-spec skip_peer() -> ok.
skip_peer() -> set(skipped_peers, skipped_peers() + 1).

-spec skipped_peers() -> non_neg_integer().
skipped_peers() -> get(skipped_peers, 0).

%% The peers that were found on this host, although EPMESH_PEER seems to name only other hosts.
%% Written by epmesh_peer_choice.

-spec set_peers_on_host([epmesh_connector:peer()]) -> ok.
set_peers_on_host(Peers) -> set(peers_on_host, Peers).

-spec peers_on_host() -> [epmesh_connector:peer()].
peers_on_host() -> get(peers_on_host, []).

%% Where the peer is, by EPMESH_VIA and EPMESH_PEER at the client's start. Written by epmesh_sup.

-spec set_place(epmesh_situation:place()) -> ok.
set_place(Place) -> set(place, Place).

-spec place() -> epmesh_situation:place() | unknown.
place() -> get(place, unknown).

%% Whether the last peer that answered lets this node register. Written by epmesh_registration.

-spec set_may_register(boolean()) -> ok.
set_may_register(May) -> set(may_register, May).

-spec may_register() -> boolean().
may_register() -> get(may_register, false).

%% The host part of the node name with which distribution starts. Written by epmesh_listening.

-spec set_host(Short :: binary(), epmesh_text:text() | inet:ip_address()) -> ok.
set_host(Short, Host) -> set({host, Short}, Host).

-spec host(Short :: binary()) -> epmesh_text:text() | inet:ip_address().
host(Short) -> get({host, Short}, <<>>).

%% This node's registration and address family. Written by epmesh_registration.

-spec set_registration(registration()) -> ok.
set_registration(Registration) -> set(registration, Registration).

-spec registration() -> registration().
registration() -> get(registration, {undefined, inet}).

%% Whether this node holds its name in the mesh. Written by epmesh_name_status, as are the
%% configuration problems below.

-spec set_name_status(name_status()) -> ok.
set_name_status(Status) -> set(name_status, Status).

-spec name_status() -> name_status() | none.
name_status() -> get(name_status, none).

-spec set_problems(problems()) -> ok.
set_problems(Problems) -> set(problems, Problems).

-spec problems() -> problems().
problems() -> get(problems, []).

%% What each running epmesh_autoconnect knows of its connections. Written by that server.

-spec set_cluster_view(epmesh_split:view()) -> ok.
set_cluster_view(View) -> set_if_started({cluster_view, self()}, View).

%% Also removes the views of servers that have ended.
-spec cluster_views() -> [{pid(), epmesh_split:view()}].
cluster_views() ->
    try ets:match(?MODULE, {{cluster_view, '$1'}, '$2'}) of
        All ->
            _ = [ets:delete(?MODULE, {cluster_view, P}) || [P, _] <- All, not is_process_alive(P)],
            [{Server, View} || [Server, View] <- All, is_process_alive(Server)]
    catch
        error:badarg -> []
    end.

%% The peer's last warning that was logged. Without the table, each process remembers its own.

-spec set_last_warning({Text :: binary(), At :: integer()}) -> ok.
set_last_warning(Warning) ->
    _ = put(epmesh_warning, Warning),
    set_if_started(last_warning, Warning).

-spec last_warning() -> {Text :: binary(), At :: integer()} | undefined.
last_warning() -> get(last_warning, get(epmesh_warning)).

%% Counts a connection that has resumed after an interruption. Called by epmesh_streams.

-spec count_resumption() -> ok.
count_resumption() -> set(resumptions, resumptions() + 1).

-spec resumptions() -> non_neg_integer().
resumptions() -> get(resumptions, 0).

%% The oldest generation of cached names that is up to date, or none. Written by epmesh_watch.

-spec set_current_generation(non_neg_integer() | none) -> ok.
set_current_generation(Generation) -> set(current_generation, Generation).

-spec current_generation() -> non_neg_integer() | none.
current_generation() -> get(current_generation, none).

%% Written by epmesh_subscribers.
-spec add_subscriber(reference(), pid(), epmesh_pattern:patterns()) -> ok.
add_subscriber(Ref, Pid, Patterns) -> set({subscriber, Ref}, {Pid, Patterns}).

-spec remove_subscriber(reference()) -> ok.
remove_subscriber(Ref) ->
    true = ets:delete(?MODULE, {subscriber, Ref}),
    ok.

-spec subscribers() -> [{reference(), pid(), epmesh_pattern:patterns()}].
subscribers() ->
    lists:map(fun list_to_tuple/1, ets:match(?MODULE, {{subscriber, '$1'}, {'$2', '$3'}})).

set(Key, Value) ->
    true = ets:insert(?MODULE, {Key, Value}),
    ok.

set_if_started(Key, Value) ->
    try
        set(Key, Value)
    catch
        error:badarg -> ok
    end.

get(Key, Default) ->
    try ets:lookup(?MODULE, Key) of
        [{_, Value}] -> Value;
        [] -> Default
    catch
        error:badarg -> Default
    end.
