%% Chooses the peer that epmesh_session dials. If EPMESH_PEER lists several, an attempt tries each
%% of them once. The position in that list is in epmesh_shared_state, because other connections of
%% this node go to the same peer.
-module(epmesh_peer_choice).

-export([none/0, first/0, next/2, lost/1, peer/1, is_outdated/1, has_others/0]).
-export([use_own/1, move_to/1]).

-export_type([choice/0]).

%% The peer is `any` before the first attempt, or if the list is malformed.
-opaque choice() :: {epmesh_connector:peer() | any, Untried :: non_neg_integer()}.

-spec none() -> choice().
none() -> {any, 0}.

%% Begins an attempt.
-spec first() -> choice().
first() ->
    case epmesh_connector:peers() of
        {ok, [First | Others]} -> {First, length(Others)};
        {error, _} -> none()
    end.

%% Moves on from a peer that has not welcomed this node. Returns `none` if the attempt is over.
-spec next(Cause :: term(), choice()) -> {ok, choice()} | none.
next(_Cause, {_, 0}) ->
    ok = epmesh_shared_state:skip_peer(),
    none;
next(Cause, {_, Untried}) ->
    ok = report_skipped(Cause, peer(first())),
    ok = epmesh_shared_state:skip_peer(),
    {ok, {peer(first()), Untried - 1}}.

%% A peer that has closed the link is tried first again, because it still knows this node. But if
%% this host's peer has left the mesh, the listed peers apply again.
-spec lost(Cause :: term()) -> ok.
lost(hangs) ->
    epmesh_shared_state:skip_peer();
lost(_Closed) ->
    IsUnlisted = epmesh_shared_state:peers_on_host() =:= [epmesh_connector:default()],
    case IsUnlisted andalso epmesh_shared_state:stop_reason() =:= left of
        true ->
            ok = epmesh_shared_state:set_peers_on_host([]),
            gen_server:cast(epmesh_local_registration, own_peer_left);
        false ->
            ok
    end.

-spec peer(choice()) -> epmesh_connector:peer() | any.
peer({Peer, _Untried}) -> Peer.

%% Whether the list now begins with another peer than the chosen one.
-spec is_outdated(choice()) -> boolean().
is_outdated({Peer, _Untried}) ->
    Peer =/= any andalso Peer =/= peer(first()).

-spec has_others() -> boolean().
has_others() ->
    {_First, Others} = first(),
    Others > 0.

%% Replaces the list with these peers, which are on this host. Does nothing for [].
-spec use_own([epmesh_connector:peer()]) -> ok.
use_own([]) -> ok;
use_own(Peers) -> epmesh_shared_state:set_peers_on_host(Peers).

%% Lets the list begin with Peer.
-spec move_to(epmesh_connector:peer()) -> ok.
move_to(Peer) ->
    {ok, Peers} = epmesh_connector:peers(),
    Before = lists:takewhile(fun(Listed) -> Listed =/= Peer end, Peers),
    lists:foreach(fun(_) -> ok = epmesh_shared_state:skip_peer() end, Before).

%% A refusal is a missing permission, which would otherwise show only when the other peers fail.
report_skipped({not_allowed, Text}, Peer) ->
    case not epmesh_situation:is_tool() andalso epmesh_shared_state:is_first_warning(Peer) of
        true ->
            Format = "epmesh: the peer at ~ts refuses this node, which asks the next one: ~ts",
            Log = fun() -> logger:warning(Format, [epmesh_connector:describe(Peer), Text]) end,
            epmesh_self:after_kernel_start(Log);
        false ->
            ok
    end;
report_skipped(_Outage, _Peer) ->
    ok.
