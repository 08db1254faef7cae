%% The client functions of epmesh_streams, and the setting that enables streams. A stream is a
%% relayed distribution connection that survives a restart of the peer (the epmesh daemon). Each
%% runs in a proxy process, its carrier.
%%
%% The server never waits for a carrier or for the session, so any process may call it without risk
%% of deadlock.
-module(epmesh_streams_api).

-export([is_on/0, check_setting/0, observe_session/0, address/0, listen/0, listen/1, dial/4]).
-export([accepted/0, join/0, publish/1]).
-export([rejoin/2, leave/0, find/1, resumed/0, exist/0, have_room/0, info/0, borrow/2]).
-export([reached/0, is_reached/0, probe_later/1, late/1]).
-export([report/2, connected/2, dialled/1, linked/1, listed/1]).
-export([are_waiting/0, awaits/1, give_up/1, back/1]).

-define(SERVER, epmesh_streams).

%% Whether streams are enabled. By default they are off in a command-line tool, which ends with
%% halt() and so would lose the data that a carrier has buffered. A tool behind a forwarded port
%% needs a carrier anyway, and so keeps them. In a container, only an escript has none, because a
%% hidden node or a remote shell there may have to outlast a restart of the peer.
-spec setting() -> true | {false, 'EPMESH_RESUME' | tool}.
setting() ->
    case variable() of
        "true" ->
            true;
        "false" ->
            {false, 'EPMESH_RESUME'};
        _ ->
            DialsDirectly = epmesh_situation:fact(dials_directly),
            case is_off_by_default(DialsDirectly, epmesh_situation:relay()) of
                true -> {false, tool};
                false -> true
            end
    end.

is_off_by_default(_DialsDirectly = false, _Relay) -> false;
is_off_by_default(true, required) -> epmesh_situation:is_escript();
is_off_by_default(true, _Relay) -> epmesh_situation:is_tool().

-spec is_on() -> boolean().
is_on() -> setting() =:= true.

%% Logs an invalid EPMESH_RESUME.
-spec check_setting() -> ok.
check_setting() ->
    Format = "epmesh: ignoring EPMESH_RESUME=~ts (expected: true or false).",
    case lists:member(variable(), ["", "true", "false"]) of
        true -> ok;
        false -> epmesh_self:after_kernel_start(fun() -> logger:error(Format, [variable()]) end)
    end.

variable() -> os:getenv("EPMESH_RESUME", "").

-spec observe_session() -> ok.
observe_session() ->
    epmesh_observer:subscribe(#{
        linked => fun ?MODULE:linked/1,
        listed => fun ?MODULE:listed/1,
        has_connections => fun ?MODULE:exist/0,
        is_waiting => fun ?MODULE:are_waiting/0,
        port => fun ?MODULE:listen/0
    }).

%% The address at which to accept streams from this session's peer. An address other than loopback
%% is used only if the peer relays this node's connections. Otherwise only EPMESH_VIA clients would
%% open streams, which does not justify a port that the network can reach.
-spec address() -> inet:ip_address() | undefined.
address() ->
    case epmesh_shared_state:peer_features() of
        #{own_address := Address, through_peer := true} -> Address;
        #{own_address := {127, _, _, _} = Loopback} -> Loopback;
        #{own_address := {0, 0, 0, 0, 0, 0, 0, 1} = Loopback} -> Loopback;
        _ -> undefined
    end.

-spec listen() -> {inet:port_number(), Ticket :: binary()} | undefined.
listen() -> listen(address()).

%% Opens the port for incoming streams at Address, or closes it if Address is undefined. Only
%% clients that present the returned ticket are served.
-spec listen(inet:ip_address() | undefined) -> {inet:port_number(), Ticket :: binary()} | undefined.
listen(Address) ->
    case is_on() of
        true -> call({listen, Address}, undefined);
        false -> call({listen, undefined}, undefined)
    end.

%% Asks the peer for a cable. The ticket proves to the peer that this node runs on the same host, so
%% the peer connects it even without the setting remote-access.
-spec dial(Own :: binary(), Node :: binary(), epmesh_codec:mode(), Timeout :: pos_integer()) ->
    {epmesh_codec:outcome(), gen_tcp:socket(), Early :: binary()}
    | {error, epmesh_session:failure()}.
dial(Own, Node, Mode, Timeout) ->
    epmesh_exchange:stream(Own, Node, Mode, ticket(epmesh_situation:relay()), Timeout).

ticket(required) -> undefined;
ticket(_Relay) -> call(ticket, undefined).

%% Records that the relay has connected to the port, and shown the ticket.
-spec reached() -> ok.
reached() -> gen_server:cast(?SERVER, reached).

%% Whether that has happened since the last listen/1.
-spec is_reached() -> boolean().
is_reached() -> call(is_reached, false).

%% Tells the server that the calling acceptor now serves a connection, so a new acceptor is needed.
-spec accepted() -> ok.
accepted() -> gen_server:cast(?SERVER, {accepted, self()}).

%% Registers the calling process as a stream. Returns false if streams are off, or at their limit.
-spec join() -> boolean().
join() -> is_on() andalso call(join, false).

%% Registers the calling process under the key's id for find/1. Returns false if the id is in use.
-spec publish(epmesh_stream_auth:key()) -> boolean().
publish(Key) -> call({publish, Key}, false).

%% Registers the calling stream with its id, also after the server has restarted.
-spec rejoin(epmesh_liveness:ends(), epmesh_stream_auth:key()) -> ok.
rejoin(#{role := target}, Key) -> gen_server:cast(?SERVER, {rejoin, self(), Key});
rejoin(#{role := caller}, {Id, _}) -> gen_server:cast(?SERVER, {rejoin, self(), {outgoing, Id}}).

-spec leave() -> ok.
leave() -> gen_server:cast(?SERVER, {leave, self()}).

%% Finds an incoming stream. If an outgoing one has this id, it checks its cable instead.
-spec find(Id :: binary()) -> {ok, pid(), epmesh_stream_auth:key()} | error.
find(Id) -> gen_server:call(?SERVER, {find, Id}, infinity).

-spec resumed() -> ok.
resumed() -> gen_server:cast(?SERVER, resumed).

-spec exist() -> boolean().
exist() -> maps:get(streams, info()) > 0.

-spec have_room() -> boolean().
have_room() -> is_on() andalso call(have_room, false).

-spec info() -> #{streams := non_neg_integer(), resumptions := non_neg_integer(), resume := term()}.
info() -> (call(info, #{streams => 0, resumptions => 0}))#{resume => setting()}.

%% Requests a buffer size for the calling carrier. The answer is the message {window, Bytes}.
-spec borrow(Wanted :: pos_integer(), Held :: non_neg_integer()) -> ok.
borrow(Wanted, Held) -> gen_server:cast(?SERVER, {borrow, self(), Wanted, Held}).

%% Lets the calling stream take its turns in epmesh_probes, until it reports an interruption.
-spec probe_later(epmesh_liveness:ends()) -> ok.
probe_later(Ends) -> gen_server:cast(?SERVER, {probe_later, self(), Ends}).

%% Reports that the calling stream's probe has had no answer yet.
-spec late(epmesh_liveness:ends()) -> ok.
late(Ends) -> gen_server:cast(?SERVER, {late, Ends}).

%% Events for epmesh_redial_schedule. Carriers call report/2 and dialled/1, their attempts call
%% connected/2, and linked/1 and listed/1 observe the session.

-spec report(epmesh_cable_choice:status(), epmesh_liveness:ends()) -> ok.
report(Status, Ends) when Status =:= silent; Status =:= broken -> event({Status, self(), Ends});
report(_Status, _Ends) -> event({done, self()}).

-spec connected(Carrier :: pid(), RoundTripMs :: non_neg_integer()) -> ok.
connected(Carrier, RoundTripMs) -> event({connected, Carrier, RoundTripMs}).

-spec dialled(cable | cut | failed) -> ok.
dialled(Result) -> event({dialled, self(), Result}).

-spec linked(IsUp :: boolean()) -> ok.
linked(IsUp) -> event({link, IsUp}).

-spec listed(Nodes :: [binary()]) -> ok.
listed(Nodes) -> event({listed, Nodes}).

event(Event) -> gen_server:cast(?SERVER, {event, Event}).

-spec are_waiting() -> boolean().
are_waiting() -> call(are_waiting, false).

%% Whether a new connection should wait for this peer to come back. False if another connection has
%% recently timed out waiting for it.
-spec awaits(Peer :: own | binary()) -> boolean().
awaits(Peer) -> is_on() andalso call({awaits, Peer}, false).

-spec give_up(Peer :: own | binary()) -> ok.
give_up(Peer) -> gen_server:cast(?SERVER, {give_up, Peer}).

-spec back(Peers :: [own | binary()]) -> ok.
back(Peers) -> gen_server:cast(?SERVER, {back, Peers}).

call(Request, IfDown) ->
    epmesh_restarter:call(?SERVER, Request, IfDown).
