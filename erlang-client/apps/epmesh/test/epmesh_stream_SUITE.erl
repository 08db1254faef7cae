%% Tests streams, the connections between nodes that survive a restart of the relaying daemons (the
%% peers). Two real peers are stopped, killed and replaced.
%%
%% net_ticktime is ten minutes here, so a nodedown that a test sees is not due to missing ticks.
-module(epmesh_stream_SUITE).

%% OTP 30 deprecates exit/2, but its replacement needs OTP 29.
-compile({nowarn_deprecated_function, {erlang, exit, 2}}).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

%% Realistic timeouts, for cases in which a stream must conclude that its remote node has stopped.
-define(GIVING_UP, #{grace => 1000, missing => 8000}).

%% bin/verify --long sets ERLANG_TESTS=long.
all() ->
    quick() ++ [Case || os:getenv("ERLANG_TESTS") =:= "long", Case <- long()].

long() ->
    [
        network_resetOrSilent_isUnnoticed,
        disconnects_duringOutage_areDetectedAfterwards,
        duplicateName_peerRestarts_holderKeepsName,
        slowLink_connectsOnOneCable_andResumes
    ].

quick() ->
    [
        idleStreams_areQuiet_andNoticeASilentBreak,
        previousClient_asCallerAndTarget_resumes,
        unregisteredCaller_keepsItsHeartbeats,
        nodeStopsOrDisconnects_streamEnds,
        resetRule_fixedAtOnce_streamDoesNotResume,
        stallingCut_deliversNothing_andBoundsMemory,
        ordinaryNode_getsAPlainCable,
        clientWithoutSecret_cannotResumeStream,
        cookieAndAllowList_stillRefuse,
        addressChecks_areNotBypassed,
        carrier_survivesBusyNodeAndNewCode,
        stop_onASlowLink_deliversAll,
        stop_underABandwidthLimit_deliversAll,
        backlog_inOneDirection_doesNotStopTheOther,
        stop_whileAPeerIsDown_deliversAll,
        stop_afterASilentBreakThatTheCallerMisses_deliversAll,
        connect_toANodeThatHasJustEnded_awaitsNoPeer,
        otherPeer_isReachable_onlyWhileItAnswers,
        streams_beyondTheLimit_arePlain,
        toolsAndNodesThatOptOut_haveNoCarrier,
        job_stopsRightAfterItsFirstConnection_deliversAll,
        elixirScript_deliversAll,
        connect_duringAnOutage_waitsOrGoesDirectly,
        peers_stoppedKilledAndReplaced_areUnnoticed
    ].

groups() ->
    [
        {timing, [], [
            bandwidthLimit_isNoBreak,
            stop_afterASilentBreakThatTheCallerMisses_deliversAll,
            stop_whenTheCallerAcceptsNoCable_awaitsItsProbe
        ]}
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    Ports = maps:from_list([{Key, epmesh_world:free_port()} || Key <- [h1, h2, gossip]]),
    Keeper = spawn(fun() -> keep(#{}) end),
    World = [{ports, Ports}, {keeper, Keeper} | Config],
    [start_peer(Host, "127.0.0.1", World) || Host <- [h1, h2]],
    World.

end_per_suite(Config) ->
    exit(?config(keeper, Config), kill).

init_per_testcase(Case, Config) when
    Case =:= nodeStopsOrDisconnects_streamEnds;
    Case =:= disconnects_duringOutage_areDetectedAfterwards;
    Case =:= stallingCut_deliversNothing_andBoundsMemory;
    Case =:= stop_onASlowLink_deliversAll
->
    [{deadlines, ?GIVING_UP} | Config];
%% Short ping timeouts are safe here: a spurious timeout only renews a session, as the case does
%% anyway.
init_per_testcase(network_resetOrSilent_isUnnoticed, Config) ->
    [{deadlines, #{ping => 3000, urgent_ping => 3000}} | Config];
init_per_testcase(_Case, Config) ->
    [{deadlines, #{}} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

peers_stoppedKilledAndReplaced_areUnnoticed(Config) ->
    Tls = #{args => ["-proto_dist", "inet_tls" | epmesh_world:tls(?config(priv_dir, Config))]},
    [A, B, Neighbour] = [node(Host, Config) || Host <- [h1, h2, h1]],
    Laptop = laptop(epmesh_proxy:start(port(h1, Config)), Config),
    Pairs = [{A, B}, {Neighbour, A}, {Laptop, B}, {node(h2, Tls, Config), node(h1, Tls, Config)}],
    lists:foreach(fun traffic/1, Pairs),
    true = call(B, {erlang, exit, [call(B, {erlang, whereis, [epmesh_streams]}), kill]}),
    until(fun() -> maps:get(streams, info(B)) =:= 2 end),
    stop_peer(h1, "TERM", Config),
    start_peer(h1, "127.0.0.1", Config),
    lists:foreach(fun flows/1, Pairs),
    [stop_peer(Host, "KILL", Config) || Host <- [h1, h2]],
    remove_data(h2, Config),
    start_peer(h1, "127.0.0.1", Config),
    start_peer(h2, "127.0.0.2", Config),
    lists:foreach(fun flows/1, Pairs),
    [?assertMatch(#{streams := 2, resumptions := N} when N >= 4, info(It)) || It <- [A, B]],
    Crashes = lists:flatmap(fun epmesh_world:crashes/1, [A, B, Neighbour, Laptop]),
    ?assertMatch([<<"epmesh: epmesh_streams crashed", _/bits>>], Crashes).

network_resetOrSilent_isUnnoticed(Config) ->
    [One, Two] = [epmesh_proxy:start(port(Host, Config)) || Host <- [h1, h2]],
    Pair = {node(h1, maps:with([port], One), Config), node(h2, maps:with([port], Two), Config)},
    traffic(Pair),
    ok = epmesh_proxy:tell(One, reset),
    flows(Pair),
    [epmesh_proxy:tell(Proxy, silence) || Proxy <- [One, Two]],
    flows(Pair),
    [epmesh_proxy:tell(Proxy, close) || Proxy <- [One, Two]].

idleStreams_areQuiet_andNoticeASilentBreak(Config) ->
    Proxy = epmesh_proxy:start(port(h1, Config)),
    A = quiet_caller(Proxy, Config),
    Targets = [node(h2, Config) || _ <- lists:seq(1, 4)],
    [connect(A, Target) || Target <- Targets],
    %% A target probes its only stream each second, which A answers. Without those probes, A's
    %% streams take turns. With heartbeats, each carrier would write twice during this sleep.
    [ok = call(Target, {sys, suspend, [epmesh_streams, ?HANG]}) || Target <- Targets],
    until(fun() ->
        Before = written(A),
        timer:sleep(2100),
        lists:any(fun({Earlier, Later}) -> Earlier =:= Later end, lists:zip(Before, written(A)))
    end),
    [ok = call(Target, {sys, resume, [epmesh_streams, ?HANG]}) || Target <- Targets],
    true = call(A, {epmesh_traffic, sink, []}),
    ok = epmesh_proxy:tell(Proxy, silence),
    [ok = call(Target, {epmesh_traffic, send, [name(A), 1]}) || Target <- Targets],
    until(fun() -> call(A, {epmesh_traffic, count, []}) =:= length(Targets) end),
    ok = epmesh_proxy:tell(Proxy, close).

%% A node behind Proxy that offers quiet streams. It does so once the relay has tested its port,
%% which the node's first connection causes.
quiet_caller(Proxy, Config) ->
    Caller = node(h1, maps:with([port], Proxy), Config),
    First = node(h2, Config),
    connect(Caller, First),
    until(fun() -> call(Caller, {epmesh_streams_api, is_reached, []}) end),
    kill(First),
    alone(Caller),
    until(fun() -> call(Caller, {epmesh_traffic, carriers, []}) =:= [] end),
    Caller.

previousClient_asCallerAndTarget_resumes(Config) ->
    case epmesh_releases:previous(?config(priv_dir, Config)) of
        {ok, Lib} -> mixed_versions(Lib, Config);
        {skip, _} = Skip -> Skip
    end.

%% The current node calls one node of the previous release, and is called by another.
mixed_versions(Lib, Config) ->
    Proxy = epmesh_proxy:start(port(h1, Config)),
    Own = node(h1, maps:with([port], Proxy), Config),
    Previous = fun() ->
        Flags = (epmesh_world:flags() -- [epmesh_world:ebin()]) ++ [Lib ++ "/epmesh/ebin"],
        Node = node(h1, #{port => map_get(port, Proxy), flags => Flags}, Config),
        ?assert(lists:prefix(Lib, call(Node, {code, which, [epmesh_carrier]}))),
        Node
    end,
    Pairs = [{Previous(), Own}, {Own, Previous()}],
    [connect(A, B) || {A, B} <- Pairs],
    until(fun() -> maps:get(streams, info(Own)) =:= length(Pairs) end),
    lists:foreach(fun traffic/1, Pairs),
    ok = epmesh_proxy:tell(Proxy, reset),
    until(fun() -> maps:get(resumptions, info(Own)) >= length(Pairs) end),
    lists:foreach(fun flows/1, Pairs).

unregisteredCaller_keepsItsHeartbeats(Config) ->
    Options = #{args => ["-dist_listen", "false"], env => [{"EPMESH_RESUME", "true"}]},
    Shell = start_node(h1, Options, Config),
    connect(Shell, node(h1, Config)),
    await_heartbeats(Shell).

%% Waits until each of the node's carriers writes only acks, which have nine bytes. A ping has one.
await_heartbeats(Node) ->
    until(fun() ->
        Before = written(Node),
        timer:sleep(2100),
        [_ | _] = Writes = [{N - M, Y - X} || {{M, X}, {N, Y}} <- lists:zip(Before, written(Node))],
        lists:all(fun({Count, Bytes}) -> Count >= 2 andalso Bytes =:= 9 * Count end, Writes)
    end).

written(Node) -> call(Node, {epmesh_traffic, written, []}).

nodeStopsOrDisconnects_streamEnds(Config) ->
    A = node(h1, Config),
    Disconnect = fun(B) -> true = call(B, {erlang, disconnect_node, [name(A)]}) end,
    Try = fun(End, B, Order) ->
        traffic(list_to_tuple(Order([A, B]))),
        End(B),
        alone(A)
    end,
    [
        Try(End, node(h2, Config), Order)
     || End <- [Disconnect, fun kill/1, fun stop/1], Order <- [fun(L) -> L end, fun lists:reverse/1]
    ],
    Try(fun kill/1, laptop(#{port => port(h1, Config)}, Config), fun lists:reverse/1).

disconnects_duringOutage_areDetectedAfterwards(Config) ->
    A = node(h1, Config),
    Callers = [node(h2, Config) || _ <- lists:seq(1, 4)],
    Targets = [node(h2, Config) || _ <- lists:seq(1, 4)],
    [await_name(A, Caller) || Caller <- Callers],
    [connect(Caller, A) || Caller <- Callers],
    [connect(A, Target) || Target <- Targets],
    [X, Y] = [node(Host, Config) || Host <- [h1, h2]],
    connect(X, Y),
    stop_peer(h2, "KILL", Config),
    [change_initiated = call(Node, {net_kernel, set_net_ticktime, [1, 0]}) || Node <- [X, Y]],
    lists:foreach(fun alone/1, [X, Y]),
    End = fun([Killed, Replaced, Leaving, Cut]) ->
        lists:foreach(fun kill/1, [Killed, Replaced]),
        true = call(Leaving, {erlang, disconnect_node, [name(A)]}),
        {ok, _} = call(A, {epmesh, cut_cables, [name(A), name(Cut), #{treatment => reset}]}),
        {Replaced, [Leaving, Cut]}
    end,
    {Dead, Running} = lists:unzip([End(Callers), End(Targets)]),
    start_peer(h2, "127.0.0.2", Config),
    Successors = [node(h2, maps:with([short], Old), Config) || Old <- Dead],
    lists:foreach(fun alone/1, [A | lists:append(Running)]),
    [connect(A, Successor) || Successor <- Successors].

%% The node with the duplicate name reaches the restarted peer first. That peer has lost its data,
%% and so does not know the name's holder.
duplicateName_peerRestarts_holderKeepsName(Config) ->
    {_, Holder} = Pair = traffic({node(h1, Config), node(h2, Config)}),
    Options = #{short => maps:get(short, Holder), args => ["-erl_epmd_port", "0"]},
    Duplicate = start_node(h2, Options, Config),
    until(fun() -> registered(Duplicate) =:= {no, duplicate_name} end),
    ok = epmesh_world:signal(Holder, "STOP"),
    stop_peer(h2, "KILL", Config),
    remove_data(h2, Config),
    start_peer(h2, "127.0.0.2", Config),
    Ask = {epmesh_session, request, [peers, ?HANG]},
    until(fun() -> element(1, call(Duplicate, Ask)) =:= ok end),
    ok = epmesh_world:signal(Holder, "CONT"),
    flows(Pair).

resetRule_fixedAtOnce_streamDoesNotResume(Config) ->
    {A, B} = traffic({node(h1, Config), node(h2, Config)}),
    {ok, _} = call(A, {epmesh, cut_cables, [name(A), name(B), #{treatment => reset}]}),
    ok = call(A, {epmesh, fix_cables, []}),
    lists:foreach(fun alone/1, [A, B]),
    until(fun() -> connects(A, B) end).

stallingCut_deliversNothing_andBoundsMemory(Config) ->
    [A, B, Doomed] = [node(Host, Config) || Host <- [h1, h2, h2]],
    [connect(A, Other) || Other <- [B, Doomed]],
    true = call(B, {epmesh_traffic, sink, []}),
    {ok, _} = call(A, {epmesh, cut_cables, [name(A), "*"]}),
    kill(Doomed),
    Before = call(A, {erlang, memory, [binary]}),
    _ = call(A, {erlang, spawn, [epmesh_traffic, send, [name(B), 4000]]}),
    %% Wait longer than the 2 s of silence after which a stream tries to reconnect.
    timer:sleep(3000),
    ?assertEqual(0, call(B, {epmesh_traffic, count, []})),
    ?assertMatch([_, _], connected(A)),
    ?assert(call(A, {erlang, memory, [binary]}) - Before < 12 bsl 20),
    ok = call(A, {epmesh, fix_cables, []}),
    until(fun() -> call(B, {epmesh_traffic, count, []}) =:= 4000 end),
    until(fun() -> call(A, {epmesh_traffic, carried_bytes, []}) < 65536 end),
    until(fun() -> connected(A) =:= [name(B)] end).

ordinaryNode_getsAPlainCable(Config) ->
    Ordinary = ordinary(Config),
    Callers = [node(h1, Config), laptop(#{port => port(h1, Config)}, Config)],
    [traffic({Caller, Ordinary}) || Caller <- Callers],
    [?assertMatch(#{streams := 0}, info(Caller)) || Caller <- Callers],
    kill(Ordinary),
    lists:foreach(fun alone/1, Callers).

%% The test acts as the relay and the connecting node, so it can replay what an eavesdropper sees.
clientWithoutSecret_cannotResumeStream(Config) ->
    B = node(h2, #{args => ["-kernel", "net_setuptime", "120"]}, Config),
    {Port, Ticket} = call(B, {epmesh_streams_api, listen, [{127, 0, 0, 1}]}),
    Dial = fun(Mode, Bytes) ->
        {ok, Socket} = gen_tcp:connect({127, 0, 0, 1}, Port, [binary, {active, false}]),
        ok = gen_tcp:send(Socket, ["epmesh-stream?", Mode, Ticket, chunk(Bytes)]),
        {ok, <<"epmesh-stream!", 1>>} = gen_tcp:recv(Socket, 15),
        Socket
    end,
    {ok, {Id, _} = Key} = epmesh_stream_auth:new_key(),
    First = epmesh_stream_auth:first(Key, #{node => <<"x@h1">>, creation => 1, forwarded => false}),
    {ok, _Ack} = gen_tcp:recv(Dial(1, [First, 5]), 9),
    Resume = fun(Prove) ->
        Socket = Dial(2, [Id, <<7:128>>]),
        {ok, <<1, Nonce:16/binary, _:128>>} = gen_tcp:recv(Socket, 33),
        Proof = Prove(<<7:128, Nonce/binary>>),
        ok = gen_tcp:send(Socket, chunk(Proof)),
        {gen_tcp:recv(Socket, 9), Proof}
    end,
    With = fun(K, Number) ->
        Resume(fun(Nonces) -> epmesh_stream_auth:prove(K, Nonces, Number) end)
    end,
    {{ok, <<3, 0:64>>}, [_, Seen]} = With(Key, 2),
    [?assertMatch({{error, closed}, _}, Resume(fun(_) -> [<<N:64>>, Seen] end)) || N <- [2, 3]],
    ?assertMatch({{error, closed}, _}, With({Id, <<0:128>>}, 3)),
    ?assertMatch({{error, closed}, _}, With(Key, 1)),
    ?assertEqual({error, closed}, gen_tcp:recv(Dial(1, First), 9)),
    ?assertEqual({ok, <<0:264>>}, gen_tcp:recv(Dial(2, <<0:256>>), 33)),
    ?assertMatch({{ok, <<3, 0:64>>}, _}, With(Key, 3)),
    ?assertEqual(closed, call(B, {epmesh_traffic, knock, [any, {127, 0, 0, 1}, <<0:256>>]})).

chunk(Bytes) -> [<<(iolist_size(Bytes)):32>>, Bytes].

cookieAndAllowList_stillRefuse(Config) ->
    [A, B] = [node(Host, Config) || Host <- [h1, h2]],
    await_name(A, B),
    true = call(A, {erlang, set_cookie, [name(B), wrong]}),
    ?assertNot(connects(A, B)),
    ?assertMatch({pang, #{cause := cookie}}, call(A, {epmesh, diagnose, [name(B)]})),
    true = call(A, {erlang, set_cookie, [name(B), epmesh]}),
    ok = call(B, {net_kernel, allow, [[other@h1]]}),
    ?assertNot(connects(A, B)),
    ok = call(B, {net_kernel, allow, [[name(A)]]}),
    connect(A, B).

addressChecks_areNotBypassed(Config) ->
    case os:cmd("unshare -n ip link set lo up") of
        "" -> address_checks(Config);
        _ -> {skip, "needs root, unshare and ip for a network namespace"}
    end.

address_checks(Config) ->
    Dir = ?config(priv_dir, Config),
    Script =
        "ip link set lo up && ip addr add 192.0.2.2/24 dev lo label lo:1 && "
        "ip route add local 198.51.100.0/24 dev lo && exec erl \"$@\"",
    Exec = {os:find_executable("unshare"), ["-n", "sh", "-c", Script, "sh"]},
    %% No peer listens at port 1, so the test controls where the node listens for streams.
    Start = fun(Args) -> epmesh_world:node(Dir, b, #{port => 1, exec => Exec, args => Args}) end,
    Knocks = fun(Node) ->
        Relays = [{192, 0, 2, 1}, {198, 51, 100, 1}],
        [call(Node, {epmesh_traffic, knock, [From, {192, 0, 2, 2}, own]}) || From <- Relays]
    end,
    ?assertEqual([stream, declined], Knocks(Start(["-kernel", "check_ip", "true"]))),
    Loopback = Start(["-kernel", "inet_dist_use_interface", "{127,0,0,1}"]),
    ?assertEqual([declined, declined], Knocks(Loopback)),
    Tls = Start(["-proto_dist", "inet_tls" | epmesh_world:tls(Dir)]),
    ?assertEqual([stream, stream], Knocks(Tls)),
    ok = call(Tls, {net_kernel, allow, [[a@h1]]}),
    ?assertEqual([declined, declined], Knocks(Tls)).

carrier_survivesBusyNodeAndNewCode(Config) ->
    Laptop = laptop(#{port => port(h1, Config)}, Config),
    [B, _] = Targets = [node(h2, Config), ordinary(Config)],
    Pairs = [traffic({Laptop, Target}) || Target <- Targets],
    [?assert(call(X, {epmesh_traffic, hog, [name(Y)]})) || {X, Y} <- [{B, Laptop} | Pairs]],
    [ok = call(Node, {epmesh_traffic, reload, []}) || Node <- [Laptop, B]],
    lists:foreach(fun flows/1, Pairs),
    connect(node(h1, Config), B).

stop_onASlowLink_deliversAll(Config) ->
    Proxy = epmesh_proxy:start(port(h1, Config)),
    Laptop = laptop(Proxy, Config),
    B = node(h2, Config),
    connect(Laptop, B),
    true = call(B, {epmesh_traffic, sink, []}),
    ok = epmesh_proxy:tell(Proxy, {slow, 4}),
    ok = call(Laptop, {epmesh_traffic, send, [name(B), 800]}),
    stop(Laptop),
    alone(B),
    ?assertEqual(800, call(B, {epmesh_traffic, count, []})).

stop_underABandwidthLimit_deliversAll(Config) ->
    {Job, B} = limited_pair(200000, Config),
    ok = call(Job, {epmesh_traffic, send, [name(B), 80]}),
    stop(Job),
    alone(B),
    ?assertEqual(80, call(B, {epmesh_traffic, count, []})),
    ok = call(B, {epmesh, fix_cables, []}).

%% Pings and acks wait behind ten seconds of data. This needs real time, because a pause of a peer
%% does count as a break.
bandwidthLimit_isNoBreak(Config) ->
    {A, B} = limited_pair(10000, Config),
    ok = call(A, {epmesh_traffic, send, [name(B), 10]}),
    until(fun() -> call(B, {epmesh_traffic, count, []}) =:= 10 end),
    [?assertMatch(#{streams := 1, resumptions := 0}, info(It)) || It <- [A, B]],
    ok = call(B, {epmesh, fix_cables, []}).

%% The slow direction would need longer for its backlog than the test waits, and the fast one sends
%% more than a window. Each end has its turn as the slow one.
backlog_inOneDirection_doesNotStopTheOther(Config) ->
    [A, B, C, D] = [node(Host, Config) || Host <- [h1, h2, h1, h2]],
    connect(A, B),
    flood_both_ways(A, B),
    connect(C, D),
    flood_both_ways(D, C).

flood_both_ways(Slow, Fast) ->
    [true = call(It, {epmesh_traffic, sink, []}) || It <- [Slow, Fast]],
    Count = fun(Node) -> call(Node, {epmesh_traffic, count, []}) end,
    Limit = #{bandwidth => 10000, one_way => true},
    {ok, _} = call(Slow, {epmesh, slow_cables, [name(Slow), name(Fast), Limit]}),
    ok = call(Slow, {epmesh_traffic, send, [name(Fast), 300]}),
    _ = call(Fast, {erlang, spawn, [epmesh_traffic, send, [name(Slow), 900]]}),
    until(fun() -> Count(Slow) =:= 900 end),
    ok = call(Slow, {epmesh, fix_cables, []}),
    until(fun() -> Count(Fast) =:= 300 end).

limited_pair(Bandwidth, Config) ->
    [A, B] = [node(Host, Config) || Host <- [h1, h2]],
    connect(A, B),
    true = call(B, {epmesh_traffic, sink, []}),
    {ok, _} = call(A, {epmesh, slow_cables, [name(A), name(B), #{bandwidth => Bandwidth}]}),
    {A, B}.

stop_whileAPeerIsDown_deliversAll(Config) ->
    [Job, B] = [node(Host, Config) || Host <- [h1, h2]],
    connect(Job, B),
    true = call(B, {epmesh_traffic, sink, []}),
    stop_peer(h1, "KILL", Config),
    until(fun() -> call(Job, {epmesh_streams_api, are_waiting, []}) end),
    ok = epmesh_world:set_timeouts(Job, #{flush_stuck => ?SHORT}),
    ok = call(Job, {epmesh_traffic, send, [name(B), 1]}),
    stop(Job),
    %% Outlast flush_stuck: a stopping node must wait longer for a peer than for a stuck connection.
    timer:sleep(2000),
    start_peer(h1, "127.0.0.1", Config),
    until(fun() -> call(B, {epmesh_traffic, count, []}) =:= 1 end).

%% Only the caller can dial again. With many idle streams, its next probe of this one may come long
%% after the target has stopped waiting. Here it never comes.
stop_afterASilentBreakThatTheCallerMisses_deliversAll(Config) ->
    stop_after_silent_break(fun(_Caller) -> ok end, fun(_Caller) -> ok end, Config).

%% The target cannot notify the caller, whose probe comes long after flush_stuck.
stop_whenTheCallerAcceptsNoCable_awaitsItsProbe(Config) ->
    ClosePort = fun(Caller) -> call(Caller, {epmesh_streams_api, listen, [undefined]}) end,
    ProbeLate = fun(Caller) ->
        timer:sleep(8000),
        [Carrier] = call(Caller, {epmesh_traffic, carriers, []}),
        ok = call(Caller, {epmesh_carrier, probe, [Carrier, turn]})
    end,
    stop_after_silent_break(ClosePort, ProbeLate, Config).

stop_after_silent_break(BeforeStop, AfterStop, Config) ->
    Proxy = epmesh_proxy:start(port(h1, Config)),
    Caller = quiet_caller(Proxy, Config),
    Target = node(h2, Config),
    connect(Caller, Target),
    true = call(Caller, {epmesh_traffic, sink, []}),
    until(fun() ->
        [ok = call(Node, {?MODULE, stop_probes, []}) || Node <- [Caller, Target]],
        Before = written(Caller),
        timer:sleep(2100),
        Before =:= written(Caller)
    end),
    ok = epmesh_proxy:tell(Proxy, silence),
    BeforeStop(Caller),
    ok = call(Target, {epmesh_traffic, send, [name(Caller), 1]}),
    stop(Target),
    AfterStop(Caller),
    until(fun() -> call(Caller, {epmesh_traffic, count, []}) =:= 1 end),
    ok = epmesh_proxy:tell(Proxy, close).

%% Runs on a node, and takes its streams out of the rounds of epmesh_probes.
stop_probes() ->
    Clear = fun
        (Field) when element(1, Field) =:= probes -> epmesh_probes:new();
        (Field) -> Field
    end,
    ClearAll = fun(State) -> list_to_tuple(lists:map(Clear, tuple_to_list(State))) end,
    _ = sys:replace_state(epmesh_streams, ClearAll, ?HANG),
    ok.

otherPeer_isReachable_onlyWhileItAnswers(Config) ->
    [A, B] = [node(Host, Config) || Host <- [h1, h2]],
    await_name(A, B),
    Ends = call(A, {epmesh_liveness, locate, [#{other => atom_to_binary(name(B))}]}),
    IsReachable = fun() -> call(A, {epmesh_liveness, is_peer_reachable, [Ends]}) end,
    until(IsReachable),
    Signal = fun(Name) -> fun(#{h2 := Peer} = All) -> epmesh_world:signal(Peer, Name), All end end,
    change_peers(Signal("STOP"), Config),
    until(fun() -> not IsReachable() end),
    change_peers(Signal("CONT"), Config),
    until(IsReachable).

slowLink_connectsOnOneCable_andResumes(Config) ->
    [A, B] = [node(Host, Config) || Host <- [h1, h2]],
    {ok, _} = call(A, {epmesh, slow_cables, [name(A), name(B), #{latency => 2500}]}),
    connect(A, B),
    ?assertMatch(#{resumptions := 0}, info(A)),
    stop_peer(h2, "KILL", Config),
    start_peer(h2, "127.0.0.1", Config),
    ?assertEqual(pong, call(A, {net_adm, ping, [name(B)]})),
    ?assertMatch(#{resumptions := 1}, info(A)),
    ok = call(A, {epmesh, fix_cables, []}).

%% The node ends between the lookup and the connection. This test plays distribution's part.
connect_toANodeThatHasJustEnded_awaitsNoPeer(Config) ->
    [A, #{short := Short} = B] = [node(Host, Config) || Host <- [h1, h2]],
    %% The previous case restarts h1's peer. Until that peer has joined, it cannot know that a node
    %% has ended, and the connection is right to wait.
    until(fun() -> call(A, {epmesh_session, has_joined, []}) end),
    await_name(A, B),
    {ok, Address, Port, _} = call(A, {epmesh_epmd, address_please, [Short, "h2", inet]}),
    kill(B),
    until(fun() -> call(A, {epmesh, lookup, [name(B)]}) =:= {error, not_found} end),
    {ok, Socket} = gen_tcp:connect(Address, Port, [{active, false}]),
    ?assertEqual({error, closed}, gen_tcp:recv(Socket, 0)),
    %% If the connection had timed out waiting for a peer, awaits/1 would now return false.
    ?assert(call(A, {epmesh_streams_api, awaits, [atom_to_binary(name(B))]})).

streams_beyondTheLimit_arePlain(Config) ->
    [A, Full, C] = [node(Host, Config) || Host <- [h1, h2, h1]],
    ok = call(Full, {epmesh_traffic, fill, [1030]}),
    until(fun() -> maps:get(streams, info(Full)) =:= 1024 end),
    lists:foreach(fun traffic/1, [{A, Full}, {Full, C}]),
    ?assertEqual([0, 1024, 0], [maps:get(streams, info(Node)) || Node <- [A, Full, C]]).

toolsAndNodesThatOptOut_haveNoCarrier(Config) ->
    Tool = node(h1, #{args => ["-hidden"]}, Config),
    Off = node(h1, #{env => [{"EPMESH_RESUME", "false"}]}, Config),
    On = node(h2, #{args => ["-hidden"], env => [{"EPMESH_RESUME", "true"}]}, Config),
    B = node(h2, Config),
    lists:foreach(fun traffic/1, [{Tool, B}, {Off, B}, {On, Tool}, {On, Off}]),
    [?assertEqual([], call(It, {epmesh_traffic, carriers, []})) || It <- [Tool, Off, On, B]],
    ?assertMatch(#{resume := {false, tool}}, info(Tool)),
    connect(On, B).

job_stopsRightAfterItsFirstConnection_deliversAll(Config) ->
    B = node(h1, Config),
    true = call(B, {epmesh_traffic, sink, []}),
    Args = ["-sname", "job@h1", "-s", "epmesh_traffic", "job", atom_to_list(name(B))],
    {0, _} = epmesh_world:erl(port(h1, Config), epmesh_world:flags() ++ Args, []),
    alone(B),
    ?assertEqual(800, call(B, {epmesh_traffic, count, []})).

elixirScript_deliversAll(Config) ->
    case not epmesh_world:is_other_release() andalso os:find_executable("elixir") of
        false -> {skip, "needs elixir for this release"};
        Elixir -> elixir_script(Elixir, Config)
    end.

%% The script adds its exit hook before the client does, so Elixir runs the script's hook later.
elixir_script(Elixir, Config) ->
    B = node(h1, Config),
    true = call(B, {epmesh_traffic, sink, []}),
    Script = lists:concat([
        "b = :", name(B), "; System.at_exit(fn _ -> :epmesh_traffic.send(b, 800) end); ",
        ":pong = Node.ping(b); %{streams: 1} = :epmesh.info()"
    ]),
    Flags = ["-sname job@h1 -epmd_port", port(h1, Config) | epmesh_world:flags()],
    Args = ["--erl", lists:concat(lists:join(" ", Flags)), "-e", Script],
    ok = epmesh_world:gone(epmesh_world:spawned(Elixir, Args, none)),
    alone(B),
    ?assertEqual(800, call(B, {epmesh_traffic, count, []})).

connect_duringAnOutage_waitsOrGoesDirectly(Config) ->
    %% These nodes use h2's peer. Their EPMD port is h1's, so that they can ask h1's peer about
    %% cuts.
    OnH2 = #{
        port => port(h1, Config),
        env => [{"EPMESH_PEER", lists:concat(["127.0.0.1:", port(h2, Config)])}]
    },
    [A, B, Cut] = [node(h1, Config) || _ <- "abc"],
    [X, Y] = [node(h2, OnH2, Config) || _ <- "xy"],
    [await_name(From, To) || From <- [A, B, Cut, X, Y], To <- [A, B, Cut, X, Y]],
    {ok, _} = call(A, {epmesh, cut_cables, [name(Cut), "*", #{treatment => reset}]}),
    [epmesh_world:set_timeouts(Hasty, #{outage => 1}) || Hasty <- [A, Cut, X]],
    stop_peer(h2, "TERM", Config),
    State = fun() -> maps:get(state, element(2, call(A, {epmesh, lookup, [name(X)]}))) end,
    until(fun() -> State() =:= orphaned end),
    Patient = [{B, Y}, {Y, X}],
    [call(From, {erlang, spawn, [net_kernel, connect_node, [name(To)]]}) || {From, To} <- Patient],
    ?assertEqual([false, false], [connects(Cut, X), connects(X, Cut)]),
    ?assertEqual([true, true], [connects(A, Y), connects(X, A)]),
    Rows = call(A, {epmesh, cables, []}),
    ?assertEqual([], [S || {cable, #{source := S}} <- Rows, S =:= atom_to_binary(name(A))]),
    start_peer(h2, "127.0.0.1", Config),
    ok = call(A, {epmesh, fix_cables, []}),
    until(fun() -> length(connected(Y)) =:= 3 end),
    ?assertMatch(#{streams := 2}, info(Y)).

%% A peer stops when the process that started it exits, so this process starts them for all cases.

keep(Peers) ->
    receive
        {change, From, Change} ->
            Next = Change(Peers),
            From ! changed,
            keep(Next);
        {_Process, {data, _Log}} ->
            keep(Peers)
    end.

change_peers(Change, Config) ->
    Monitor = monitor(process, ?config(keeper, Config)),
    ?config(keeper, Config) ! {change, self(), Change},
    receive
        changed -> demonitor(Monitor);
        {'DOWN', Monitor, process, _, Reason} -> error(Reason)
    end.

start_peer(Host, Address, Config) ->
    Gossip = integer_to_list(port(gossip, Config)),
    Place =
        case Host of
            h1 -> ["--gossip-port", Gossip];
            h2 -> ["--gossip-port", "0", "--join", "127.0.0.1:" ++ Gossip, "--remote-access=false"]
        end,
    Flags =
        ["--relay", "module", "--relay-port", "0", "--gossip-address", Address] ++
            ["--host-name", atom_to_list(Host) | Place],
    Dir = ?config(priv_dir, Config),
    Start = fun() -> epmesh_world:peer(Dir, port(Host, Config), Flags, []) end,
    change_peers(fun(Peers) -> Peers#{Host => Start()} end, Config).

stop_peer(Host, Signal, Config) ->
    Stop = fun(#{Host := Peer} = Peers) ->
        ok = epmesh_world:signal(Peer, Signal),
        ok = epmesh_world:gone(Peer),
        Peers
    end,
    change_peers(Stop, Config).

remove_data(Host, Config) ->
    Data = "peer-" ++ integer_to_list(port(Host, Config)),
    ok = file:del_dir_r(filename:join(?config(priv_dir, Config), Data)).

port(Key, Config) -> maps:get(Key, ?config(ports, Config)).

%% Nodes.

node(Host, Config) ->
    node(Host, #{}, Config).

node(Host, Options, Config) ->
    Node = start_node(Host, Options, Config),
    until(fun() -> registered(Node) =:= mesh end),
    Node.

laptop(#{port := Port}, Config) ->
    Env = [{"EPMESH_VIA", "127.0.0.1:" ++ integer_to_list(Port)}],
    start_node(h1, #{host => "laptop", env => Env, args => ["-dist_listen", "false"]}, Config).

ordinary(Config) ->
    start_node(h2, #{flags => epmesh_world:flags() -- ["-epmd_module", "epmesh_epmd"]}, Config).

start_node(Host, Options, Config) ->
    Unique = list_to_atom("n" ++ integer_to_list(erlang:unique_integer([positive]))),
    Short = maps:get(short, Options, Unique),
    Flags = "+S 1:1 +sbwt none -connect_all false -kernel dist_auto_connect never net_ticktime 600",
    Args = string:lexemes(Flags, " ") ++ maps:get(args, Options, []),
    All = maps:merge(#{port => port(Host, Config), host => atom_to_list(Host)}, Options),
    Given = All#{args => Args, deadlines => ?config(deadlines, Config)},
    Node = epmesh_world:node(?config(priv_dir, Config), Short, Given),
    Node#{short => Short}.

kill(#{control := Control} = Node) ->
    unlink(Control),
    epmesh_world:kill(Node).

stop(#{control := Control}) ->
    unlink(Control),
    peer:cast(Control, init, stop, []).

name(#{node := Name}) -> Name.

info(Node) -> call(Node, {epmesh, info, []}).

registered(Node) -> maps:get(registered, maps:get(registration, info(Node))).

connected(Node) -> call(Node, {erlang, nodes, [connected]}).

connects(A, B) -> call(A, {net_kernel, connect_node, [name(B)]}).

await_name(A, B) ->
    Creation = call(B, {erlang, system_info, [creation]}),
    until(fun() ->
        case call(A, {epmesh, lookup, [name(B)]}) of
            {ok, #{creation := Creation, state := up}} -> true;
            Other -> Other
        end
    end).

connect(A, B) ->
    await_name(A, B),
    ?assert(connects(A, B)),
    ?assertEqual(pong, call(A, {net_adm, ping, [name(B)]})),
    ?assertNotMatch(#{streams := 0}, info(B)).

traffic({A, B} = Pair) ->
    await_name(A, B),
    ?assert(connects(A, B)),
    ok = call(A, {epmesh_traffic, start, [name(B)]}),
    flows(Pair),
    Pair.

flows({A, B}) ->
    Rounds = fun() -> call(A, {epmesh_traffic, rounds, [name(B)]}) end,
    Before = Rounds(),
    until(fun() -> Rounds() > Before + 2 end).

%% Waits until a node has neither a connection nor a stream.
alone(Node) ->
    Left = fun() -> {connected(Node), maps:get(streams, info(Node))} end,
    until(fun() -> Left() =:= {[], 0} orelse {name(Node), Left()} end).
