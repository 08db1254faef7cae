%% Tests auto_connect with nodes that are frozen, refuse connections or do not reveal their full
%% names, and tests recovery from crashes inside the client.
-module(epmesh_connect_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

-define(LONG_WAIT, [{"EPMESH_WAIT_SECONDS", "600"}]).

all() ->
    [
        start_frozenNodes_connectsTheOthers,
        start_tlsAndLongNames_connects,
        start_peerHasNotJoined_waitsAndSaysSo,
        start_epmdHoldsThePortAndAWaitIsSet_waitsForThePeer,
        setWait_peerJoinsAloneAsTheFirstOfJoin_goesOn,
        setWait_restartedPeerJoinsAlone_goesOn,
        setWait_hostDoesNotAnswer_goesOn,
        setWait_peerExpectsNoOther_ends,
        setWait_listingTimesOut_goesOn,
        setWait_runningNodeDoesNotAnswer_goesOn,
        setWait_runningNodeRefuses_ends,
        setWait_firstListedPeerKnowsNothing_usesTheSecond,
        setWait_runsOut_logsOneWarning,
        application_restartedUnderDistribution_registersAgain,
        application_stoppedUnderDistribution_nodeStaysInTheMesh,
        application_stoppedInTheWaitForThePeer_stops,
        distribution_restartedInTheWaitForThePeer_registers,
        purge_whileWaitingForPeer_serverSurvives,
        nameStatus_whileAnApplicationStops_answers,
        dial_failure_backsOffOnlyAfterRefusal,
        outage_isLoggedOnce,
        outage_ofARestart_isNotLogged,
        crash_atEachStart_isLoggedOnceAndTheNodeWorks,
        crash_ofTheSession_nodeIsRegisteredAgain
    ].

groups() ->
    [{timing, [], [start_frozenNodes_othersAreConnectedOnReturn]}].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    epmesh_world:suite_peer([], Config).

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

%% An attempt on a frozen node lasts longer than the test, so this passes only if nodes are dialled
%% in parallel.
start_frozenNodes_connectsTheOthers(Config) ->
    beside_frozen_nodes(Config, #{start => ?SHORT}, fun(A) ->
        State = fun(Name) -> call(A, {net_kernel, node_info, [Name, state]}) end,
        Names = [app1@localhost, web1@localhost, web2@localhost],
        until(fun() -> lists:map(State, Names) =:= [{ok, pending}, {ok, up}, {ok, pending}] end)
    end).

start_frozenNodes_othersAreConnectedOnReturn(Config) ->
    beside_frozen_nodes(Config, #{}, fun(_A) -> ok end).

beside_frozen_nodes(Config, Deadlines, Await) ->
    Frozen = [start(Config, Name, #{}) || Name <- [app1, web2]],
    _ = [start(Config, Name, #{}) || Name <- [web1, other]],
    A = start(Config, a, #{args => ["-kernel", "net_setuptime", "120"], deadlines => Deadlines}),
    _ = entry(A, "other@localhost"),
    [epmesh_world:signal(Node, "STOP") || Node <- Frozen],
    try
        {ok, _} = auto_connect(A, ["app?@*", <<"web?@*">>]),
        Await(A),
        ?assertEqual([web1@localhost], call(A, {erlang, nodes, []}))
    after
        [epmesh_world:signal(Node, "CONT") || Node <- Frozen]
    end.

%% The peer cannot learn the full names of TLS nodes that lack our epmd module, so they are guessed.
start_tlsAndLongNames_connects(Config) ->
    Tls = #{
        flags => ["-start_epmd", "false", "-setcookie", "epmesh", "-pa", epmesh_world:ebin()],
        args => ["-proto_dist", "inet_tls" | epmesh_world:tls(?config(priv_dir, Config))],
        longnames => true,
        host => "127.0.0.1"
    },
    [_, A] = [start(Config, Name, Tls) || Name <- [b, a]],
    {ok, _} = auto_connect(A, true),
    until(fun() -> call(A, {erlang, nodes, []}) =:= ['b@127.0.0.1'] end),
    ?assertEqual(0, logged(A, "illegal")).

start_peerHasNotJoined_waitsAndSaysSo(Config) ->
    [Port, Gossip, Nobody] = [epmesh_world:free_port() || _ <- [1, 2, 3]],
    Flags = [
        "--gossip-address", "127.0.0.1", "--gossip-port", integer_to_list(Gossip),
        "--insecure-gossip", "true", "--join", "127.0.0.1:" ++ integer_to_list(Nobody)
    ],
    _ = epmesh_world:peer(?config(priv_dir, Config), Port, Flags, []),
    A = start([{port, Port} | Config], a, #{args => ["-epmesh", "wait_seconds", "1"]}),
    {Micros, {ok, _}} = timer:tc(fun() -> auto_connect(A, true) end),
    ?assert(Micros >= 1000000),
    ?assertEqual(1, logged(A, "starts without the nodes of other hosts")).

%% erl launches Erlang's epmd if the peer is stopped. A node that booted then would start Mnesia
%% without the rest of its cluster.
start_epmdHoldsThePortAndAWaitIsSet_waitsForThePeer(Shared) ->
    Config = with_unused_port(Shared),
    Epmd = epmesh_world:c_epmd(?config(port, Config)),
    A = start(Config, a, #{env => [{"EPMESH_WAIT_SECONDS", "600"}]}),
    until(fun() -> maps:get(link, call(A, {epmesh, info, []})) =:= {down, plain_epmd} end),
    Child = #{id => epmesh_autoconnect, start => {epmesh_autoconnect, start, ["b@*"]}},
    {ok, Restarter} = Started = call(A, {supervisor, start_child, [epmesh_sup, Child]}),
    %% The server answers once it has decided whether to wait.
    _ = call(A, {sys, get_state, [call(A, {epmesh_restarter, server, [Restarter]}), ?HANG]}),
    Test = self(),
    _ = spawn_link(fun() ->
        Started = call(A, {epmesh_autoconnect, await, [Started]}),
        Test ! {started, call(A, {epmesh_session, has_joined, []})}
    end),
    epmesh_world:stop_epmd(Epmd),
    _ = epmesh_world:peer(?config(priv_dir, Config), ?config(port, Config)),
    receive
        {started, HasJoined} -> ?assert(HasJoined)
    end.

setWait_peerJoinsAloneAsTheFirstOfJoin_goesOn(Shared) ->
    Config = with_unused_port(Shared),
    [Own, Other] = [epmesh_world:free_port() || _ <- [1, 2]],
    _ = mesh_peer(Config, Own, [Own, Other]),
    waits_for_other_peer(Config, fun() -> mesh_peer(with_unused_port(Config), Other, [Own]) end).

setWait_restartedPeerJoinsAlone_goesOn(Shared) ->
    [Config, OfOther] = [with_unused_port(Shared) || _ <- [1, 2]],
    [Own, Other] = [epmesh_world:free_port() || _ <- [1, 2]],
    Peers = [mesh_peer(Config, Own, [Own]), mesh_peer(OfOther, Other, [Own])],
    Data = filename:join(?config(priv_dir, Config), lists:concat(["peer-", ?config(port, Config)])),
    IsSaved = fun(File) -> filelib:file_size(filename:join(Data, File)) > 0 end,
    until(fun() -> lists:all(IsSaved, ["members", "peers"]) end),
    lists:foreach(fun epmesh_world:kill/1, Peers),
    _ = mesh_peer(Config, Own, [Own]),
    waits_for_other_peer(Config, fun() -> mesh_peer(OfOther, Other, [Own]) end).

waits_for_other_peer(Config, StartOther) ->
    A = start(Config, a, #{env => ?LONG_WAIT}),
    until(fun() -> call(A, {epmesh_session, has_joined, []}) end),
    Restarter = begin_wait(A),
    ?assertNot(has_started(A, Restarter)),
    _ = StartOther(),
    ?assertEqual([], nodes_after_wait(A, Restarter)),
    ?assertEqual(0, logged(A, "epmesh:")).

setWait_hostDoesNotAnswer_goesOn(Shared) ->
    [Config, OfOther] = [with_unused_port(Shared) || _ <- [1, 2]],
    [Own, Other] = [epmesh_world:free_port() || _ <- [1, 2]],
    [_, Peer] = [mesh_peer(Config, Own, [Own]), mesh_peer(OfOther, Other, [Own])],
    A = start(Config, a, #{env => ?LONG_WAIT}),
    States = fun() ->
        {ok, Peers} = call(A, {epmesh_session, request, [peers, ?HANG]}),
        lists:sort([State || #{state := State} <- Peers])
    end,
    until(fun() -> States() =:= [up, up] end),
    epmesh_world:kill(Peer),
    until(fun() -> States() =:= [orphaned, up] end),
    Restarter = begin_wait(A),
    ?assertNot(has_started(A, Restarter)),
    _ = mesh_peer(OfOther, Other, [Own]),
    ?assertEqual([], nodes_after_wait(A, Restarter)).

setWait_peerExpectsNoOther_ends(Config) ->
    A = start(Config, a, #{env => ?LONG_WAIT}),
    ?assertEqual([], nodes_after_wait(A, begin_wait(A))).

setWait_listingTimesOut_goesOn(Config) ->
    _ = start(Config, b, #{}),
    Lost = counters:new(1, []),
    Proxy = epmesh_world:listener(fun(Client) -> lose_listings(Client, Lost, Config) end),
    A = start([{port, Proxy} | Config], a, #{env => ?LONG_WAIT, deadlines => #{request => 1000}}),
    ?assertEqual([b@localhost], nodes_after_wait(A, begin_wait(A))),
    ?assert(counters:get(Lost, 1) > 2).

%% Forwards a session, except for watches and the first two listings.
lose_listings(Client, Lost, Config) ->
    {ok, Peer} = gen_tcp:connect({127, 0, 0, 1}, ?config(port, Config), [binary]),
    {ok, <<Size:16>>} = gen_tcp:recv(Client, 2),
    {ok, Hello} = gen_tcp:recv(Client, Size),
    ok = gen_tcp:send(Peer, [<<Size:16>>, Hello]),
    ok = inet:setopts(Client, [{active, true}]),
    forward(Client, Peer, <<>>, Lost).

forward(Client, Peer, <<Size:32, Frame:Size/binary, Rest/binary>>, Lost) ->
    IsForwarded =
        case binary:first(Frame) of
            1 -> counters:add(Lost, 1, 1) =:= ok andalso counters:get(Lost, 1) > 2;
            Type -> Type =/= 32
        end,
    _ = [gen_tcp:send(Peer, [<<Size:32>>, Frame]) || IsForwarded],
    forward(Client, Peer, Rest, Lost);
forward(Client, Peer, Received, Lost) ->
    receive
        {tcp, Client, Bytes} ->
            forward(Client, Peer, <<Received/binary, Bytes/binary>>, Lost);
        {tcp, Peer, Bytes} ->
            _ = gen_tcp:send(Client, Bytes),
            forward(Client, Peer, Received, Lost);
        {tcp_closed, _} ->
            ok
    end.

setWait_runningNodeDoesNotAnswer_goesOn(Config) ->
    B = start(Config, b, #{}),
    A = start(Config, a, #{env => ?LONG_WAIT, args => ["-kernel", "net_setuptime", "120"]}),
    _ = entry(A, "b@localhost"),
    epmesh_world:signal(B, "STOP"),
    Restarter =
        try
            Waiting = begin_wait(A),
            Dialled = {net_kernel, node_info, [b@localhost, state]},
            until(fun() -> call(A, Dialled) =:= {ok, pending} end),
            send_and_sync(A, Waiting, start_over),
            ?assertNot(has_started(A, Waiting)),
            Waiting
        after
            epmesh_world:signal(B, "CONT")
        end,
    ?assertEqual([b@localhost], nodes_after_wait(A, Restarter)).

setWait_runningNodeRefuses_ends(Config) ->
    true = call(start(Config, b, #{}), {erlang, set_cookie, [b@localhost, another]}),
    A = start(Config, a, #{env => ?LONG_WAIT}),
    ?assertEqual([], nodes_after_wait(A, begin_wait(A))).

setWait_firstListedPeerKnowsNothing_usesTheSecond(Shared) ->
    Config = with_unused_port(Shared),
    _ = mesh_peer(Config, epmesh_world:free_port(), [epmesh_world:free_port()]),
    _ = start(Shared, b, #{}),
    Listed = {"EPMESH_PEER", addresses([?config(port, Config), ?config(port, Shared)])},
    A = start(Config, a, #{env => [Listed | ?LONG_WAIT]}),
    ?assertEqual([b@localhost], nodes_after_wait(A, begin_wait(A))).

setWait_runsOut_logsOneWarning(Shared) ->
    Options = #{env => [{"EPMESH_WAIT_SECONDS", "1"}], deadlines => #{peer_restart => 1}},
    A = start(with_unused_port(Shared), a, Options),
    Restarter = begin_wait(A),
    nodes_after_wait(A, Restarter),
    _ = [send_and_sync(A, Restarter, tick) || _ <- [1, 2, 3]],
    ?assertEqual(1, logged(A, "after waiting 1 s: no peer answers at 127.0.0.1:")),
    ?assertEqual(1, logged(A, "epmesh:")).

%% Starts a peer that gossips at a port of loopback, and joins those at other ports.
mesh_peer(Config, Gossip, Join) ->
    Flags = [
        "--gossip-address", "127.0.0.1", "--gossip-port", integer_to_list(Gossip),
        "--join", addresses(Join)
    ],
    epmesh_world:peer(?config(priv_dir, Config), ?config(port, Config), Flags, []).

addresses(Ports) ->
    lists:append(lists:join(",", ["127.0.0.1:" ++ integer_to_list(Port) || Port <- Ports])).

%% Starts to connect a node to b, and returns the restarter of the server that does so.
begin_wait(Node) ->
    Child = #{id => epmesh_autoconnect, start => {epmesh_autoconnect, start, ["b@*"]}},
    {ok, Restarter} = call(Node, {supervisor, start_child, [epmesh_sup, Child]}),
    Restarter.

nodes_after_wait(Node, Restarter) ->
    {ok, _} = call(Node, {epmesh_autoconnect, await, [{ok, Restarter}]}),
    call(Node, {erlang, nodes, []}).

has_started(Node, Restarter) ->
    call(Node, {?MODULE, has_started, [call(Node, {epmesh_restarter, server, [Restarter]})]}).

%% A server that has finished waiting answers the first request before it handles the second.
has_started(Server) ->
    Request = gen_server:send_request(Server, await),
    _ = sys:get_state(Server, ?HANG),
    gen_server:receive_response(Request, 0) =/= timeout.

send_and_sync(Node, Restarter, Message) ->
    Server = call(Node, {epmesh_restarter, server, [Restarter]}),
    Message = call(Node, {erlang, send, [Server, Message]}),
    call(Node, {sys, get_state, [Server, ?HANG]}).

application_restartedUnderDistribution_registersAgain(Config) ->
    A = start(Config, undefined, #{env => [{"EPMESH_AUTO_CONNECT", "typo, b@*"}]}),
    ok = call(A, {application, start, [epmesh]}),
    {ok, _} = call(A, {net_kernel, start, [[a@localhost, shortnames]]}),
    until(fun() -> logged(A, "typo matches no node") =:= 1 end),
    ok = call(A, {application, stop, [epmesh]}),
    ok = call(A, {application, start, [epmesh]}),
    await_listed_and_connected(start(Config, b, #{}), a@localhost).

application_stoppedUnderDistribution_nodeStaysInTheMesh(Config) ->
    A = start(Config, undefined, #{env => [{"EPMESH_AUTO_CONNECT", "b@*"}]}),
    ok = call(A, {application, start, [epmesh]}),
    {ok, _} = call(A, {net_kernel, start, [[a@localhost, shortnames]]}),
    ok = call(A, {application, stop, [epmesh]}),
    await_listed_and_connected(start(Config, b, #{}), a@localhost).

application_stoppedInTheWaitForThePeer_stops(Config) ->
    A = start_waiting(with_unused_port(Config), [epmesh]),
    ?assertEqual(ok, call(A, {application, stop, [epmesh]})).

distribution_restartedInTheWaitForThePeer_registers(Shared) ->
    Config = with_unused_port(Shared),
    A = start_waiting(Config, []),
    ok = call(A, {net_kernel, stop, []}),
    {ok, _} = call(A, {net_kernel, start, [[renamed@localhost, shortnames]]}),
    _ = epmesh_world:peer(?config(priv_dir, Config), ?config(port, Config)),
    await_listed_and_connected(start(Config, b, #{}), renamed@localhost).

purge_whileWaitingForPeer_serverSurvives(Config) ->
    A = start_waiting(with_unused_port(Config), []),
    Children = call(A, {supervisor, which_children, [epmesh_sup]}),
    {_, Restarter, _, _} = lists:keyfind(epmesh_autoconnect, 1, Children),
    Server = call(A, {epmesh_restarter, server, [Restarter]}),
    %% Suspend the server as a code upgrade does. This returns only if no callback is blocking.
    ok = call(A, {sys, suspend, [Server, ?HANG]}),
    {module, _} = call(A, {code, load_file, [epmesh_autoconnect]}),
    _ = call(A, {code, purge, [epmesh_autoconnect]}),
    ?assertEqual(ok, call(A, {sys, resume, [Server, ?HANG]})).

%% Starts a node that waits for its peer. The log line about the bad pattern marks the wait's start.
start_waiting(Config, Applications) ->
    Env = [{"EPMESH_AUTO_CONNECT", "typo, b@*"}, {"EPMESH_WAIT_SECONDS", "600"}],
    A = start(Config, undefined, #{env => Env}),
    [ok = call(A, {application, start, [Application]}) || Application <- Applications],
    {ok, _} = call(A, {net_kernel, start, [[a@localhost, shortnames]]}),
    until(fun() -> logged(A, "typo matches no node") =:= 1 end),
    A.

await_listed_and_connected(Observer, Name) ->
    until(fun() -> element(1, call(Observer, {epmesh, lookup, [Name]})) =:= ok end),
    until(fun() -> call(Observer, {erlang, nodes, []}) =:= [Name] end).

nameStatus_whileAnApplicationStops_answers(Config) ->
    ?assert(call(start(Config, undefined, #{}), {epmesh_stopping, belongs_in_stop, []})).

dial_failure_backsOffOnlyAfterRefusal(Config) ->
    [A, B] = [start(Config, Name, #{}) || Name <- [a, b]],
    true = call(B, {erlang, set_cookie, [b@localhost, another]}),
    Dial = {?MODULE, dial, [entry(A, "b@localhost"), b@localhost]},
    ?assertEqual(refused, call(A, Dial)),
    epmesh_world:stop(B),
    ?assertEqual(unreachable, call(A, Dial)),
    ?assertEqual(
        [10, 5, 10, 20, 300, 300], [epmesh_dial:pause_ms(N) div 1000 || N <- [0, 1, 2, 3, 7, 999]]
    ).

dial(Entry, Node) ->
    Monitor = epmesh_dial:start(Entry, [Node], #{connect => {net_kernel, connect_node, []}}),
    receive
        {'DOWN', Monitor, process, _, Result} -> Result
    end.

outage_isLoggedOnce(Shared) ->
    Config = with_unused_port(Shared),
    Peer = epmesh_world:peer(?config(priv_dir, Config), ?config(port, Config)),
    A = start(Config, a, #{deadlines => #{peer_restart => ?SHORT}}),
    ?assertMatch({error, _}, auto_connect(A, [app])),
    {ok, _} = auto_connect(A, true),
    epmesh_world:kill(Peer),
    until(fun() -> logged(A, "no peer answers at 127.0.0.1:") > 0 end),
    _ = epmesh_world:peer(?config(priv_dir, Config), ?config(port, Config)),
    _ = start(Config, b, #{}),
    until(fun() -> call(A, {erlang, nodes, []}) =:= [b@localhost] end),
    until(fun() -> logged(A, "answers again") =:= 1 end),
    ?assertEqual(1, logged(A, "no peer answers")),
    ?assertEqual(0, logged(A, "Start")).

outage_ofARestart_isNotLogged(Shared) ->
    Config = with_unused_port(Shared),
    Peer = epmesh_world:peer(?config(priv_dir, Config), ?config(port, Config)),
    A = start(Config, a, #{deadlines => #{peer_restart => 2 * ?HANG}}),
    Restarter = begin_wait(A),
    nodes_after_wait(A, Restarter),
    epmesh_world:kill(Peer),
    until(fun() -> maps:get(outage, call(A, {epmesh, info, []})) =/= undefined end),
    _ = [send_and_sync(A, Restarter, tick) || _ <- [1, 2]],
    ?assertEqual(0, logged(A, "epmesh:")).

crash_atEachStart_isLoggedOnceAndTheNodeWorks(Config) ->
    Ebin = filename:join(?config(priv_dir, Config), "ebin"),
    {0, _} = epmesh_project:run("cp", ["-RL", epmesh_world:ebin(), Ebin], ".", []),
    Codec = filename:join(Ebin, "epmesh_codec.beam"),
    ok = file:rename(Codec, Codec ++ ".away"),
    Flags = lists:takewhile(fun(Flag) -> Flag =/= "-pa" end, epmesh_world:flags()),
    A = start(Config, a, #{flags => Flags ++ ["-pa", Ebin]}),
    {ok, _} = auto_connect(A, "none@*"),
    B = start(Config, b, #{}),
    _ = entry(B, "a@localhost"),
    ?assertEqual(pong, call(A, {net_adm, ping, [b@localhost]})),
    ok = file:rename(Codec ++ ".away", Codec),
    _ = entry(A, "b@localhost"),
    ?assertEqual(1, logged(A, "epmesh_session crashed")),
    ?assertMatch([_], epmesh_world:crashes(A)).

crash_ofTheSession_nodeIsRegisteredAgain(Config) ->
    [A, B] = [start(Config, Name, #{}) || Name <- [a, b]],
    Before = entry(B, "a@localhost"),
    true = call(A, {erlang, exit, [call(A, {erlang, whereis, [epmesh_session]}), kill]}),
    until(fun() -> entry(B, "a@localhost") =/= Before end),
    ?assertEqual(pong, call(B, {net_adm, ping, [a@localhost]})).

with_unused_port(Config) ->
    [{port, epmesh_world:free_port()} | Config].

start(Config, Name, Options) ->
    epmesh_world:node(?config(priv_dir, Config), Name, Options#{port => ?config(port, Config)}).

auto_connect(Node, Setting) ->
    ok = call(Node, {application, set_env, [epmesh, auto_connect, Setting, [{persistent, true}]]}),
    call(Node, {application, ensure_all_started, [epmesh]}).

%% Waits until a node knows a name; the timetrap bounds this.
entry(Node, Name) ->
    case call(Node, {epmesh, lookup, [Name]}) of
        {ok, Entry} ->
            Entry;
        {error, _} ->
            timer:sleep(10),
            entry(Node, Name)
    end.

logged(Node, Text) ->
    length(binary:matches(epmesh_world:synced_log(Node), list_to_binary(Text))).
