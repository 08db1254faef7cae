%% Seeded simulations of resumable connections (streams) through outages of their peers. The
%% simulator, epmesh_model, fails if a byte is duplicated or out of order.
-module(epmesh_resume_tests).

-include_lib("eunit/include/eunit.hrl").

-import(epmesh_model, [run/2, fault/2, attempts/1, statuses/1]).
-import(epmesh_seeds, [pick/1]).

-define(SEEDS, 100).
%% The outage plus ?RESUME_MS stays below the 45 s of silence that the default net_ticktime allows.
-define(LONGEST_OUTAGE_MS, 36000).
-define(RESUME_MS, 8000).

outages_belowTheTickTime_loseNoStreamAndNoByte_test() ->
    ?assertEqual(none, first_failure()).

mutants_areCaught_test_() ->
    Mutants = [
        {epmesh_cable_choice, "false}) -> broken", "false}) -> ended"},
        {epmesh_cable_choice, "become(silent, [], S#choice{silent_since = Now})",
            "{[], S#choice{silent_since = Now}}"},
        {epmesh_redial_schedule, "true -> reset_backoff(Id, Now, Now,",
            "true -> reset_backoff(Id, Now, infinity,"},
        {epmesh_redial_schedule, "Now + pause(Key, Now - Since)}", "Now + 1 + 0 * Since}"}
    ],
    Seeds = fun first_failure/0,
    [
        {New, ?_assertMatch({seed, _, _}, epmesh_mutant:with(Module, Old, New, Seeds))}
     || {Module, Old, New} <- Mutants
    ].

%% Twenty nodes on each host. Some attempts come before their target has registered again.
restart_ofAFullMesh_takesFewAttempts_test() ->
    Nodes = [{Host, N} || Host <- [1, 2], N <- lists:seq(1, 20)],
    Streams = [{A, B} || A <- Nodes, B <- Nodes, A < B],
    Broken = length([Stream || {_, {2, _}} = Stream <- Streams]),
    epmesh_seeds:with_default_times(fun() ->
        _ = rand:seed(exsss, 1),
        Waiting = run(1000, fault({stop, 2}, connected(Streams))),
        ?assert(attempts(Waiting) =< 10 * 20 + 3 * 20),
        Back = run(?RESUME_MS, fault({start, 2, true}, Waiting)),
        ?assertEqual([[flows, flows]], lists:usort(maps:values(statuses(Back)))),
        ?assert(attempts(Back) - attempts(Waiting) < 2 * Broken)
    end).

ambiguousClose_endsStreamUnlessResumedInGracePeriod_test() ->
    Grace = epmesh_times:ms(grace),
    Doubt = fun(Notice, IsForwarded) ->
        New = epmesh_cable_choice:new(first, IsForwarded),
        {Effects, Waiting} = epmesh_cable_choice:step({cable_ended, Notice, true}, 0, New),
        ?assert(lists:member({wake_after, Grace}, Effects)),
        ?assertMatch({[finish], _}, epmesh_cable_choice:step(wake, Grace, Waiting)),
        {_, Resumed} = epmesh_cable_choice:step({offered, second, 1, none}, 1, Waiting),
        ?assertMatch({[], _}, epmesh_cable_choice:step(wake, Grace, Resumed))
    end,
    Doubt(lost, false),
    Doubt(closed, true).

lateProof_doesNotDisplaceANewerCable_test() ->
    Offer = fun(Cable, Number, Choice) ->
        epmesh_cable_choice:step({offered, Cable, Number, none}, 0, Choice)
    end,
    {_, Newer} = Offer(third, 2, epmesh_cable_choice:new(first, false)),
    ?assertMatch({[{close, second}], _}, Offer(second, 1, Newer)).

cable_endsBeforeTheHandshake_endsTheStream_test() ->
    New = epmesh_cable_choice:new(first, false),
    ?assertMatch({[finish], _}, epmesh_cable_choice:step({cable_ended, no_notice, false}, 0, New)).

first_failure() ->
    epmesh_seeds:first_failure(?SEEDS, fun scene/0).

%% A pair may have a stream in each direction, as when both nodes dial at once.
scene() ->
    Nodes = [{Host, N} || Host <- [1, 2], N <- lists:seq(1, rand:uniform(3))],
    Some = [{A, B} || A <- Nodes, B <- Nodes, A =/= B, rand:uniform(3) =:= 1],
    Streams = lists:usort([{{1, 1}, {2, 1}} | Some]),
    Victim = pick(lists:usort([Node || {A, B} <- Streams, Node <- [A, B]])),
    Survive = fun(_, World) -> outage(fun(It) -> It end, Streams, World) end,
    Survived = lists:foldl(Survive, connected(Streams), [1, 2, 3]),
    Killed = outage(fun(World) -> fault({kill, Victim}, World) end, Streams, Survived),
    %% A stream whose connection is silent ends only by its timeout of 90 s, so run for longer.
    Last = run(92000, fault(stop_sending, Killed)),
    {Orphans, Others} = lists:partition(fun({A, B}) -> lists:member(Victim, [A, B]) end, Streams),
    Statuses = statuses(Last),
    ?assertEqual([[ended] || _ <- Orphans], [map_get(Stream, Statuses) || Stream <- Orphans]),
    ?assertEqual([[flows, flows] || _ <- Others], [map_get(Stream, Statuses) || Stream <- Others]),
    ?assertEqual([], lists:usort(epmesh_model:undelivered(Last)) -- Orphans).

connected(Streams) ->
    NotQuiet = [Stream || Stream <- Streams, rand:uniform(3) =:= 1],
    run(1000, epmesh_model:new(Streams, #{heartbeats => NotQuiet, has_hiccups => true})).

outage(Meanwhile, Streams, Before) ->
    Ms = rand:uniform(pick([300, 2000, 7000, ?LONGEST_OUTAGE_MS])),
    Host = rand:uniform(2),
    %% After a short outage the mesh's entries may be unchanged, so that nodes get no update.
    Start = fun(Its) -> {start, Its, Ms > 3000 orelse rand:uniform(2) =:= 1} end,
    {Begin, End} = pick([
        {[{stop, Host}], [Start(Host)]},
        {[{stop, 1}, {stop, 2}], [Start(Host), Start(3 - Host)]},
        {[{hang, Host}], [{continue, Host}]},
        {[{hang, Host}], [Start(Host)]},
        {[{break, 100}], [{break, 50}]}
    ]),
    Apply = fun(Fault, World) -> run(rand:uniform(50), fault(Fault, World)) end,
    Down = run(Ms, Meanwhile(lists:foldl(Apply, Before, Begin))),
    %% Cables also break while their streams resume.
    Up = lists:foldl(Apply, Down, End ++ [{break, 30} || rand:uniform(2) =:= 1]),
    After = run(?RESUME_MS, Up),
    Statuses = maps:values(statuses(After)),
    ?assertEqual([], [Both || [_, _] = Both <- Statuses, Both =/= [flows, flows]]),
    %% Bound the attempts: a node waits for at most two peers, and its probes of each slow down from
    %% ten a second to one.
    Probes = 2 * length(lists:usort([Caller || {Caller, _} <- Streams])) * (35 + Ms div 1000),
    ?assert(attempts(After) - attempts(Before) =< Probes + 4 * length(Streams)),
    After.
