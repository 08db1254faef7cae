-module(epmesh_probes_tests).

-include_lib("eunit/include/eunit.hrl").

round_probesOneStreamOfEachGroup_test() ->
    Groups = [{caller, <<"p1">>}, {caller, <<"p2">>}, {target, <<"p1">>}],
    [Due] = rounds(1, with([{Group, N} || Group <- Groups, N <- lists:seq(1, 15)])),
    ?assertEqual(Groups, lists:sort([Group || {Group, _} <- Due])).

anyFifteenRounds_probeEachStream_test_() ->
    [
        ?_test(begin
            Ids = [{{caller, <<"p">>}, N} || N <- lists:seq(1, Count)],
            Rounds = rounds(45, with(Ids)),
            [
                ?assertEqual(Ids, lists:usort(lists:append(lists:sublist(Rounds, First, 15))))
             || First <- lists:seq(1, 30)
            ],
            ?assert(length(hd(Rounds)) =< Count div 15 + 1)
        end)
     || Count <- [1, 2, 15, 16, 100, 1024]
    ].

streams_toUnregisteredNodes_areAllProbed_test() ->
    Add = fun(Node, P) -> epmesh_probes:add(Node, #{role => caller, other => Node}, P) end,
    [Due] = rounds(1, lists:foldl(Add, epmesh_probes:new(), [<<"a@h">>, <<"b@h">>])),
    ?assertEqual([<<"a@h">>, <<"b@h">>], lists:sort(Due)).

brokenCable_probesTheWholeGroupOnceInARound_test() ->
    [Group, Other] = [{caller, <<"p1">>}, {caller, <<"p2">>}],
    All = with([{Group, 1}, {Group, 2}, {Group, 3}, {Other, 1}]),
    Break = fun(Its, Probes) -> epmesh_probes:suspect(ends(Its), Probes) end,
    {Due, Suspected} = Break(Group, epmesh_probes:remove({Group, 3}, All)),
    ?assertEqual([{Group, 1}, {Group, 2}], lists:sort(Due)),
    ?assertMatch({[], _}, Break(Group, Suspected)),
    ?assertMatch({[_], _}, Break(Other, Suspected)),
    ?assertMatch({[_, _], _}, Break(Group, element(2, epmesh_probes:next_round(Suspected)))).

with(Ids) ->
    Add = fun({Group, _} = Id, Probes) -> epmesh_probes:add(Id, ends(Group), Probes) end,
    lists:foldl(Add, epmesh_probes:new(), Ids).

ends({Role, Peer}) -> #{role => Role, own => <<"a@h">>, other => <<"b@h">>, peer => Peer}.

rounds(Count, Probes) ->
    Round = fun(_, Before) -> epmesh_probes:next_round(Before) end,
    element(1, lists:mapfoldl(Round, Probes, lists:seq(1, Count))).
