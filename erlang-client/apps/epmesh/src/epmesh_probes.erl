%% Chooses which of a node's quiet streams send a ping, in place of a heartbeat on each. The
%% functions are pure, and epmesh_streams runs them.
%%
%% Streams form a *group* if they lead to the same peer and were dialled in the same direction, so
%% that a vanished peer, a cut network or a NAT that loses its state breaks all of them. Each second
%% it is the turn of one stream in each group. If its answer is late, the whole group pings.
-module(epmesh_probes).

-export([new/0, add/3, remove/2, is_empty/1, next_round/1, suspect/3]).

-export_type([probes/0, kind/0]).

%% Each stream has its turn at least once in this many rounds, which finds a break of just its own
%% cable. It is also the default interval of distribution's ticks, in seconds.
-define(MAX_ROUNDS, 15).

%% On a slow link or an overloaded host every answer is late, and more pings would add to the load.
%% So after a late answer, a group ignores others for this many rounds, or until a cable fails.
-define(TOLERANT_ROUNDS, 5).

-type kind() :: turn | suspicion.
-type cause() :: late | silent | broken.
%% Identifies a stream. In production this is the pid of its epmesh_carrier.
-type id() :: term().
-type group() :: {caller | target, PeerOrNode :: binary()}.

-record(probes, {
    %% The streams that are not known to be interrupted.
    streams = #{} :: #{id() => {group(), LastTurn :: integer()}},
    round = 0 :: non_neg_integer(),
    %% When and why all streams of a group have last pinged, if that was recently.
    suspected = #{} :: #{group() => {Round :: non_neg_integer(), cause()}}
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
next_round(#probes{streams = Streams, round = Before, suspected = Suspected}) ->
    Round = Before + 1,
    Collect = fun(Id, {Group, LastTurn}, Groups) ->
        Groups#{Group => [{LastTurn, Id} | maps:get(Group, Groups, [])]}
    end,
    Due = lists:flatmap(fun due/1, maps:values(maps:fold(Collect, #{}, Streams))),
    Turn = fun(Id, All) -> maps:update_with(Id, fun({Group, _}) -> {Group, Round} end, All) end,
    Recent = maps:filter(fun(_, {At, _}) -> Round - At < ?TOLERANT_ROUNDS end, Suspected),
    {Due, #probes{streams = lists:foldl(Turn, Streams, Due), round = Round, suspected = Recent}}.

due(Members) ->
    [Id || {_, Id} <- lists:sublist(lists:sort(Members), ceil(length(Members) / ?MAX_ROUNDS))].

%% Returns the streams that may be broken like the one with these ends, at most once in a round.
-spec suspect(cause(), epmesh_liveness:ends(), probes()) -> {[id()], probes()}.
suspect(Cause, Ends, #probes{streams = Streams, round = Round, suspected = Suspected} = P) ->
    Group = group(Ends),
    case Suspected of
        #{Group := {At, Last}} when At =:= Round; Last =:= late, Cause =:= late ->
            {[], P};
        _ ->
            Members = [Id || {Id, {Its, _}} <- maps:to_list(Streams), Its =:= Group],
            {Members, P#probes{suspected = Suspected#{Group => {Round, Cause}}}}
    end.

%% A stream whose remote node is not registered forms a group by itself.
group(#{role := Role, peer := Peer}) -> {Role, Peer};
group(#{role := Role, other := Node}) -> {Role, Node}.
