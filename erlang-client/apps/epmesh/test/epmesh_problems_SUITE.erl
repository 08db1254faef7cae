%% A wrong pattern, a mix of short and long names, or a wrong cookie keeps nodes from connecting.
%% Each problem must be logged, and shown by "epmesh doctor".
-module(epmesh_problems_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

all() ->
    [problems_areLoggedOnce_andShownWhileTheyLast, ipv4Node_onAnIpv6Host_logsThatOnce].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

problems_areLoggedOnce_andShownWhileTheyLast(Config) ->
    {Dir, Port} = {?config(priv_dir, Config), epmesh_world:free_port()},
    _ = epmesh_world:peer(Dir, Port),
    Start = fun(Name, Pattern, Options) ->
        Usual = #{port => Port, host => "h", env => [{"EPMESH_AUTO_CONNECT", Pattern}]},
        epmesh_world:node(Dir, Name, maps:merge(Usual, Options))
    end,
    First = Start(first, "first@*,later@*", #{}),
    Other = Start(other, "false", #{}),
    true = call(Other, {erlang, set_cookie, [other@h, another]}),
    Long = Start(long, "false", #{longnames => true, host => "h.example"}),
    [_, {Dotless, _}, _, {Refused, _}] = Problems = [
        {Start(shop, "app@*", #{}), <<"no name matches app@*, not even its own">>},
        {Start(dotless, "other@*", #{longnames => true}), <<"The host of other@h has no dot">>},
        {Start(short, "long@*", #{}), <<"long@h.example has a long name">>},
        {Start(refused, "other@*", #{}), <<"other@h has another cookie">>}
    ],
    [until(fun() -> logged(Node, Text) > 0 end) || {Node, Text} <- Problems],
    until(fun() ->
        {Status, Output} = doctor(Port),
        {Status, [count(Output, Text) || {_, Text} <- Problems]} =:= {1, [1, 1, 1, 1]} orelse Output
    end),
    [?assertEqual(1, logged(Node, <<"epmesh: ">>)) || {Node, _} <- Problems],

    _ = Start(app, "false", #{}),
    lists:foreach(fun epmesh_world:stop/1, [Dotless, Long]),
    true = call(Other, {erlang, set_cookie, [other@h, epmesh]}),
    until(fun() -> call(Refused, {net_kernel, connect_node, [other@h]}) end),
    until(fun() ->
        {_, Output} = doctor(Port),
        count(Output, <<"auto-connect">>) =:= 0 orelse Output
    end),
    ?assertEqual(<<>>, epmesh_world:synced_log(First)).

ipv4Node_onAnIpv6Host_logsThatOnce(Config) ->
    {Dir, Port} = {?config(priv_dir, Config), epmesh_world:free_port()},
    Flags = ["--gossip-port", "0", "--host-name", "h", "--advertise", "2001:db8::1"],
    _ = epmesh_world:peer(Dir, Port, Flags, []),
    Node = epmesh_world:node(Dir, four, #{port => Port, host => "h"}),
    Text = <<"four@h listens only on IPv4">>,
    until(fun() -> logged(Node, Text) > 0 end),
    check = call(Node, {erlang, send, [epmesh_name_status, check]}),
    _ = call(Node, {sys, get_state, [epmesh_name_status, ?HANG]}),
    ?assertEqual(1, logged(Node, Text)).

doctor(Port) ->
    Command = filename:join(epmesh_tree:root(), "bin/epmesh"),
    epmesh_project:run(Command, ["doctor", "--epmd-port", integer_to_list(Port)], ".", []).

logged(Node, Text) -> count(epmesh_world:synced_log(Node), Text).

count(Output, Text) -> length(binary:matches(Output, Text)).
