%% Turns a peer's answer into the caller's result. Shared by epmesh_requests and epmesh_exchange.
-module(epmesh_answer).

-export([entries/2, warn/1, result/2]).

-import(epmesh_times, [ms/1]).

%% Logs a peer's warning that its data may be stale. Repeats of the same text are rate-limited,
%% since a program may list or write in a loop.
-spec warn(binary()) -> ok.
warn(Text) ->
    Now = erlang:monotonic_time(millisecond),
    Pause = ms(repeat_warning),
    case epmesh_shared_state:last_warning() of
        {Text, At} when Now - At < Pause ->
            ok;
        _ ->
            ok = epmesh_shared_state:set_last_warning({binary:copy(Text), Now}),
            logger:warning("epmesh: ~ts", [Text])
    end.

%% Builds the caller's result from the last frame of an answer and its earlier parts (newest first).
-spec result(epmesh_codec:answer() | {error, epmesh_session:failure()}, [list()]) ->
    {ok, term()} | {error, epmesh_session:failure()}.
result({error, _} = Error, _) -> Error;
result({part, false, Part}, Parts) -> {ok, lists:append(lists:reverse([Part | Parts]))};
result({found, Node}, _) -> {ok, Node};
result(Answer, _) -> {ok, Answer}.

%% The matching entries in the result of a request for names.
-spec entries(epmesh_pattern:patterns(), {ok, [epmesh_codec:node_record()]} | {error, Failure}) ->
    [epmesh_codec:node_info()] | {error, Failure}.
entries(Patterns, {ok, Records}) ->
    %% COMPAT(0.10.0): its peers ignore a request's patterns if there are several.
    [
        epmesh_entry_codec:node_info(Record)
     || {Node, _, Record} <- Records, epmesh_pattern:matches(Node, Patterns)
    ];
entries(_Patterns, {error, _} = Error) ->
    Error.
