%% What a caller gets from the peer's answer, in the session or in a separate exchange.
-module(epmesh_answer).

-export([warn/1, result/2]).

-import(epmesh_times, [ms/1]).

%% Logs that the peer may be behind. A process logs the same text only once in a while, since a
%% program may list or write in a loop.
-spec warn(binary()) -> ok.
warn(Text) ->
    Now = erlang:monotonic_time(millisecond),
    Pause = ms(repeat_warning),
    case get(epmesh_warning) of
        {Text, At} when Now - At < Pause ->
            ok;
        _ ->
            put(epmesh_warning, {binary:copy(Text), Now}),
            logger:warning("epmesh: ~ts", [Text])
    end.

%% The caller's result, from the last answer and the parts before it, latest first.
-spec result(epmesh_codec:answer() | {error, epmesh_session:failure()}, [list()]) ->
    {ok, term()} | {error, epmesh_session:failure()}.
result({error, _} = Error, _) -> Error;
result({part, false, Part}, Parts) -> {ok, lists:append(lists:reverse([Part | Parts]))};
result({found, Node}, _) -> {ok, Node};
result(Answer, _) -> {ok, Answer}.
