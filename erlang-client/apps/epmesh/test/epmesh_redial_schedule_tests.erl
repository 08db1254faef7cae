%% Tests when interrupted streams reconnect or give up. epmesh_resume_tests simulates whole outages.
-module(epmesh_redial_schedule_tests).

-include_lib("eunit/include/eunit.hrl").

silentCable_withoutUpdates_backsOffExponentially_test() ->
    Times = [At || {At, {dial, a}} <- minute([{silent, a, ends(caller, a)}], fun fails/1)],
    ?assertEqual([0, 100, 200, 400, 800, 1600, 3200, 6400, 12800, 25600, 40600, 55600], Times).

manyStreams_samePeer_makeAsFewAttemptsAsOne_test() ->
    Cost = fun(Count) ->
        Ids = [{Role, N} || Role <- [caller, target], N <- lists:seq(1, Count)],
        length(minute([{broken, Id, ends(Role, N)} || {Role, N} = Id <- Ids], fun fails/1))
    end,
    ?assertEqual(Cost(1), Cost(40)).

localPeerDown_allStreamsShareOneProbe_test() ->
    Streams = [{broken, N, (ends(caller, N))#{peer => N}} || N <- lists:seq(1, 40)],
    Effects = minute([{link, false} | Streams], fun fails/1),
    ?assertEqual(lists:seq(0, 60000, 1000), [At || {At, {dial, _}} <- Effects]).

cutPairs_doNotDelayTheOthers_test() ->
    Answer = fun
        (free) -> failed;
        (_) -> cut
    end,
    Effects = minute([{broken, Id, ends(caller, Id)} || Id <- [free | lists:seq(1, 9)]], Answer),
    ?assertEqual(10, length([At || {At, {dial, free}} <- Effects, At > 50000])).

openPath_allowsFourConcurrentAttempts_test() ->
    {[{dial, 1}], Waiting} = steps([{broken, N, ends(caller, N)} || N <- lists:seq(1, 9)], 0),
    {Effects, Open} = epmesh_redial_schedule:step({dialled, 1, cable}, 1, Waiting),
    ?assertEqual([{dial, N} || N <- [2, 3, 4, 5]], Effects),
    ?assertMatch({[{dial, 6}], _}, epmesh_redial_schedule:step({dialled, 3, cable}, 2, Open)).

openPath_slowLink_allowsMoreAttemptsAndGivesThemLonger_test() ->
    Open = fun(RoundTripMs) ->
        Broken = [{broken, N, ends(caller, N)} || N <- lists:seq(1, 100)],
        {[{dial, 1} | Dials], State} =
            steps(Broken ++ [{connected, 1, RoundTripMs}, {dialled, 1, cable}], 0),
        {Later, _} = epmesh_redial_schedule:step(wake, epmesh_times:ms(join), State),
        {length(Dials), length([Id || {dial, Id} <- Later])}
    end,
    ?assertEqual([{4, 4}, {31, 0}, {64, 0}], lists:map(Open, [100, 1000, 6000])).

%% A rule delays the challenge, but not the relays.
openPath_attemptThatTheRelaysHaveConnected_makesRoom_test() ->
    Room = fun() ->
        Broken = [{broken, N, ends(caller, N)} || N <- lists:seq(1, 9)],
        {_, Full} = steps(Broken ++ [{dialled, 1, cable}], 0),
        element(1, epmesh_redial_schedule:step({connected, 2, 5000}, 1, Full))
    end,
    ?assertEqual([{dial, 6}], Room()),
    Old = "Stream#stream{is_dialling = false, busy_until = Busy}",
    New = "Stream#stream{busy_until = Busy}",
    ?assertEqual([], epmesh_mutant:with(epmesh_redial_schedule, Old, New, Room)).

targets_takeTurnsToAskForARule_test() ->
    Effects = minute([{broken, Id, ends(target, Id)} || Id <- [a, b]], none),
    ?assertMatch(
        [a, b, a | _], [Id || {_, {check_liveness, #{rules := [{Id, _} | _]}}} <- Effects]
    ).

silentCable_doesNotCheckRemoteNode_test() ->
    Effects = minute([{silent, a, ends(target, a)}], none),
    ?assertEqual(
        [#{nodes => [], rules => []}], lists:usort([It || {_, {check_liveness, It}} <- Effects])
    ).

restartResetOrTimeout_givesUp_test() ->
    {[], Waiting} = steps([{broken, a, (ends(target, a))#{creation => 7}}], 0),
    Effects = fun(Results) ->
        Event = {checked, maps:merge(nothing(), Results)},
        element(1, epmesh_redial_schedule:step(Event, 9, Waiting))
    end,
    ?assertEqual([], Effects(#{nodes => #{a => {creation, 7}}, timeout => 9})),
    ?assertEqual([], Effects(#{nodes => #{a => missing}})),
    [
        ?assertEqual([{give_up, a}], Effects(Results))
     || Results <- [#{nodes => #{a => {creation, 8}}}, #{reset => [a]}, #{timeout => 8}]
    ].

missing_givesUpOnlyIfTheNodeIsNeverListedMeanwhile_test() ->
    Limit = epmesh_times:ms(missing),
    Effects = fun(Between) ->
        Step = fun({At, Status}, {_, State}) ->
            epmesh_redial_schedule:step({checked, (nothing())#{nodes := #{a => Status}}}, At, State)
        end,
        Results = [{1, missing}, {2, Between}, {Limit + 1, missing}],
        element(1, lists:foldl(Step, steps([{broken, a, ends(target, a)}], 0), Results))
    end,
    ?assertEqual([{give_up, a}], Effects(missing)),
    ?assertEqual([], Effects(unknown)).

reserved_givesUpAsSoonAsTheReservationEnds_test() ->
    Limit = epmesh_times:ms(missing),
    Step = fun({At, Status}, State) ->
        epmesh_redial_schedule:step({checked, (nothing())#{nodes := #{a => Status}}}, At, State)
    end,
    {[], Waiting} = steps([{broken, a, ends(target, a)}], 0),
    Results = [{1, reserved}, {Limit + 1, reserved}, {Limit + 2, missing}],
    ?assertMatch({[[], [], [{give_up, a}]], _}, lists:mapfoldl(Step, Waiting, Results)).

ends(Role, Other) -> #{role => Role, own => own, other => Other, peer => far}.

fails(_Id) -> failed.

nothing() -> #{timeout => infinity, nodes => #{}, reset => []}.

steps(Events, Now) ->
    Step = fun(Event, {Before, State}) ->
        {Effects, Next} = epmesh_redial_schedule:step(Event, Now, State),
        {Before ++ Effects, Next}
    end,
    lists:foldl(Step, {[], epmesh_redial_schedule:new()}, Events).

%% Simulates a minute in which each attempt and check is answered at once. Returns [{TimeMs,
%% Effect}].
minute(Events, Answer) ->
    minute(0, steps(Events, 0), Answer).

minute(Now, {[], State}, Answer) ->
    case epmesh_redial_schedule:deadline(State) of
        At when At > 60000 -> [];
        At when At > Now -> minute(At, epmesh_redial_schedule:step(wake, At, State), Answer)
    end;
minute(Now, {[Effect | Others], State}, Answer) ->
    {More, Next} =
        case Effect of
            {dial, Id} -> epmesh_redial_schedule:step({dialled, Id, Answer(Id)}, Now, State);
            {check_liveness, _} -> epmesh_redial_schedule:step({checked, nothing()}, Now, State);
            check_soon -> {[], State}
        end,
    [{Now, Effect} | minute(Now, {Others ++ More, Next}, Answer)].
