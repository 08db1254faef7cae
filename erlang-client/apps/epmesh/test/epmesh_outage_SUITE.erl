%% Many nodes whose peer is killed, stopped and replaced.
-module(epmesh_outage_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-define(NODES, 50).
%% A lookup takes microseconds; the rest allows for the scheduler of a busy machine.
-define(AT_ONCE_MS, 200).
%% The allowed median difference between a boot with the client and one without, on a busy machine.
-define(BUSY_MS, 700).

all() ->
    [
        nodes_outliveTheirPeer,
        boot_peerIsFrozen_registersLater,
        boot_beforeThePeersAnswer_isListedWithItsCreation
    ].

groups() ->
    [{timing, [], [lookups_inAnOutage_answerAtOnce, boot_isAsFastAsWithoutClient]}].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_testcase(Case, Config) ->
    [{dir, epmesh_world:case_dir(Case, Config)} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

%% A lookup that waited for the stopped peer would hang, since the deadlines are long.
nodes_outliveTheirPeer(Config) ->
    outages(Config, fun lookups_answer/1, fun notice_the_hang/1).

lookups_inAnOutage_answerAtOnce(Config) ->
    Notice = fun([First | _]) -> epmesh_world:until(fun() -> link_of(First) =/= up end) end,
    outages(Config, fun lookups_answer_at_once/1, Notice).

outages(Config, LookUp, Notice) ->
    Port = epmesh_world:free_port(),
    Dir = ?config(dir, Config),
    Peer = epmesh_world:peer(Dir, Port),
    Nodes = [start(Dir, Port, N) || N <- lists:seq(1, ?NODES)],
    all_known(Nodes),

    ct:pal("killed"),
    epmesh_world:kill(Peer),
    epmesh_world:until(fun() -> link_of(hd(Nodes)) =/= up end),
    LookUp(Nodes),
    Again = epmesh_world:peer(Dir, Port),
    LookUp(Nodes),
    all_registered(Nodes, [mesh]),
    all_known(Nodes),

    ct:pal("stopped"),
    ok = epmesh_world:signal(Again, "STOP"),
    LookUp(Nodes),
    %% Look the nodes up again after they have noticed that the peer hangs.
    Notice(Nodes),
    LookUp(Nodes),
    ok = epmesh_world:signal(Again, "CONT"),
    all_registered(Nodes, [mesh]),
    all_known(Nodes),

    ct:pal("replaced by a C epmd"),
    epmesh_world:kill(Again),
    Epmd = epmesh_world:c_epmd(Port),
    all_registered(Nodes, [epmd]),
    LookUp(Nodes),
    epmesh_world:stop_epmd(Epmd),
    _ = epmesh_world:peer(Dir, Port),
    all_registered(Nodes, [mesh]),
    all_known(Nodes),

    ?assertEqual([], lists:flatmap(fun epmesh_world:crashes/1, Nodes)),
    %% An outage of the peer must not produce any other log messages either.
    ?assertEqual([], [Log || Node <- Nodes, Log <- [epmesh_world:log(Node)], Log =/= <<>>]).

%% Shortens the ping timeout until all nodes have noticed the stopped peer. It is then restored, so
%% that a slow machine cannot cause further timeouts.
notice_the_hang(Nodes) ->
    Pings = #{ping => ?SHORT, urgent_ping => ?SHORT},
    [epmesh_world:set_timeouts(Node, Pings) || Node <- Nodes],
    [epmesh_world:call(Node, {epmesh_session, check_soon, []}) || Node <- Nodes],
    [epmesh_world:until(fun() -> link_of(Node) =/= up end) || Node <- Nodes],
    [epmesh_world:set_timeouts(Node, #{}) || Node <- Nodes].

boot_peerIsFrozen_registersLater(Config) ->
    Port = epmesh_world:free_port(),
    Dir = ?config(dir, Config),
    Peer = epmesh_world:peer(Dir, Port),
    ok = epmesh_world:signal(Peer, "STOP"),
    Deadlines = #{boot => 2 * ?SHORT, welcome => ?SHORT},
    Node = epmesh_world:node(Dir, a, #{port => Port, deadlines => Deadlines}),
    %% Wait until the session's handshake times out, and the node falls back to plain EPMD.
    Outage = fun() -> maps:get(outage, epmesh_world:call(Node, {epmesh, info, []})) end,
    epmesh_world:until(fun() -> Outage() =:= hangs end),
    ok = epmesh_world:set_timeouts(Node, #{}),
    ok = epmesh_world:signal(Peer, "CONT"),
    epmesh_world:until(fun() -> is_registered(Node, [mesh]) end),
    ?assertEqual([], epmesh_world:crashes(Node)).

%% The registered creation must be the node's real one, or a restarted peer would not recognise it.
boot_beforeThePeersAnswer_isListedWithItsCreation(Config) ->
    Port = epmesh_world:free_port(),
    Dir = ?config(dir, Config),
    Peer = epmesh_world:peer(Dir, Port),
    Node = epmesh_world:node(Dir, undefined, #{port => Port, deadlines => #{boot => ?SHORT}}),
    {ok, _} = epmesh_world:call(Node, {application, ensure_all_started, [epmesh]}),
    epmesh_world:until(fun() -> link_of(Node) =:= up end),
    ok = epmesh_world:signal(Peer, "STOP"),
    {ok, _} = epmesh_world:call(Node, {net_kernel, start, [[a@localhost, shortnames]]}),
    ok = epmesh_world:signal(Peer, "CONT"),
    Creation = epmesh_world:call(Node, {erlang, system_info, [creation]}),
    epmesh_world:until(fun() ->
        case epmesh_world:call(Node, {epmesh, lookup, [a@localhost]}) of
            {ok, #{creation := Creation}} -> true;
            Other -> {Creation, Other}
        end
    end).

%% Boots with and without the client alternate, so that both see the same machine load.
boot_isAsFastAsWithoutClient(Config) ->
    Port = epmesh_world:free_port(),
    %% Without an epmd, a stock node fails to boot unless it has -erl_epmd_port.
    ?assertMatch({_, 1}, boot(Port, stock())),
    beside(Port, "nothing", ["-erl_epmd_port", "0" | stock()]),
    Epmd = epmesh_world:c_epmd(Port),
    beside(Port, "a C epmd", stock()),
    epmesh_world:stop_epmd(Epmd),
    Peer = epmesh_world:peer(?config(dir, Config), Port),
    beside(Port, "a peer", stock()),
    ok = epmesh_world:signal(Peer, "STOP"),
    %% erl waits for 10 s and gives up.
    {Stock, 1} = boot(Port, stock()),
    {Ours, 0} = boot(Port, epmesh_world:flags()),
    ct:pal("beside a stopped peer: erl ~b ms, epmesh_epmd ~b ms", [Stock, Ours]),
    ?assert(Ours < Stock).

beside(Port, What, Flags) ->
    Pairs = [{boot(Port, Flags), boot(Port, epmesh_world:flags())} || _ <- lists:seq(1, 5)],
    ?assertEqual([{0, 0}], lists:usort([{S, O} || {{_, S}, {_, O}} <- Pairs])),
    Stock = median([Ms || {{Ms, _}, _} <- Pairs]),
    Ours = median([Ms || {_, {Ms, _}} <- Pairs]),
    ct:pal("beside ~s: erl ~b ms, epmesh_epmd ~b ms (medians of 5)", [What, Stock, Ours]),
    ?assert(median([O - S || {{S, _}, {O, _}} <- Pairs]) =< ?BUSY_MS).

stock() ->
    ["-start_epmd", "false", "-setcookie", "epmesh"].

%% Starts a node that ends at once, or does not start. Returns the milliseconds and exit code.
boot(Port, Flags) ->
    Args = Flags ++ ["-sname", "boot@localhost", "-s", "erlang", "halt"],
    {Micros, {Status, _}} = timer:tc(epmesh_world, erl, [Port, Args, []]),
    {Micros div 1000, Status}.

median(Values) ->
    lists:nth((length(Values) + 1) div 2, lists:sort(Values)).

start(Dir, Port, N) ->
    Small = ["+S", "1:1", "+sbwt", "none", "-kernel", "connect_all", "false"],
    epmesh_world:node(Dir, list_to_atom("n" ++ integer_to_list(N)), #{port => Port, args => Small}).

lookups_answer_at_once(Nodes) ->
    ?assertMatch(Micros when Micros < ?AT_ONCE_MS * 1000, lists:max(lookups_answer(Nodes))).

%% Each node finds all nodes in its own table. Returns the microseconds that each has taken.
lookups_answer(Nodes) ->
    [
        begin
            {Micros, Answers} = epmesh_world:call(
                Node, {timer, tc, [epmesh_lookups, all, [?NODES]]}
            ),
            ?assertEqual([], [Bad || Bad <- Answers, not is_found(Bad)]),
            Micros
        end
     || Node <- Nodes
    ].

is_found({_, {ok, {127, 0, 0, 1}, Port, 6}}) when Port > 0 -> true;
is_found(_) -> false.

all_known(Nodes) ->
    [epmesh_world:until(fun() -> known(Node) end) || Node <- Nodes].

known(Node) ->
    #{link := Link, names := Names} = epmesh_world:call(Node, {epmesh, info, []}),
    {Link, Names} =:= {up, ?NODES} orelse {Link, Names}.

all_registered(Nodes, Methods) ->
    [epmesh_world:until(fun() -> is_registered(Node, Methods) end) || Node <- Nodes].

is_registered(Node, Methods) ->
    lists:member(registered(Node), Methods).

registered(Node) ->
    #{registration := #{registered := How}} = epmesh_world:call(Node, {epmesh, info, []}),
    How.

link_of(Node) ->
    maps:get(link, epmesh_world:call(Node, {epmesh, info, []})).
