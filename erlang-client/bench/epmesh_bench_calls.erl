%% A node of bin/bench restart and idle. It calls each of the other nodes at intervals. For each
%% line on its input it waits for one more answer from all, and prints "MILLISECONDS ENDED": the
%% longest call since the last line, and how many connections have ended so far.
-module(epmesh_bench_calls).

-export([main/1]).

-spec main([string()]) -> no_return().
main([PauseMs | Names]) ->
    Others = [Node || Name <- Names, Node <- [list_to_atom(Name)], Node > node()],
    serve([spawn_link(fun() -> connect(Node, list_to_integer(PauseMs)) end) || Node <- Others]).

serve(Callers) ->
    _ = io:get_line("") =:= eof andalso halt(),
    _ = [Caller ! {report, self()} || Caller <- Callers],
    Reports = [
        receive
            {Caller, Report} -> Report
        end
     || Caller <- Callers
    ],
    Longest = lists:max([0 | [Micros div 1000 || Micros <- Reports, Micros =/= ended]]),
    io:format("~b ~b~n", [Longest, length([ended || ended <- Reports])]),
    serve(Callers).

connect(Node, PauseMs) ->
    case net_kernel:connect_node(Node) of
        true ->
            true = monitor_node(Node, true),
            call(Node, PauseMs, 0);
        false ->
            timer:sleep(500),
            connect(Node, PauseMs)
    end.

call(Node, PauseMs, Longest) ->
    receive
        {report, To} ->
            To ! {self(), timed_call(Node, Longest)},
            call(Node, PauseMs, 0);
        {nodedown, Node} ->
            ended()
    after PauseMs -> call(Node, PauseMs, timed_call(Node, Longest))
    end.

timed_call(Node, Longest) ->
    max(Longest, element(1, timer:tc(rpc, call, [Node, erlang, node, []]))).

ended() ->
    receive
        {report, To} -> To ! {self(), ended}
    end,
    ended().
