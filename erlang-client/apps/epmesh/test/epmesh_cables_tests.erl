%% Invalid rules for cables are refused without asking a peer. Valid ones fail without a peer.
-module(epmesh_cables_tests).

-include_lib("eunit/include/eunit.hrl").

cut_invalidNames_areRefused_test() ->
    ?assertEqual({error, {bad_name, 7}}, epmesh:cut_cables([a@h1, 7], [b@h2])),
    ?assertEqual({error, {bad_name, {x}}}, epmesh:cut_cables([a@h1], {x})),
    ?assertEqual({error, {bad_name, b}}, epmesh:fix_cables(a@h1, [c@h2 | b])).

cut_invalidOption_isRefusedAlone_test_() ->
    [
        ?_assertEqual({error, {bad_option, Bad}}, epmesh:cut_cables([a@h1], [b@h2], Options))
     || {Key, Value} = Bad <- [{for, -1}, {for, 0}, {one_way, yes}, {treatment, slow}, {untl, 1}],
        Options <- [#{Key => Value, with_id => true}, [with_id, Bad, {for, ever}]]
    ].

slow_invalidOption_isRefusedAlone_test_() ->
    [
        ?_assertEqual(
            {error, {bad_option, Bad}}, epmesh:slow_cables(a@h1, "*", [{latency, 1}, Bad])
        )
     || Bad <- [50, latency, {latency, -1}, {jitter, 60001}, {treatment, reset}] ++
            [{bandwidth, It} || It <- [0, 99, 1000000001, 1.5e6, "500kB/s"]]
    ].

slow_withoutAnEffectOrAList_isRefused_test_() ->
    [
        ?_assertEqual({error, {bad_option, Bad}}, epmesh:slow_cables(a@h1, "*", Bad))
     || Bad <- [#{}, 50]
    ].

%% Uses a free port, because a developer's real peer at the EPMD port would execute these cuts.
rules_withoutAPeer_returnNoPeer_test() ->
    with_peer_at(epmesh_world:free_port(), fun without_a_peer/0).

without_a_peer() ->
    ?assertEqual({error, no_peer}, epmesh:cut_cables("a@h1", <<"b@h2">>)),
    ?assertEqual({error, no_peer}, epmesh:cut_cables([a@h1, "b@h1"], ['*@h2'], #{for => ever})),
    ?assertEqual({error, no_peer}, epmesh:fix_cables([a@h1], [b@h2])),
    ?assertEqual({error, no_peer}, epmesh:fix_cables()),
    ?assertEqual({error, no_peer}, epmesh:cables()).

partition_invalidArguments_areRefused_test() ->
    ?assertEqual({error, {bad_name, a@h1}}, epmesh:partition(a@h1)),
    ?assertEqual({error, {bad_name, {x}}}, epmesh:partition([[a@h1], [b@h1, {x}]])),
    ?assertEqual({error, {bad_option, {latency, 1}}}, epmesh:partition([a@h1], [{latency, 1}])),
    ?assertEqual({error, {bad_option, {with_id, 1}}}, epmesh:partition([a@h1], [{with_id, 1}])).

fixRule_invalidId_isRefused_test_() ->
    [?_assertEqual({error, {bad_rule, Bad}}, epmesh:fix_rule(Bad)) || Bad <- [undefined, 7, {x}]].

with_peer_at(Port, Call) ->
    os:putenv("EPMESH_PEER", "127.0.0.1:" ++ integer_to_list(Port)),
    try
        Call()
    after
        os:unsetenv("EPMESH_PEER")
    end.
