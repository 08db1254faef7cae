%% Decides why the mesh no longer lists a mapping that this node has shared: either somebody removed
%% the mapping, or the local peer (the epmesh daemon) lost its data.
%%
%% The mesh keeps no record of removals. So a missing mapping counts as removed only if the local
%% peer is the peer that stored it, or has caught up with a *witness*: a peer that was up in the
%% same mesh at some time since the mapping was shared.
%%
%% A new peer that is alone cannot know whether other peers will connect to it. So a mapping counts
%% as lost only when no witness is left that could know of a removal.
%%
%% Only epmdless_sharing uses the table. Rows: {OwnPeerId, #{OtherPeerId => other()}}.
-module(epmdless_history).

-export([snapshot/1, mark/1, keep_only/1, classify_missing/3]).

-export_type([snapshot/0, mark/0]).

%% A snapshot of the mesh's list of peers. `at` is a counter that orders the snapshots.
-type snapshot() ::
    #{at := integer(), self := epmesh_codec:peer(), others := [epmesh_codec:peer()]}.
%% Where and when a mapping was shared: the id of the local peer that stored the mapping, and the
%% `at` of the first snapshot in which that peer had it.
-type mark() :: {PeerId :: binary(), At :: integer()}.
%% A remote peer. up_at is the `at` of the last snapshot in which that peer was up.
-type other() :: #{host := binary(), up_at := integer() | never}.

%% Records a snapshot of the local peer's list of peers. Fails if the local peer does not list
%% itself, which happens early in its start.
-spec snapshot([epmesh_codec:peer()]) -> {ok, snapshot()} | {error, no_peer}.
snapshot(Peers) ->
    case lists:partition(fun(#{self := IsSelf}) -> IsSelf end, Peers) of
        {[#{id := Id} = Self | _], Others} ->
            At = erlang:unique_integer([monotonic]),
            Before = others(Id),
            Now = [
                {Other, #{host => host(Peer), up_at => up_at(Peer, At, Before)}}
             || #{id := Other, state := State} = Peer <- Others, State =/= left
            ],
            true = ets:insert(?MODULE, {Id, maps:from_list(Now)}),
            {ok, #{at => At, self => Self, others => Others}};
        {[], _} ->
            {error, no_peer}
    end.

up_at(#{state := up}, At, _Before) -> At;
up_at(#{id := Id}, _At, Before) -> maps:get(up_at, maps:get(Id, Before, #{}), never).

-spec others(binary()) -> #{binary() => other()}.
others(PeerId) ->
    case ets:lookup(?MODULE, PeerId) of
        [{_, Others}] -> Others;
        [] -> #{}
    end.

-spec mark(snapshot()) -> mark().
mark(#{self := #{id := Id}, at := At}) ->
    {Id, At}.

%% Deletes the rows of the local peers that none of these marks refers to.
-spec keep_only([mark()]) -> ok.
keep_only(Marks) ->
    Ids = lists:append(ets:match(?MODULE, {'$1', '_'})),
    Unused = [Id || Id <- Ids, not lists:keymember(Id, 1, Marks)],
    lists:foreach(fun(Id) -> ets:delete(?MODULE, Id) end, Unused).

%% Classifies a shared mapping that is missing from the peer's list of mappings. The snapshot must
%% have been taken before that list was fetched, and the lag must have come with that list.
-spec classify_missing(mark(), snapshot(), epmesh_codec:lag()) -> removed | lost | unknown.
classify_missing({Id, _}, #{self := #{id := Id}}, _Lag) ->
    removed;
classify_missing(_Mark, _Snapshot, #{caught_up := false}) ->
    unknown;
classify_missing({Id, Since}, #{others := Others}, #{unreached := Unreached}) ->
    Known = others(Id),
    Witnesses = maps:filter(fun(_, #{up_at := At}) -> At =/= never andalso At >= Since end, Known),
    Up = [Peer || #{state := up} = Peer <- Others],
    NewPeers = [Peer || #{id := It} = Peer <- Up, It =/= Id, not is_map_key(It, Known)],
    %% An unknown peer may have joined the old mesh after the last snapshot, and then counts as a
    %% witness too. The sign of this is that the mesh lists this node's former local peer.
    HaveMet = lists:member(Id, ids(Others)) andalso not has_non_witness(Up, Witnesses, Known),
    Informed =
        [Peer || #{id := It} = Peer <- Up, It =:= Id orelse is_map_key(It, Witnesses)] ++
            [Peer || HaveMet, Peer <- NewPeers],
    Ended = ids([Peer || #{state := left} = Peer <- Others]),
    Replaced = lists:map(fun host/1, NewPeers),
    Awaited = [
        It
     || {It, #{host := Host}} <- maps:to_list(maps:without(Ended, Witnesses)),
        not lists:member(Host, Replaced)
    ],
    case lists:any(fun(Peer) -> is_reached(Peer, Unreached) end, Informed) of
        true -> removed;
        false when Informed =:= [], Awaited =:= [] -> lost;
        false -> unknown
    end.

%% Whether a known peer is up that is not a witness. Such a peer was down while the mapping was
%% shared, so it lists this node's former local peer without ever having had the mapping.
has_non_witness(Up, Witnesses, Known) ->
    maps:with(ids(Up), maps:without(maps:keys(Witnesses), Known)) =/= #{}.

is_reached(#{id := Id} = Peer, Unreached) ->
    not (lists:member(Id, Unreached) orelse lists:member(host(Peer), Unreached)).

ids(Peers) -> [Id || #{id := Id} <- Peers].

host(#{hosts := [Host | _]}) -> Host;
host(#{id := Id}) -> Id.
