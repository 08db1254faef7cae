%% bin/bench client: lookups by epmesh_epmd and by erl_epmd at the C epmd, in turn in one run. Then
%% how long the module blocks net_kernel while the peer is stopped. Prints Markdown.
%%
%% Needs a VM with -epmd_port of a C epmd, and EPMESH_PEER of a peer. It registers a node "n" with
%% both, at a port that accepts no connections.
-module(epmesh_bench).

-export([main/1]).

-define(CALLS, 2000).
-define(CONNECTS, 2000).

%% Arguments: the number of pairs of runs, the C epmd's port, and the peer's port and OS process id.
main([Pairs, EpmdPort, PeerPort, PeerPid]) ->
    {ok, _} = application:ensure_all_started(epmesh),
    _Held = [register_n(list_to_integer(Port)) || Port <- [EpmdPort, PeerPort]],
    {ok, Host} = inet:gethostname(),
    Node = iolist_to_binary(["n@", Host]),
    ok = filled(Node),
    [_PortOnly, Whole] = lookups(list_to_integer(Pairs), Host),
    case os:getenv("BENCH_SUMMARY", "") of
        "" -> blocking(PeerPid, Node, Host);
        File -> add_to_summary(File, Whole)
    end,
    halt(0).

register_n(Port) ->
    {ok, Socket} = gen_tcp:connect({127, 0, 0, 1}, Port, [binary, {active, false}]),
    Own = #{node => <<"n">>, port => 1, highest => 6, lowest => 5},
    ok = gen_tcp:send(Socket, epmesh_alive:request(Own)),
    {ok, Reply} = gen_tcp:recv(Socket, 6),
    {ok, _} = epmesh_alive:reply(Reply),
    Socket.

filled(Node) ->
    filled(Node, 500).

filled(Node, 0) ->
    io:format(standard_error, "bench: the peer does not know ~ts~n", [Node]),
    halt(2);
filled(Node, Tries) ->
    case epmesh_names:endpoint(Node) of
        undefined ->
            receive
            after 10 -> filled(Node, Tries - 1)
            end;
        _ ->
            ok
    end.

lookups(Pairs, Host) ->
    Loopback = {127, 0, 0, 1},
    Rows = [
        {"port_please/2", fun() -> {port, _, _} = erl_epmd:port_please("n", Loopback) end, fun() ->
            {port, _, _} = epmesh_epmd:port_please("n", Host)
        end},
        {"a whole look-up", fun() ->
            {ok, Address} = erl_epmd:address_please("n", Host, inet),
            {port, _, _} = erl_epmd:port_please("n", Address)
        end, fun() -> {ok, _, _, _} = epmesh_epmd:address_please("n", Host, inet) end}
    ],
    io:format(
        "~b pairs of runs of ~b calls, one process; microseconds a call: median of the runs' means "
        "(min..max)~n~n"
        "| look-up | erl_epmd to epmd | epmesh_epmd | ratio of the pairs |~n|---|---|---|---|~n",
        [Pairs, ?CALLS]
    ),
    lists:map(
        fun({What, Theirs, Ours}) ->
            _ = {mean(Theirs), mean(Ours)},
            Results = [{mean(Theirs), mean(Ours)} || _ <- lists:seq(1, Pairs)],
            {T, O} = lists:unzip(Results),
            Ratios = [B / A || {A, B} <- Results],
            io:format("| ~s | ~s | ~s | ~s |~n", [What, spread(T), spread(O), spread(Ratios)]),
            {O, T}
        end,
        Rows
    ).

%% Summary.java in benchmarks defines the line.
add_to_summary(File, {Ours, Theirs}) ->
    Line = io_lib:format(
        "µs for one lookup in a node with the Erlang client\t~s\t`erl_epmd` and epmd\t~s~n",
        [lists:join(" ", [float_to_list(V) || V <- Values]) || Values <- [Ours, Theirs]]
    ),
    ok = file:write_file(File, unicode:characters_to_binary(Line), [append]).

mean(Call) ->
    Start = erlang:monotonic_time(nanosecond),
    ok = repeat(Call, ?CALLS),
    (erlang:monotonic_time(nanosecond) - Start) / ?CALLS / 1000.

repeat(_Call, 0) ->
    ok;
repeat(Call, N) ->
    _ = Call(),
    repeat(Call, N - 1).

spread(Values) ->
    Sorted = lists:sort(Values),
    io_lib:format("~s (~s..~s)", [
        figure(median(Sorted)),
        figure(hd(Sorted)),
        figure(lists:last(Sorted))
    ]).

median(Sorted) ->
    N = length(Sorted),
    (lists:nth((N + 1) div 2, Sorted) + lists:nth(N div 2 + 1, Sorted)) / 2.

figure(Value) when Value < 0.1 -> io_lib:format("~.4f", [Value]);
figure(Value) when Value >= 100 -> io_lib:format("~b", [round(Value)]);
figure(Value) -> io_lib:format("~.2f", [Value]).

%% Measures epmesh_epmd:address_please/3 by tracing net_kernel, where OTP 24 and 25 call it.
blocking(PeerPid, Node, Host) ->
    {ok, _} = net_kernel:start([list_to_atom("bench@" ++ Host), shortnames]),
    [] = os:cmd("kill -STOP " ++ PeerPid),
    _ = erlang:trace(whereis(net_kernel), true, [call, monotonic_timestamp]),
    1 = erlang:trace_pattern({epmesh_epmd, address_please, 3}, [{'_', [], [{return_trace}]}], []),
    Known = binary_to_atom(Node),
    Times = lists:append([
        connect(Try)
     || N <- lists:seq(1, ?CONNECTS div 2),
        %% Lookups of unknown names wait for the peer, so each needs a new name.
        Try <- [Known, list_to_atom("nobody" ++ integer_to_list(N) ++ "@" ++ Host)]
    ]),
    [] = os:cmd("kill -CONT " ++ PeerPid),
    Sorted = lists:sort(Times),
    Count = length(Sorted),
    io:format(
        "~n~b connections tried while the peer was stopped, half of them to a known name: "
        "epmesh_epmd ~s~n",
        [
            ?CONNECTS,
            case Count of
                0 ->
                    "never blocked net_kernel (this OTP does not call it there)";
                _ ->
                    io_lib:format(
                        "blocked net_kernel (~b calls, microseconds): p50 ~s, p99 ~s, p99.9 ~s, "
                        "max ~s",
                        [Count] ++ [figure(quantile(Sorted, Q)) || Q <- [0.5, 0.99, 0.999, 1.0]]
                    )
            end
        ]
    ).

%% Tries a connection that must fail, as n's port accepts none.
connect(Node) ->
    {Pid, Mon} = spawn_monitor(fun() -> net_kernel:connect_node(Node) end),
    Times = times(undefined),
    receive
        {'DOWN', Mon, process, Pid, _} -> Times
    after 20 -> Times
    end.

times(Called) ->
    receive
        {trace_ts, _, call, _, At} -> times(At);
        {trace_ts, _, return_from, _, _, At} -> [(At - Called) / 1000]
    after 2000 -> []
    end.

quantile(Sorted, Q) ->
    lists:nth(max(1, ceil(Q * length(Sorted))), Sorted).
