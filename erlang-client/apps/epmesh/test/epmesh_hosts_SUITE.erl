%% Three hosts whose names no resolver knows. Each is a network namespace; so is the bridge between
%% them. The first host has a container, another namespace, which has no peer. EPMD ports are only
%% on loopback, and the first host's on the container's network too.
-module(epmesh_hosts_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-define(EPMD_PORT, 4369).
-define(GOSSIP_PORT, 4370).

all() ->
    [
        nodes_unresolvableHosts_connectByFullName,
        addNode_onOneHost_isEnoughForAll,
        node_listeningOnOneAddress_isReachedFromItsHost,
        container_registersWithThePeerOfItsHost,
        container_thatMayNotRegister_isToldWhy,
        container_listeningOnLoopback_isToldWhy,
        operatorToken_isNotInTheHello,
        autoConnect_tlsNodesNamedByAddress_connect,
        mixRelease_systemsElixir_formsACluster,
        mixRelease_newestElixir_formsACluster
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    case {os:cmd("id -u"), os:find_executable("ip")} of
        {"0\n", Ip} when is_list(Ip) -> start(Config);
        _ -> {skip, "needs root and ip (Debian: apt-get install iproute2) for network namespaces"}
    end.

start(Config) ->
    Prefix = "epmesherl" ++ os:getpid() ++ "-",
    Dir = ?config(priv_dir, Config),
    Self = self(),
    {Keeper, Monitor} = spawn_monitor(fun() -> keep(Self, Prefix, Dir) end),
    receive
        {Keeper, up} -> [{keeper, Keeper}, {prefix, Prefix} | Config];
        {'DOWN', Monitor, process, _, Reason} -> ct:fail(Reason)
    end.

%% Sets up the network and runs the peers, which stop when this process exits.
keep(Suite, Prefix, Dir) ->
    ok = run("ip netns add ~sbridge", [Prefix]),
    ok = inside(Prefix, "bridge", "ip link add br0 type bridge", []),
    ok = inside(Prefix, "bridge", "ip link set br0 up", []),
    lists:foreach(fun(N) -> add_host(Prefix, N) end, [1, 2, 3]),
    ok = add_container(Prefix),
    Peers = maps:from_list([{N, peer(Prefix, Dir, N)} || N <- [1, 2, 3]]),
    Suite ! {self(), up},
    serve(Peers, Prefix, Dir).

serve(Peers, Prefix, Dir) ->
    receive
        {restart, N, From} ->
            epmesh_world:kill(maps:get(N, Peers)),
            From ! {self(), killed},
            Again = peer(Prefix, Dir, N),
            serve(Peers#{N := Again}, Prefix, Dir);
        stop ->
            ok
    end.

add_host(Prefix, N) ->
    ok = run("ip netns add ~s~b", [Prefix, N]),
    Cable = "ip link add v~b type veth peer name eth0 netns ~s~b",
    ok = inside(Prefix, "bridge", Cable, [N, Prefix, N]),
    ok = inside(Prefix, "bridge", "ip link set v~b master br0 up", [N]),
    Host = integer_to_list(N),
    ok = inside(Prefix, Host, "ip link set lo up", []),
    ok = inside(Prefix, Host, "ip addr add ~s/24 dev eth0", [address(N)]),
    ok = inside(Prefix, Host, "ip link set eth0 up", []).

%% As container engines do: the host routes to the container's own network.
add_container(Prefix) ->
    ok = run("ip netns add ~s4", [Prefix]),
    ok = inside(Prefix, "1", "ip link add br1 type veth peer name eth0 netns ~s4", [Prefix]),
    ok = inside(Prefix, "1", "ip addr add ~s/24 dev br1", [gateway()]),
    ok = inside(Prefix, "1", "ip link set br1 up", []),
    ok = inside(Prefix, "1", "sysctl -qw net.ipv4.ip_forward=1", []),
    ok = inside(Prefix, "4", "ip link set lo up", []),
    ok = inside(Prefix, "4", "ip addr add ~s/24 dev eth0", [address(4)]),
    ok = inside(Prefix, "4", "ip link set eth0 up", []),
    ok = inside(Prefix, "4", "ip route add default via ~s", [gateway()]),
    Route = "ip route add 10.213.80.0/24 via ~s",
    _ = [ok = inside(Prefix, Host, Route, [address(1)]) || Host <- ["2", "3"]],
    ok.

peer(Prefix, Dir, N) ->
    Gossip = [io_lib:format("~s:~b", [address(Other), ?GOSSIP_PORT]) || Other <- [1, 2, 3]],
    epmesh_world:peer(filename:join(Dir, integer_to_list(N)), ?EPMD_PORT, [
        "--gossip-port", integer_to_list(?GOSSIP_PORT),
        "--gossip-address", address(N),
        "--epmd-address", epmd_address(N),
        "--register-allow", register_allow(N),
        "--mesh-read-allow", "peers,10.213.80.0/24",
        "--insecure-gossip", "true",
        "--join", lists:flatten(lists:join(",", Gossip)),
        "--host-name", host(N) ++ "," ++ address(N)
    ], ["ip", "netns", "exec", Prefix ++ integer_to_list(N)]).

%% The container reaches its host's epmd. The other hosts' are on loopback only.
epmd_address(1) -> gateway();
epmd_address(_) -> "127.0.0.1".

register_allow(1) -> "10.213.80.2/32";
register_allow(_) -> "local".

end_per_suite(Config) ->
    Mon = monitor(process, ?config(keeper, Config)),
    ?config(keeper, Config) ! stop,
    receive
        {'DOWN', Mon, _, _, _} -> ok
    end,
    Prefix = ?config(prefix, Config),
    _ = [run("ip netns del ~s~s", [Prefix, Host]) || Host <- ["1", "2", "3", "4", "bridge"]],
    ok.

init_per_testcase(Case, Config) ->
    [{dir, epmesh_world:case_dir(Case, Config)} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

nodes_unresolvableHosts_connectByFullName(Config) ->
    ?assertMatch({error, nxdomain}, inet:getaddr(host(1), inet)),
    A = node(Config, 1, a),
    B = node(Config, 2, b),
    C = node(Config, 3, c),
    [until_known(Node, 3) || Node <- [A, B, C]],
    ?assertEqual(pong, ping(A, 2, "b")),
    ?assertEqual(pong, ping(C, 1, "a")),
    epmesh_world:until(fun() -> length(epmesh_world:call(C, {erlang, nodes, []})) =:= 2 end),
    ?assertMatch({ok, [{"b", _}]}, epmesh_world:call(A, {net_adm, names, [host(2)]})),
    %% Nodes that end disappear from all tables.
    epmesh_world:stop(B),
    until_known(A, 2),
    until_known(C, 2),
    ?assertEqual([], epmesh_world:crashes(A) ++ epmesh_world:crashes(C)).

addNode_onOneHost_isEnoughForAll(Config) ->
    %% b uses an epmd that does not exist, so no other node knows its port.
    Stock = ["-start_epmd", "false", "-setcookie", "epmesh", "-erl_epmd_port", "8002"],
    B = node(Config, 2, b, Stock, 1),
    A = node(Config, 1, a),
    C = node(Config, 3, c),
    [until_known(Node, 2) || Node <- [A, C]],
    ?assertEqual(pang, ping(C, 2, "b")),
    Name = "b@" ++ host(2),
    ?assertEqual(ok, epmesh_world:call(A, {epmesh, add_node, [Name, 8002]})),
    epmesh_world:until(fun() -> ping(C, 2, "b") =:= pong end),
    ?assertEqual(pong, ping(A, 2, "b")),
    ?assertEqual(pong, ping(C, 1, "a")),
    Full = [list_to_atom(N ++ "@" ++ host(H)) || {N, H} <- [{"a", 1}, {"c", 3}]],
    epmesh_world:until(fun() -> lists:sort(epmesh_world:call(B, {erlang, nodes, []})) =:= Full end),
    ?assertEqual(ok, epmesh_world:call(C, {epmesh, remove_node, [Name]})),
    epmesh_world:until(fun() ->
        epmesh_world:call(A, {epmesh, lookup, [Name]}) =:= {error, not_found}
    end).

node_listeningOnOneAddress_isReachedFromItsHost(Config) ->
    Tool = node(Config, 2, tool, ["-hidden" | epmesh_world:flags()], ?EPMD_PORT),
    Reach = fun({Name, Interface}) ->
        Flags = ["-kernel", "inet_dist_use_interface", Interface | epmesh_world:flags()],
        _ = node(Config, 2, list_to_atom(Name), Flags, ?EPMD_PORT),
        epmesh_world:until(fun() -> ping(Tool, 2, Name) =:= pong end)
    end,
    lists:foreach(Reach, [{"a", "{127,0,0,1}"}, {"b", "{127,0,1,1}"}, {"c", "{10,213,79,2}"}]),
    %% Other hosts must get the host's network address for a node that listens on loopback.
    Far = node(Config, 3, far),
    Ask = {epmesh_epmd, address_please, ["a", host(2), inet]},
    epmesh_world:until(fun() -> element(2, epmesh_world:call(Far, Ask)) =:= {10, 213, 79, 2} end).

container_registersWithThePeerOfItsHost(Config) ->
    ByHost = [{"EPMESH_PEER", gateway()}],
    C = node(Config, 4, c, epmesh_world:flags(), ?EPMD_PORT, ByHost),
    B = node(Config, 2, b),
    ?assertMatch(
        #{link := up, asks := {{10, 213, 80, 1}, 4369}, registration := #{registered := mesh}},
        epmesh_world:call(C, {epmesh, info, []})
    ),
    [until_known(Node, 2) || Node <- [B, C]],
    Found = {ok, {10, 213, 80, 2}, listens(C), 6},
    ?assertEqual(
        Found, epmesh_world:call(B, {epmesh_epmd, address_please, ["c", host(4), inet]})
    ),
    ?assertEqual(pong, ping(B, 4, "c")),
    ?assertEqual(pong, ping(C, 2, "b")),
    ?assertMatch({ok, [{"c", _}]}, epmesh_world:call(B, {net_adm, names, [host(4)]})),
    %% A container may not add mappings. Only clients on the peer's own host may.
    ?assertMatch(
        {error, {not_allowed, <<"not allowed from another host", _/binary>>}},
        epmesh_world:call(C, {epmesh, add_node, ["d@" ++ host(4), 8002]})
    ),
    restart_peer(Config, 1),
    epmesh_world:until(fun() ->
        case epmesh_world:call(B, {epmesh, lookup, ["c@" ++ host(4)]}) of
            {ok, #{source := live, state := up}} -> registered(C) =:= mesh;
            Other -> Other
        end
    end),
    ?assertEqual(Found, epmesh_world:call(B, {epmesh_epmd, address_please, ["c", host(4), inet]})),
    ?assertEqual([], epmesh_world:crashes(B) ++ epmesh_world:crashes(C)),
    epmesh_world:stop(C),
    until_known(B, 1).

%% The node starts although it may not register, and registers once that is allowed.
container_thatMayNotRegister_isToldWhy(Config) ->
    %% A second address of the container, which is not in register-allow.
    Prefix = ?config(prefix, Config),
    ok = inside(Prefix, "4", "ip addr add 10.213.80.3/24 dev eth0", []),
    ok = inside(Prefix, "4", "ip route add 10.213.80.1/32 dev eth0 src 10.213.80.3", []),
    Peer = [{"EPMESH_PEER", gateway() ++ ":" ++ integer_to_list(?EPMD_PORT)}],
    C = node(Config, 4, c, epmesh_world:flags(), ?EPMD_PORT, Peer),
    ?assertMatch(
        {no, {not_allowed, <<"not allowed to register nodes", _/binary>>}}, registered(C)
    ),
    ?assertMatch(#{link := up}, epmesh_world:call(C, {epmesh, info, []})),
    Remedy = <<"to the peer's setting register-allow">>,
    epmesh_world:until(fun() -> length(binary:matches(epmesh_world:log(C), Remedy)) =:= 1 end),
    ok = inside(Prefix, "4", "ip route del 10.213.80.1/32", []),
    ok = epmesh_world:call(C, {epmesh_session, reconnect, []}),
    epmesh_world:until(fun() -> registered(C) =:= mesh end),
    ?assertEqual([], epmesh_world:crashes(C)).

container_listeningOnLoopback_isToldWhy(Config) ->
    Flags = ["-kernel", "inet_dist_use_interface", "{127,0,0,1}" | epmesh_world:flags()],
    C = node(Config, 4, c, Flags, ?EPMD_PORT, [{"EPMESH_PEER", gateway()}]),
    Remedy = <<"Remove inet_dist_use_interface">>,
    epmesh_world:until(fun() -> length(binary:matches(epmesh_world:log(C), Remedy)) =:= 1 end).

operatorToken_isNotInTheHello(Config) ->
    File = filename:join(?config(dir, Config), "operator"),
    ok = file:write_file(File, "0123456789abcdef\n"),
    Stock = ["-start_epmd", "false", "-pa", epmesh_world:tests()],
    Elsewhere = node(Config, 1, thief, Stock, ?EPMD_PORT, []),
    Token = [{"EPMESH_OPERATOR_FILE", File}],
    Add = {epmesh, add_node, ["d@" ++ host(4), 8002]},
    Hears = fun(Server, Host) ->
        {Pid, Port} = epmesh_world:call(Server, {epmesh_eavesdropper, start, []}),
        %% The node has another EPMD port, because the host's own peer would come first.
        Flags = Stock ++ ["-erl_epmd_port", "0", "-pa", epmesh_world:ebin()],
        A = node(Config, 2, a, Flags, ?EPMD_PORT + 100, [
            {"EPMESH_PEER", Host ++ ":" ++ integer_to_list(Port)} | Token
        ]),
        {error, _} = epmesh_world:call(A, Add),
        epmesh_world:stop(A),
        epmesh_world:call(Server, {epmesh_eavesdropper, heard, [Pid]})
    end,
    Name = epmesh_fields:string(list_to_binary("a@" ++ host(2))),
    Hello = fun(Features) -> <<77, 1:16, 1:16, Name/binary, 0:16, Features:32>> end,
    %% The hello ends with its features, of which 8 says that the client did not dial loopback.
    ?assertEqual(Hello(18 + 8), Hears(Elsewhere, address(1))),
    Here = node(Config, 2, here, Stock, ?EPMD_PORT, []),
    ?assertEqual(Hello(18), Hears(Here, "127.0.0.1")).

%% b does not use the client, so its peer assumes the name b@nowhere2, and a must guess the real
%% one.
autoConnect_tlsNodesNamedByAddress_connect(Config) ->
    Tls = ["-proto_dist", "inet_tls" | epmesh_world:tls(?config(dir, Config))],
    Start = fun(N, Name, Flags) ->
        epmesh_world:node(?config(dir, Config), Name, #{
            port => ?EPMD_PORT,
            longnames => true,
            host => address(N),
            flags => Flags ++ Tls,
            exec => {os:find_executable("ip"), on_host(Config, N, ["erl"])}
        })
    end,
    A = Start(1, a, ["-epmesh", "auto_connect", "true" | epmesh_world:flags()]),
    {ok, _} = epmesh_world:call(A, {application, ensure_all_started, [epmesh]}),
    #{node := B} = Start(2, b, ["-start_epmd", "false", "-setcookie", "epmesh"]),
    epmesh_world:until(fun() -> epmesh_world:call(A, {erlang, nodes, []}) =:= [B] end).

mixRelease_systemsElixir_formsACluster(Config) ->
    epmesh_project:with_mix(fun(Bin) -> mix_cluster(Bin, Config) end).

mixRelease_newestElixir_formsACluster(Config) ->
    epmesh_project:with_newest(fun(Bin) -> mix_cluster(Bin, Config) end).

mix_cluster(Bin, Config) ->
    Dir = ?config(dir, Config),
    Script = epmesh_project:mix_release(Bin, "epmesh", Dir),
    On = fun(N, Args) ->
        on_host(Config, N, ["env", "RELEASE_NODE=my_app@" ++ host(N), Script | Args])
    end,
    Run = fun(N, Args) -> epmesh_project:run("ip", On(N, Args), Dir, []) end,
    _ = [epmesh_world:spawned("ip", On(N, ["start"]), ?EPMD_PORT) || N <- [1, 2, 3]],
    Sees = fun(Nodes) ->
        Rpc = ["rpc", "IO.inspect(Enum.sort(Node.list()))"],
        epmesh_world:until(fun() -> Run(1, Rpc) =:= {0, Nodes} end)
    end,
    Sees(<<"[:my_app@nowhere2, :my_app@nowhere3]\n">>),
    ?assertEqual({0, <<>>}, Run(3, ["stop"])),
    Sees(<<"[:my_app@nowhere2]\n">>).

on_host(Config, N, Command) ->
    ["netns", "exec", ?config(prefix, Config) ++ integer_to_list(N) | Command].

restart_peer(Config, N) ->
    Keeper = ?config(keeper, Config),
    Keeper ! {restart, N, self()},
    receive
        {Keeper, killed} -> ok
    end.

listens(Node) ->
    #{registration := #{listens := Port}} = epmesh_world:call(Node, {epmesh, info, []}),
    Port.

registered(Node) ->
    #{registration := #{registered := How}} = epmesh_world:call(Node, {epmesh, info, []}),
    How.

node(Config, N, Name) ->
    node(Config, N, Name, epmesh_world:flags(), ?EPMD_PORT).

node(Config, N, Name, Flags, Port) ->
    node(Config, N, Name, Flags, Port, []).

node(Config, N, Name, Flags, Port, Env) ->
    epmesh_world:node(?config(dir, Config), Name, #{
        env => Env,
        port => Port,
        host => host(N),
        flags => Flags,
        exec => {os:find_executable("ip"), on_host(Config, N, ["erl"])}
    }).

ping(Node, N, Name) ->
    epmesh_world:call(Node, {net_adm, ping, [list_to_atom(Name ++ "@" ++ host(N))]}).

until_known(Node, Names) ->
    epmesh_world:until(fun() ->
        case epmesh_world:call(Node, {epmesh, info, []}) of
            #{names := Names} -> true;
            Other -> Other
        end
    end).

host(N) -> "nowhere" ++ integer_to_list(N).

%% The first host's address in the container's network.
gateway() -> "10.213.80.1".

address(4) -> "10.213.80.2";
address(N) -> "10.213.79." ++ integer_to_list(N).

inside(Prefix, Host, Format, Args) ->
    run("ip netns exec ~s~s " ++ Format, [Prefix, Host | Args]).

run(Format, Args) ->
    case os:cmd(lists:flatten(io_lib:format(Format, Args)) ++ " 2>&1") of
        "" -> ok;
        Output -> {error, Output}
    end.
