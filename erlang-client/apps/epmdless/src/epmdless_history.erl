%% Decides what it means that the mesh lacks a mapping which this node has shared.
%%
%% The mesh keeps no record of removals. So absence is a removal only if the peer that answers has
%% the history in which the mapping was shared. That is the peer that had the mapping, or one that
%% has caught up with a witness: a peer that was up in that mesh since then.
%%
%% A new peer that is alone cannot know whether others will connect to it. So a mapping counts as
%% lost only when no witness is left that could know of a removal.
%%
%% Only epmdless_sharing uses the table. Rows: {OwnPeerId, #{OtherPeerId => other()}}.
-module(epmdless_history).

-export([create/0, look/1, mark/1, keep_only/1, absence/3]).

-export_type([look/0, mark/0]).

%% The peers of the mesh at one moment.
-type look() :: #{at := integer(), self := epmesh_codec:peer(), others := [epmesh_codec:peer()]}.
%% The node's peer when it had the mapping, and the first look at which it did.
-type mark() :: {PeerId :: binary(), At :: integer()}.
%% up_at: the last look at which it was up.
-type other() :: #{host := binary(), up_at := integer() | never}.

%% The table belongs to the caller.
-spec create() -> ok.
create() ->
    _ = ets:whereis(?MODULE) =/= undefined orelse ets:new(?MODULE, [named_table, public]),
    ok.

%% Records the peer's list of peers. A peer that has only begun to start does not list itself.
-spec look([epmesh_codec:peer()]) -> {ok, look()} | {error, no_peer}.
look(Peers) ->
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

-spec mark(look()) -> mark().
mark(#{self := #{id := Id}, at := At}) ->
    {Id, At}.

%% Forgets the meshes of all other marks.
-spec keep_only([mark()]) -> ok.
keep_only(Marks) ->
    Ids = lists:append(ets:match(?MODULE, {'$1', '_'})),
    Unused = [Id || Id <- Ids, not lists:keymember(Id, 1, Marks)],
    lists:foreach(fun(Id) -> ets:delete(?MODULE, Id) end, Unused).

%% The look must precede the listing that lacks the mapping, and the lag is that of the listing.
-spec absence(mark(), look(), epmesh_codec:lag()) -> removed | lost | unknown.
absence({Id, _}, #{self := #{id := Id}}, _Lag) ->
    removed;
absence(_Mark, _Look, #{caught_up := false}) ->
    unknown;
absence({Id, Since}, #{others := Others}, #{unreached := Unreached}) ->
    Known = others(Id),
    Witnesses = maps:filter(fun(_, #{up_at := At}) -> At =/= never andalso At >= Since end, Known),
    Up = [Peer || #{state := up} = Peer <- Others],
    Strangers = [Peer || #{id := It} = Peer <- Up, It =/= Id, not is_map_key(It, Known)],
    %% A peer may have joined after the last look. The mesh then lists the node's former peer.
    HaveMet = lists:member(Id, ids(Others)) andalso not has_absentee(Up, Witnesses, Known),
    Knowing =
        [Peer || #{id := It} = Peer <- Up, It =:= Id orelse is_map_key(It, Witnesses)] ++
            [Peer || HaveMet, Peer <- Strangers],
    Ended = ids([Peer || #{state := left} = Peer <- Others]),
    Replaced = lists:map(fun host/1, Strangers),
    Awaited = [
        It
     || {It, #{host := Host}} <- maps:to_list(maps:without(Ended, Witnesses)),
        not lists:member(Host, Replaced)
    ],
    case lists:any(fun(Peer) -> is_reached(Peer, Unreached) end, Knowing) of
        true -> removed;
        false when Knowing =:= [], Awaited =:= [] -> lost;
        false -> unknown
    end.

%% A peer that was down all the time lists the former peer too, but never had the mapping.
has_absentee(Up, Witnesses, Known) ->
    maps:with(ids(Up), maps:without(maps:keys(Witnesses), Known)) =/= #{}.

is_reached(#{id := Id} = Peer, Unreached) ->
    not (lists:member(Id, Unreached) orelse lists:member(host(Peer), Unreached)).

ids(Peers) -> [Id || #{id := Id} <- Peers].

host(#{hosts := [Host | _]}) -> Host;
host(#{id := Id}) -> Id.
