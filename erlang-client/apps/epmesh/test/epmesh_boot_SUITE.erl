%% Tests how a node starts and recovers when its peer's port has an epmd, a broken server or
%% nothing.
-module(epmesh_boot_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

%% erl itself waits 10 s for an epmd that does not answer, and then gives up.
-define(IN_TIME_MS, 5000).

all() ->
    [
        nothing_listens_nodeStarts,
        nothing_listens_nodeRegistersWhenEpmdComes,
        epmd_listens_nodeIsRegistered,
        epmd_listens_lookupsMatchErlEpmd,
        epmd_hasTheName_nodeFails,
        epmd_hasTheName_nodeWithFixedPortStarts,
        nodeListenPort_behavesLikeErlEpmdPort,
        epmd_restarts_nodeRegistersAgain,
        {group, waiting},
        server_hangs_nodeStarts,
        server_hangs_netKernelDoesNotWait,
        server_talksGarbage_nodeStarts,
        server_closesAtOnce_nodeStarts,
        peerVariable_isMalformed_nodeStarts,
        peerVariable_isAName_nodeConnects,
        mix_prunesTheCodePath_nodeStillConnects,
        boot_isSilent,
        stop_ofDistribution_isCleanAndMayStartAgain
    ].

groups() ->
    [
        {timing, [], [
            server_isBroken_distributionStartsInTime,
            server_hangs_netKernelAnswersAtOnce,
            peerVariable_isAName_firstAttemptConnects
        ]},
        %% These cases run in parallel, because they spend most of their time waiting for a retry.
        {waiting, [parallel], [
            epmd_keepsRunning_getsOnlyOneSessionAttempt,
            peer_replacesEpmd_stockNodeFindsIt
        ]}
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_testcase(Case, Config) ->
    [{dir, epmesh_world:case_dir(Case, Config)} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

nothing_listens_nodeStarts(Config) ->
    Node = start(Config, epmesh_world:free_port()),
    %% The link is `connecting` for a moment at each attempt.
    epmesh_world:until(fun() ->
        #{link := Link} = epmesh_world:call(Node, {epmesh, info, []}),
        Link =:= {down, {unreachable, econnrefused}} orelse Link
    end),
    ?assertEqual(
        {error, no_peer}, epmesh_world:call(Node, {epmesh, add_node, ['b@localhost', 8002]})
    ),
    ?assertEqual([], epmesh_world:crashes(Node)).

nothing_listens_nodeRegistersWhenEpmdComes(Config) ->
    Port = epmesh_world:free_port(),
    Node = start(Config, Port),
    Epmd = epmesh_world:c_epmd(Port),
    epmesh_world:until(fun() -> registered(Node) =:= epmd end),
    ?assertMatch({ok, [{"a", _}]}, names(Node)),
    epmesh_world:stop_epmd(Epmd).

epmd_listens_nodeIsRegistered(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port),
    Node = start(Config, Port),
    ?assertEqual(epmd, registered(Node)),
    {ok, [{"a", Listens}]} = names(Node),
    ?assertEqual(
        {port, Listens, 6}, epmesh_world:call(Node, {epmesh_epmd, port_please, ["a", "localhost"]})
    ),
    ?assertEqual(
        {error, already_registered},
        epmesh_world:call(Node, {epmesh_epmd, register_node, ["a", Listens]})
    ),
    epmesh_world:stop_epmd(Epmd).

epmd_listens_lookupsMatchErlEpmd(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port),
    A = start(Config, Port),
    _ = epmesh_world:node(?config(dir, Config), b, #{
        port => Port, flags => ["-start_epmd", "false", "-setcookie", "epmesh"]
    }),
    Both = fun(Function, Args) ->
        {
            epmesh_world:call(A, {erl_epmd, Function, Args}),
            epmesh_world:call(A, {epmesh_epmd, Function, Args})
        }
    end,
    [
        ?assertMatch({Same, Same}, Both(Function, Args))
     || {Function, Args} <- [
            {port_please, ["b", "localhost"]},
            {port_please, [b, localhost]},
            {port_please, ["b", {127, 0, 0, 1}]},
            {port_please, ["nobody", "localhost"]},
            {port_please, ["b", "no.such.host.invalid"]},
            {port_please, ["b", "localhost", ?HANG]},
            {address_please, ["b", "localhost", inet]},
            {address_please, ["b", "no.such.host.invalid", inet]},
            {listen_port_please, [a, "localhost"]},
            {names, ["localhost"]},
            {names, []},
            {names, ["no.such.host.invalid"]}
        ]
    ],
    ?assertEqual(pong, epmesh_world:call(A, {net_adm, ping, ['b@localhost']})),
    ?assertEqual(pang, epmesh_world:call(A, {net_adm, ping, ['nobody@localhost']})),
    epmesh_world:stop_epmd(Epmd).

epmd_hasTheName_nodeFails(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port),
    _ = start(Config, Port),
    {Status, Output} = epmesh_world:erl(
        Port, epmesh_world:flags() ++ ["-sname", "a@localhost", "-s", "init", "stop"], []
    ),
    ?assertEqual(1, Status),
    ?assertNotEqual(nomatch, binary:match(Output, <<"seems to be in use">>)),
    epmesh_world:stop_epmd(Epmd).

epmd_hasTheName_nodeWithFixedPortStarts(Config) ->
    starts_with_duplicate_name(Config, ["-erl_epmd_port"]).

nodeListenPort_behavesLikeErlEpmdPort(Config) ->
    starts_with_duplicate_name(Config, ["-kernel", "erl_epmd_node_listen_port"]).

epmd_restarts_nodeRegistersAgain(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port),
    Node = start(Config, Port),
    epmesh_world:stop_epmd(Epmd),
    epmesh_world:until(fun() -> registered(Node) =/= epmd end),
    Successor = epmesh_world:c_epmd(Port),
    epmesh_world:until(fun() -> registered(Node) =:= epmd end),
    ?assertMatch({ok, [{"a", _}]}, names(Node)),
    ?assertEqual([], epmesh_world:crashes(Node)),
    epmesh_world:stop_epmd(Successor).

%% A session's first request is garbage to the C epmd, which logs it even as a daemon.
epmd_keepsRunning_getsOnlyOneSessionAttempt(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port, ["-d"]),
    _ = start(Config, Port),
    Output = epmesh_world:output_until(Epmd, "got PORT2_REQ"),
    ?assertMatch([_], [Line || Line <- Output, string:find(Line, "garbage") =/= nomatch]),
    epmesh_world:stop_epmd(Epmd).

%% This node registers through erl_epmd, so the client has no connection that would close when the
%% epmd stops. It must find the new peer by polling.
peer_replacesEpmd_stockNodeFindsIt(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port, ["-d"]),
    Node = epmesh_world:node(?config(dir, Config), s, #{
        port => Port,
        flags => ["-start_epmd", "false", "-setcookie", "epmesh", "-pa", epmesh_world:ebin()]
    }),
    {ok, _} = epmesh_world:call(Node, {application, ensure_all_started, [epmesh]}),
    Link = fun() -> maps:get(link, epmesh_world:call(Node, {epmesh, info, []})) end,
    epmesh_world:until(fun() -> Link() =:= {down, plain_epmd} end),
    %% Wait until a poll has found the node's name. Otherwise, on an OTP that never registers again,
    %% the client would take five minutes to try a session.
    _ = epmesh_world:output_until(Epmd, "sent PORT2_RESP (ok)"),
    epmesh_world:stop_epmd(Epmd),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    epmesh_world:until(fun() -> Link() =:= up end).

server_hangs_nodeStarts(Config) ->
    Node = start(Config, hanging_server(), #{all => ?SHORT}),
    ?assertEqual(pang, epmesh_world:call(Node, {net_adm, ping, ['b@localhost']})),
    ?assertEqual([], epmesh_world:crashes(Node)).

%% While the session waits for its welcome, lookups wait too, but net_kernel does not.
server_hangs_netKernelDoesNotWait(Config) ->
    Node = start(Config, hanging_server(), #{boot => ?SHORT}),
    _ = epmesh_world:call(Node, {erlang, spawn, [net_kernel, connect_node, [c@localhost]]}),
    State = fun() -> epmesh_world:call(Node, {net_kernel, node_info, [c@localhost, state]}) end,
    epmesh_world:until(fun() -> State() =:= {ok, pending} end),
    ?assert(is_integer(epmesh_world:call(Node, {net_kernel, get_net_ticktime, []}))),
    ?assertEqual({ok, pending}, State()).

server_hangs_netKernelAnswersAtOnce(Config) ->
    Node = start(Config, hanging_server()),
    ?assertEqual(pang, epmesh_world:call(Node, {net_adm, ping, ['b@localhost']})),
    epmesh_world:until(fun() ->
        #{link := Link} = epmesh_world:call(Node, {epmesh, info, []}),
        Link =:= connecting
    end),
    Kept = epmesh_world:call(Node, {epmesh_lookups, net_kernel_latency, ['c@localhost']}),
    ct:pal("net_kernel was kept for ~b microseconds at most", [Kept]),
    ?assert(Kept < 300000),
    ?assertEqual([], epmesh_world:crashes(Node)).

server_talksGarbage_nodeStarts(Config) ->
    Node = start(Config, http_server(), #{boot => ?SHORT}),
    epmesh_world:until(fun() -> registered(Node) =/= no end),
    ?assertMatch({no, _}, registered(Node)),
    ?assertEqual([], epmesh_world:crashes(Node)).

server_closesAtOnce_nodeStarts(Config) ->
    Node = start(Config, closing_server(), #{boot => ?SHORT}),
    epmesh_world:until(fun() -> registered(Node) =/= no end),
    ?assertEqual([], epmesh_world:crashes(Node)).

server_isBroken_distributionStartsInTime(Config) ->
    Ports = [hanging_server(), http_server(), closing_server()],
    [distribution_starts_in_time(Config, Port) || Port <- Ports].

%% Looks like a stopped process: the kernel accepts connections, but nothing answers.
hanging_server() ->
    epmesh_world:listener(fun(Socket) -> {error, _} = gen_tcp:recv(Socket, 1000000) end).

http_server() ->
    epmesh_world:listener(fun(Socket) ->
        {ok, _} = gen_tcp:recv(Socket, 0),
        gen_tcp:send(Socket, <<"HTTP/1.1 400 Bad Request\r\n\r\n">>)
    end).

closing_server() ->
    epmesh_world:listener(fun gen_tcp:close/1).

peerVariable_isMalformed_nodeStarts(Config) ->
    Node = epmesh_world:node(?config(dir, Config), a, #{
        port => epmesh_world:free_port(), env => [{"EPMESH_PEER", "host:port"}]
    }),
    ?assertEqual(
        {error, {bad_peer, "host:port"}},
        epmesh_world:call(Node, {epmesh, add_node, ['b@localhost', 8002]})
    ).

peerVariable_isAName_nodeConnects(Config) ->
    connects_by_name(Config, ?SHORT).

%% The resolver becomes available only after 2 s, which is longer than the connect timeout.
peerVariable_isAName_firstAttemptConnects(Config) ->
    connects_by_name(Config, 2000).

connects_by_name(Config, BusyMs) ->
    Node = epmesh_world:node(?config(dir, Config), undefined, #{
        port => closing_server(), env => [{"EPMESH_PEER", "localhost"}]
    }),
    ?assertMatch({connected, _}, epmesh_world:call(Node, {epmesh_booting, connect, [BusyMs]})).

mix_prunesTheCodePath_nodeStillConnects(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    #{node := B} = epmesh_world:node(?config(dir, Config), b, #{port => Port}),
    Env = [{"EPMESH_VIA", "127.0.0.1:" ++ integer_to_list(Port)}],
    A = epmesh_world:node(?config(dir, Config), a, #{port => Port, env => Env}),
    Kept = [
        filename:join(epmesh_world:call(A, {code, lib_dir, [App]}), "ebin")
     || App <- [kernel, stdlib]
    ],
    true = epmesh_world:call(A, {code, set_path, [Kept]}),
    %% Prune the loader's path too. It remembers -pa, which a real client in ERL_LIBS would not
    %% have.
    ok = epmesh_world:call(A, {erl_prim_loader, set_path, [Kept]}),
    ?assertEqual(pong, epmesh_world:call(A, {net_adm, ping, [B]})).

%% The filter also prints what is logged after the log's handler has stopped.
boot_isSilent(_Config) ->
    Filter = "logger:add_primary_filter(all, {fun(E, _) -> erlang:display(E), E end, []})",
    Args = ["-sname", "a@localhost", "-eval", Filter, "-s", "init", "stop"],
    Env = [epmesh_world:deadlines(#{boot => 2 * ?SHORT, welcome => ?SHORT})],
    [
        ?assertEqual({0, <<>>}, epmesh_world:erl(Port, epmesh_world:flags() ++ Args, Env))
     || Port <- [epmesh_world:free_port(), hanging_server()]
    ].

stop_ofDistribution_isCleanAndMayStartAgain(Config) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port),
    Node = epmesh_world:node(?config(dir, Config), undefined, #{port => Port}),
    Start = {net_kernel, start, [['late@localhost', shortnames]]},
    %% Start the application before distribution, which then shares the client's processes.
    {ok, _} = epmesh_world:call(Node, {application, ensure_all_started, [epmesh]}),
    [
        begin
            {ok, _} = epmesh_world:call(Node, Start),
            epmesh_world:until(fun() -> registered(Node) =:= epmd end),
            ok = epmesh_world:call(Node, {net_kernel, stop, []}),
            epmesh_world:until(fun() -> registered(Node) =:= no end)
        end
     || _ <- [once, again]
    ],
    ?assertEqual([], epmesh_world:crashes(Node)),
    epmesh_world:stop_epmd(Epmd).

start(Config, Port) ->
    start(Config, Port, #{}).

start(Config, Port, Deadlines) ->
    epmesh_world:node(?config(dir, Config), a, #{port => Port, deadlines => Deadlines}).

%% Times distribution alone: on a busy machine, the VM's own start takes seconds.
distribution_starts_in_time(Config, Port) ->
    Node = epmesh_world:node(?config(dir, Config), undefined, #{port => Port}),
    {Micros, {ok, _}} = epmesh_world:call(
        Node, {timer, tc, [net_kernel, start, [[a@localhost, shortnames]]]}
    ),
    ?assertMatch(Ms when Ms < ?IN_TIME_MS, Micros div 1000).

%% The node listens at the flag's port, expects others there, and logs only that its name is taken.
starts_with_duplicate_name(Config, PortFlag) ->
    Port = epmesh_world:free_port(),
    Epmd = epmesh_world:c_epmd(Port),
    _ = start(Config, Port),
    Own = epmesh_world:free_port(),
    Node = epmesh_world:node(?config(dir, Config), a, #{
        port => Port, args => PortFlag ++ [integer_to_list(Own)]
    }),
    {ok, _} = gen_tcp:connect({127, 0, 0, 1}, Own, []),
    ?assertMatch(
        {port, Own, _}, epmesh_world:call(Node, {epmesh_epmd, port_please, [b, {127, 0, 0, 1}]})
    ),
    epmesh_world:until(fun() -> epmesh_world:log(Node) =/= <<>> end),
    ?assertMatch(
        [<<"=WARNING", _/binary>>, <<"epmesh: the name a@localhost is taken", _/binary>>],
        string:lexemes(epmesh_world:log(Node), "\n")
    ),
    epmesh_world:stop_epmd(Epmd).

names(Node) ->
    epmesh_world:call(Node, {net_adm, names, ["localhost"]}).

registered(Node) ->
    #{registration := #{registered := How}} = epmesh_world:call(Node, {epmesh, info, []}),
    How.
