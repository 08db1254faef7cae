%% Distribution and the epmesh application may start and stop in any order. The client must keep
%% running as long as either needs it.
-module(epmesh_owner_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

all() ->
    [
        subscription_distributionRestartsUnderNewName_continues,
        application_stopsUnderDistribution_keepsTheSession,
        lastUserDetaches_supervisionTreeStops,
        tree_isKilled_applicationStartsAnother,
        vm_stopsWithASubscriber_isSilent
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    epmesh_world:suite_peer([], Config).

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

subscription_distributionRestartsUnderNewName_continues(Config) ->
    A = start(Config, undefined),
    distribute(A, first@localhost),
    until(fun() -> is_map(call(A, {epmesh_names, info, [<<"first@localhost">>]})) end),
    ok = call(A, {proc_lib, start, [?MODULE, subscribe, []]}),
    ok = call(A, {net_kernel, stop, []}),
    ?assertMatch(#{registration := #{registered := no}, outage := undefined}, info(A)),
    await_event(A, down, <<"first@localhost">>),
    B = start(Config, b),
    await_event(A, up, <<"b@localhost">>),
    distribute(A, second@localhost),
    await_event(A, up, <<"second@localhost">>),
    ?assertEqual(pong, call(B, {net_adm, ping, [second@localhost]})),
    ?assertEqual(<<>>, epmesh_world:synced_log(A)).

application_stopsUnderDistribution_keepsTheSession(Config) ->
    A = start(Config, undefined),
    ok = call(A, {application, start, [epmesh]}),
    distribute(A, kept@localhost),
    Session = pid(A, epmesh_session),
    ok = call(A, {application, stop, [epmesh]}),
    ?assertEqual(Session, pid(A, epmesh_session)),
    ?assertMatch(#{registration := #{registered := mesh}}, info(A)).

lastUserDetaches_supervisionTreeStops(Config) ->
    A = start(Config, undefined),
    distribute(A, early@localhost),
    ok = call(A, {application, start, [epmesh]}),
    ok = call(A, {net_kernel, stop, []}),
    ok = call(A, {proc_lib, start, [?MODULE, subscribe, []]}),
    ok = call(A, {application, stop, [epmesh]}),
    ?assertMatch(#{link := {down, not_started}}, info(A)),
    distribute(A, late@localhost),
    ok = call(A, {net_kernel, stop, []}),
    ?assertMatch(#{link := {down, not_started}}, info(A)).

tree_isKilled_applicationStartsAnother(Config) ->
    A = start(Config, undefined),
    ok = call(A, {application, start, [epmesh]}),
    Session = pid(A, epmesh_session),
    true = call(A, {erlang, exit, [pid(A, epmesh_sup), kill]}),
    until(fun() -> not lists:member(pid(A, epmesh_session), [Session, undefined]) end),
    until(fun() -> maps:get(link, info(A)) =:= up end).

vm_stopsWithASubscriber_isSilent(Config) ->
    Script =
        "{ok, _} = net_kernel:start([quiet@localhost, shortnames]), {ok, _} = epmesh:subscribe(), "
        "ok = net_kernel:stop(), init:stop().",
    Args = epmesh_world:flags() ++ ["-eval", Script],
    ?assertEqual({0, <<>>}, epmesh_world:erl(?config(port, Config), Args, [])).

%% Runs on the node under test. The events stay in this process's mailbox, where events/0 reads
%% them.
subscribe() ->
    true = register(?MODULE, self()),
    {ok, _} = epmesh:subscribe(),
    proc_lib:init_ack(ok),
    timer:sleep(infinity).

events() ->
    {messages, Messages} = process_info(whereis(?MODULE), messages),
    [{Change, Name} || {epmesh, _, {Change, #{node := Name}}} <- Messages].

await_event(Node, Change, Name) ->
    until(fun() -> lists:member({Change, Name}, call(Node, {?MODULE, events, []})) end).

start(Config, Name) ->
    epmesh_world:node(?config(priv_dir, Config), Name, #{port => ?config(port, Config)}).

distribute(Node, Name) ->
    {ok, _} = call(Node, {net_kernel, start, [[Name, shortnames]]}).

pid(Node, Name) -> call(Node, {erlang, whereis, [Name]}).

info(Node) -> call(Node, {epmesh, info, []}).
