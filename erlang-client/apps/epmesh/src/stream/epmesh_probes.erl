%% Chooses which of a node's quiet streams send a ping, in place of a heartbeat on each. The
%% functions are pure, and epmesh_streams runs them.
%%
%% Streams form a *group* if they lead to the same peer and were dialled in the same direction, so
%% that a vanished peer, a cut network or a NAT that loses its state breaks all of them. Each second
%% it is the turn of one stream in each group. If its answer is late, the whole group pings.
-module(epmesh_probes).

-export([new/0, add/3, remove/2, is_empty/1, next_round/1, suspect/2, longest_wait_ms/0]).

-export_type([probes/0, kind/0]).

%% Each stream has its turn at least once in this many rounds, which finds a break of just its own
%% cable. It is also the default interval of distribution's ticks, in seconds.
-define(MAX_ROUNDS, 15).

-type kind() :: turn | suspicion.
%% Identifies a stream. In production this is the pid of its epmesh_carrier.
-type id() :: term().
-type group() :: {caller | target, PeerOrNode :: binary()}.

-record(probes, {
    %% The streams that are not known to be interrupted.
    streams = #{} :: #{id() => {group(), LastTurn :: integer()}},
    round = 0 :: non_neg_integer(),
    %% The groups in which all streams have pinged during this round.
    suspected = [] :: [group()]
}).

-opaque probes() :: #probes{}.

-spec new() -> probes().
new() -> #probes{}.

-spec add(id(), epmesh_liveness:ends(), probes()) -> probes().
add(Id, Ends, #probes{streams = Streams, round = Round} = P) ->
    P#probes{streams = Streams#{Id => {group(Ends), Round}}}.

-spec remove(id(), probes()) -> probes().
remove(Id, #probes{streams = Streams} = P) -> P#probes{streams = maps:remove(Id, Streams)}.

-spec is_empty(probes()) -> boolean().
is_empty(#probes{streams = Streams}) -> Streams =:= #{}.

%% Returns the streams whose turn it is: those of each group that have waited longest.
-spec next_round(probes()) -> {[id()], probes()}.
next_round(#probes{streams = Streams, round = Before}) ->
    Round = Before + 1,
    Collect = fun(Id, {Group, LastTurn}, Groups) ->
        Groups#{Group => [{LastTurn, Id} | maps:get(Group, Groups, [])]}
    end,
    Due = lists:flatmap(fun due/1, maps:values(maps:fold(Collect, #{}, Streams))),
    Turn = fun(Id, All) -> maps:update_with(Id, fun({Group, _}) -> {Group, Round} end, All) end,
    {Due, #probes{streams = lists:foldl(Turn, Streams, Due), round = Round}}.

due(Members) ->
    [Id || {_, Id} <- lists:sublist(lists:sort(Members), ceil(length(Members) / ?MAX_ROUNDS))].

%% Returns the streams that may be broken like the one with these ends, at most once in a round.
-spec suspect(epmesh_liveness:ends(), probes()) -> {[id()], probes()}.
suspect(Ends, #probes{streams = Streams, suspected = Suspected} = P) ->
    Group = group(Ends),
    case lists:member(Group, Suspected) of
        true ->
            {[], P};
        false ->
            Members = [Id || {Id, {Its, _}} <- maps:to_list(Streams), Its =:= Group],
            {Members, P#probes{suspected = [Group | Suspected]}}
    end.

%% The longest time between two turns of a stream.
-spec longest_wait_ms() -> pos_integer().
longest_wait_ms() -> ?MAX_ROUNDS * epmesh_times:ms(heartbeat).

%% A stream whose remote node is not registered forms a group by itself.
group(#{role := Role, peer := Peer}) -> {Role, Peer};
group(#{role := Role, other := Node}) -> {Role, Node}.
