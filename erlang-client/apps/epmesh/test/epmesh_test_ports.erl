%% Ports that no other test and no unrelated socket gets while this VM runs.
%%
%% They are below the range from which the system assigns ports. A VM reserves an odd port by
%% holding the UDP port before it. The Java tests follow the same rule in TestPorts, since they run
%% at the same time.
-module(epmesh_test_ports).

-export([reserve/0]).

-define(FIRST, 16001).
-define(COUNT, 4000).

-spec reserve() -> inet:port_number().
reserve() ->
    %% A random start makes it unlikely that a program of an earlier test still uses the port.
    %% The caller's generator may be seeded, so it is not used.
    {Start, _} = rand:uniform_s(?COUNT, rand:seed_s(exsss)),
    reserve(Start, ?COUNT).

reserve(_, 0) ->
    error(all_test_ports_are_in_use);
reserve(Index, Left) ->
    Port = ?FIRST + 2 * (Index rem ?COUNT),
    case try_reserve(Port) andalso is_free(Port) of
        true -> Port;
        false -> reserve(Index + 1, Left - 1)
    end.

try_reserve(Port) ->
    case gen_udp:open(Port - 1, [{ip, {127, 0, 0, 1}}, {active, false}]) of
        {ok, Socket} ->
            %% The reservation must outlive the caller, which may be init_per_suite.
            Owner = spawn(timer, sleep, [infinity]),
            ok = gen_udp:controlling_process(Socket, Owner),
            true;
        {error, eaddrinuse} ->
            false
    end.

is_free(Port) ->
    case gen_tcp:listen(Port, []) of
        {ok, Socket} -> ok =:= gen_tcp:close(Socket);
        {error, eaddrinuse} -> false
    end.
