-module(epmesh_test_ports_tests).

-include_lib("eunit/include/eunit.hrl").

port_is_free_and_not_assigned_by_the_system_test() ->
    Port = epmesh_test_ports:reserve(),
    ?assert(Port < 32768),
    {ok, Socket} = gen_tcp:listen(Port, []),
    ok = gen_tcp:close(Socket).

reservation_outlives_its_caller_test() ->
    Test = self(),
    {Caller, Monitor} = spawn_monitor(fun() -> Test ! {self(), epmesh_test_ports:reserve()} end),
    receive
        {'DOWN', Monitor, process, Caller, Reason} -> ?assertEqual(normal, Reason)
    end,
    receive
        {Caller, Port} ->
            ?assertEqual(1, Port rem 2),
            ?assertEqual({error, eaddrinuse}, gen_udp:open(Port - 1, [{ip, {127, 0, 0, 1}}]))
    end.
