%% The processes that get an event for each change of the names that match their patterns. They are
%% stored in epmesh_shared_state, so that they survive a crash of the session. Only the session's
%% process changes them, and it monitors them.
-module(epmesh_subscribers).

-export([monitor_all/0, add/2, remove/1, remove_process/1, exist/0, patterns/0, tell/1]).

-import(epmesh_shared_state, [subscribers/0]).

-spec monitor_all() -> ok.
monitor_all() ->
    lists:foreach(fun({_, Pid, _}) -> erlang:monitor(process, Pid) end, subscribers()).

-spec add(pid(), epmesh_pattern:patterns()) -> reference().
add(Pid, Patterns) ->
    Ref = make_ref(),
    _ = erlang:monitor(process, Pid),
    ok = epmesh_shared_state:add_subscriber(Ref, Pid, Patterns),
    Ref.

-spec remove(reference()) -> ok.
remove(Ref) ->
    epmesh_shared_state:remove_subscriber(Ref).

-spec remove_process(pid()) -> ok.
remove_process(Pid) ->
    lists:foreach(fun remove/1, [Ref || {Ref, Its, _} <- subscribers(), Its =:= Pid]).

-spec exist() -> boolean().
exist() ->
    lists:any(fun({_, Pid, _}) -> is_process_alive(Pid) end, subscribers()).

-spec patterns() -> epmesh_pattern:patterns().
patterns() ->
    [Pattern || {_, _, Patterns} <- subscribers(), Pattern <- Patterns].

-spec tell([{up | down | changed, epmesh_codec:node_record()}]) -> ok.
tell(Changes) ->
    _ = [
        Pid ! {epmesh, Ref, {Change, epmesh_entry_codec:node_info(Record)}}
     || Changes =/= [],
        {Ref, Pid, Patterns} <- subscribers(),
        {Change, {Node, _, Record}} <- Changes,
        epmesh_pattern:matches(Node, Patterns)
    ],
    ok.
