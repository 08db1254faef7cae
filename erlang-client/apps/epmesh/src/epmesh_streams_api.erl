%% Whether this node has streams, and what others ask or tell epmesh_streams about them. That server
%% starts carriers, but never waits for one, or for the session. So any process may ask.
-module(epmesh_streams_api).

-export([is_on/0, check_setting/0, address/2, listen/1, ticket/0, accepted/0, join/0, publish/1]).
-export([rejoin/2, leave/0, find/1, resumed/0, exist/0, have_room/0, info/0, borrow/2]).
-export([report/2, dialled/1, linked/1, listed/1, are_waiting/0, awaits/1, give_up/1, back/1]).

-define(SERVER, epmesh_streams).

%% Whether this node has streams. A tool on a host has none: it ends by halt(), which loses what a
%% carrier holds. Elsewhere it needs a carrier anyway.
-spec setting() -> true | {false, 'EPMESH_RESUME' | tool}.
setting() ->
    case variable() of
        "true" ->
            true;
        "false" ->
            {false, 'EPMESH_RESUME'};
        _ ->
            case epmesh_self:needs_peer() orelse not epmesh_self:is_tool() of
                true -> true;
                false -> {false, tool}
            end
    end.

-spec is_on() -> boolean().
is_on() -> setting() =:= true.

%% A message that is logged before the kernel has started appears twice.
-spec check_setting() -> ok | later.
check_setting() ->
    case lists:member(variable(), ["", "true", "false"]) of
        true -> ok;
        false -> complain(epmesh_self:is_kernel_started())
    end.

complain(true) ->
    logger:error("epmesh: ignoring EPMESH_RESUME=~ts (expected: true or false).", [variable()]);
complain(false) ->
    later.

variable() -> os:getenv("EPMESH_RESUME", "").

%% Where the peer of a session can bring streams. Without a relay only EPMESH_VIA makes any, which
%% is not worth a port that the network can reach.
-spec address(epmesh_codec:welcome(), gen_tcp:socket()) -> inet:ip_address() | undefined.
address(#{streams := KnowsStreams, through_peer := IsRelayed}, Session) ->
    case KnowsStreams andalso inet:sockname(Session) of
        {ok, {Address, _}} when IsRelayed -> Address;
        {ok, {{127, _, _, _} = Loopback, _}} -> Loopback;
        {ok, {{0, 0, 0, 0, 0, 0, 0, 1} = Loopback, _}} -> Loopback;
        _ -> undefined
    end.

%% Opens the port at this address, or closes it. It serves only clients that show the ticket.
-spec listen(inet:ip_address() | undefined) -> {inet:port_number(), Ticket :: binary()} | undefined.
listen(Address) ->
    case is_on() of
        true -> call({listen, Address}, undefined);
        false -> call({listen, undefined}, undefined)
    end.

-spec ticket() -> binary() | undefined.
ticket() -> call(ticket, undefined).

%% The acceptor has a connection, and serves it from now on.
-spec accepted() -> ok.
accepted() -> gen_server:cast(?SERVER, {accepted, self()}).

%% Counts the caller as a stream, unless there are too many, or resumption is off.
-spec join() -> boolean().
join() -> is_on() andalso call(join, false).

%% Lets find/1 return the caller, unless the id is in use.
-spec publish(epmesh_opening:key()) -> boolean().
publish(Key) -> call({publish, Key}, false).

%% For a stream that is older than the server.
-spec rejoin(epmesh_inquiry:ends(), epmesh_opening:key()) -> ok.
rejoin(#{role := target}, Key) -> gen_server:cast(?SERVER, {rejoin, self(), Key});
rejoin(#{role := caller}, _Key) -> gen_server:cast(?SERVER, {rejoin, self(), none}).

-spec leave() -> ok.
leave() -> gen_server:cast(?SERVER, {leave, self()}).

-spec find(Id :: binary()) -> {ok, pid(), epmesh_opening:key()} | error.
find(Id) -> gen_server:call(?SERVER, {find, Id}, infinity).

-spec resumed() -> ok.
resumed() -> gen_server:cast(?SERVER, resumed).

-spec exist() -> boolean().
exist() -> maps:get(streams, info()) > 0.

-spec have_room() -> boolean().
have_room() -> is_on() andalso call(have_room, false).

-spec info() -> #{streams := non_neg_integer(), resumptions := non_neg_integer(), resume := term()}.
info() -> (call(info, #{streams => 0, resumptions => 0}))#{resume => setting()}.

%% A carrier asks for a window, and gets the message {window, Bytes}.
-spec borrow(Wish :: pos_integer(), Held :: non_neg_integer()) -> ok.
borrow(Wish, Held) -> gen_server:cast(?SERVER, {borrow, self(), Wish, Held}).

%% Events for epmesh_ways: the first two come from a carrier, the others from the session.

-spec report(epmesh_resume:status(), epmesh_inquiry:ends()) -> ok.
report(Status, Ends) when Status =:= silent; Status =:= broken -> event({Status, self(), Ends});
report(_Status, _Ends) -> event({done, self()}).

-spec dialled(cable | cut | failed) -> ok.
dialled(Result) -> event({dialled, self(), Result}).

-spec linked(IsUp :: boolean()) -> ok.
linked(IsUp) -> event({link, IsUp}).

-spec listed(Nodes :: [binary()]) -> ok.
listed(Nodes) -> event({listed, Nodes}).

event(Event) -> gen_server:cast(?SERVER, {event, Event}).

-spec are_waiting() -> boolean().
are_waiting() -> call(are_waiting, false).

%% Whether a new connection waits for a peer. It does not if another has just waited in vain.
-spec awaits(Peer :: own | binary()) -> boolean().
awaits(Peer) -> is_on() andalso call({awaits, Peer}, false).

-spec give_up(Peer :: own | binary()) -> ok.
give_up(Peer) -> gen_server:cast(?SERVER, {give_up, Peer}).

-spec back(Peers :: [own | binary()]) -> ok.
back(Peers) -> gen_server:cast(?SERVER, {back, Peers}).

call(Request, IfDown) ->
    try
        gen_server:call(?SERVER, Request, infinity)
    catch
        exit:_ -> IfDown
    end.
