%% The client functions of epmesh_streams, and the setting that enables streams. A stream is a
%% relayed distribution connection that survives a restart of the peer (the epmesh daemon). Each
%% runs in a proxy process, its carrier.
%%
%% The server never waits for a carrier or for the session, so any process may call it without risk
%% of deadlock.
-module(epmesh_streams_api).

-export([is_on/0, check_setting/0, address/2, listen/1, ticket/0, accepted/0, join/0, publish/1]).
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
            case is_off_by_default(epmesh_situation:peer(), epmesh_situation:relay()) of
                true -> {false, tool};
                false -> true
            end
    end.

is_off_by_default(forwarded, _Relay) -> false;
is_off_by_default(_Peer, required) -> epmesh_situation:is_escript();
is_off_by_default(_Peer, _Relay) -> epmesh_situation:is_tool().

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

%% The address at which to accept streams from this session's peer. An address other than loopback
%% is used only if the peer relays this node's connections. Otherwise only EPMESH_VIA clients would
%% open streams, which does not justify a port that the network can reach.
-spec address(epmesh_codec:welcome(), gen_tcp:socket()) -> inet:ip_address() | undefined.
address(#{through_peer := IsRelayed}, Session) ->
    case inet:sockname(Session) of
        {ok, {Address, _}} when IsRelayed -> Address;
        {ok, {{127, _, _, _} = Loopback, _}} -> Loopback;
        {ok, {{0, 0, 0, 0, 0, 0, 0, 1} = Loopback, _}} -> Loopback;
        _ -> undefined
    end.

%% Opens the port for incoming streams at Address, or closes it if Address is undefined. Only
%% clients that present the returned ticket are served.
-spec listen(inet:ip_address() | undefined) -> {inet:port_number(), Ticket :: binary()} | undefined.
listen(Address) ->
    case is_on() of
        true -> call({listen, Address}, undefined);
        false -> call({listen, undefined}, undefined)
    end.

-spec ticket() -> binary() | undefined.
ticket() -> call(ticket, undefined).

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
%% connected/2, and the session calls linked/1 and listed/1.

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
