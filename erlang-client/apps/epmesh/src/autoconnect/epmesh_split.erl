%% Decides whether a node has the connections that its patterns ask for. A connection counts as
%% missing only after a while, so that nodes which start and stop cause no report.
-module(epmesh_split).

-export([new/0, next/3, view/1, connected/2, lacks/2]).

-export_type([split/0, view/0, missing/0]).

-import(epmesh_times, [ms/1, now_ms/0]).

-type view() :: none | whole | alone | {split, [{Node :: binary(), Cause :: atom()}, ...]}.
%% A node that should be connected and is not, with the cause or `unknown`.
-type missing() :: {Node :: binary(), Cause :: atom()}.
-opaque split() :: {view(), #{Node :: binary() => MissingSince :: integer()}}.

-spec new() -> split().
new() -> {none, #{}}.

-spec view(split()) -> view().
view({View, _Since}) -> View.

-spec lacks(Node :: binary(), split()) -> boolean().
lacks(Node, {{split, Overdue}, _Since}) -> lists:keymember(Node, 1, Overdue);
lacks(_Node, _Split) -> false.

%% An attempt has succeeded, although the connection may be gone again before the next check.
-spec connected(Node :: binary(), split()) -> split().
connected(Node, {View, Since}) -> {View, maps:remove(Node, Since)}.

-spec next([missing()], AnyMatches :: boolean(), split()) -> split().
next(Missing, AnyMatches, {Before, Known}) ->
    Now = now_ms(),
    Since = maps:from_list([{Node, maps:get(Node, Known, Now)} || {Node, _} <- Missing]),
    Overdue = [Each || {Node, _} = Each <- Missing, Now - map_get(Node, Since) >= ms(split)],
    {view(lists:sort(Overdue), Missing, AnyMatches, Before), Since}.

view([_ | _] = Overdue, _Missing, _AnyMatches, _Before) -> {split, Overdue};
view([], _Missing, false, _Before) -> alone;
view([], [], true, _Before) -> whole;
view([], _Recent, true, {split, _}) -> whole;
%% A node that has not got its connections yet is not whole.
view([], _Recent, true, Before) -> Before.
