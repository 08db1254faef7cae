%% The sending node of bin/bench nodes. For each line "WORK MILLISECONDS" on its input, it works for
%% that long and prints "COUNT FIGURE": how many units it has done, and how fast.
-module(epmesh_bench_nodes).

-export([main/1, sink/0]).

-define(CONNECT_TRIES, 600).

-spec main([node()]) -> no_return().
main([Node]) ->
    connect(Node, ?CONNECT_TRIES),
    serve(spawn_link(Node, ?MODULE, sink, [])).

-spec sink() -> no_return().
sink() ->
    receive
        {sync, From} -> From ! synced;
        _ -> ok
    end,
    sink().

connect(Node, 0) ->
    exit({not_reached, Node});
connect(Node, Tries) ->
    case net_kernel:connect_node(Node) of
        true ->
            ok;
        false ->
            timer:sleep(200),
            connect(Node, Tries - 1)
    end.

serve(Sink) ->
    case io:fread("", "~a ~d") of
        {ok, [Work, Millis]} ->
            {Count, Figure} = work(Work, Sink, now_us() + 1000 * Millis),
            io:format("~b ~f~n", [Count, float(Figure)]),
            serve(Sink);
        eof ->
            halt()
    end.

%% One unit of work is 1 MiB for `large`, 1000 messages for `small`, and a round trip for `trips`.
work(large, Sink, Until) ->
    rate(Sink, lists:duplicate(16, binary:copy(<<1>>, 65536)), Until);
work(small, Sink, Until) ->
    rate(Sink, lists:duplicate(1000, {small, 1}), Until);
work(trips, Sink, Until) ->
    Times = repeat(fun() -> element(1, timer:tc(fun() -> sync(Sink) end)) end, Until),
    {length(Times), lists:nth(length(Times) div 2 + 1, lists:sort(Times))}.

%% The time includes the arrival of the last message.
rate(Sink, Unit, Until) ->
    Start = now_us(),
    Send = fun() -> lists:foreach(fun(Message) -> Sink ! Message end, Unit) end,
    Count = length(repeat(Send, Until)),
    sync(Sink),
    {Count, Count * 1.0e6 / (now_us() - Start)}.

repeat(Fun, Until) ->
    Result = Fun(),
    case now_us() < Until of
        true -> [Result | repeat(Fun, Until)];
        false -> [Result]
    end.

sync(Sink) ->
    Sink ! {sync, self()},
    receive
        synced -> ok
    end.

now_us() ->
    erlang:monotonic_time(microsecond).
