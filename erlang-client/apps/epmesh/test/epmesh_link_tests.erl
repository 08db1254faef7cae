%% Seeded simulations of streams on slow and fast links, with breaks and stopping nodes. The
%% simulator, epmesh_model, fails if a byte is duplicated or out of order.
-module(epmesh_link_tests).

-include_lib("eunit/include/eunit.hrl").

-import(epmesh_model, [run/2, fault/2, attempts/1]).
-import(epmesh_seeds, [pick/1]).

-define(SEEDS, 40).
-define(CALLER, {1, 1}).
-define(TARGET, {2, 1}).
-define(STREAM, {?CALLER, ?TARGET}).
%% The pause between the messages of an end that is idle.
-define(NEVER, 1 bsl 40).
%% What a resumption takes on the model's fast link, after the break is noticed.
-define(FAST_RESUMPTION_MS, 200).

scenes_test_() ->
    [{Title, ?_assertEqual(none, first_failure(Scene))} || {Title, Scene} <- scenes()].

mutants_areCaught_test_() ->
    Mutants = [
        {epmesh_round_trip, "estimate_ms(R) + ms(heartbeat)", "0", fun slow_link/0},
        {epmesh_round_trip, "2 * Backoff", "Backoff", fun link_becomes_slow/0},
        {epmesh_round_trip, "Last < Mean / 2", "Last < -Mean", fun break_on_fast_link/0},
        {epmesh_cable_choice, "StartedAt < S", "StartedAt + 60000 < S", fun latency_begins/0},
        {epmesh_late_acks, "Ticks + 1", "Ticks", fun unequal_floods/0},
        {epmesh_late_acks, "min(Outgoing", "max(Outgoing", fun flood_in_one_direction/0},
        {epmesh_flush_wait, "epmesh_probes:longest_wait_ms()", "0", fun stop_after_drop/0},
        {epmesh_flush_wait, "W#wait{other = cut}", "W", fun stop_during_cut/0}
    ],
    [
        {Old, ?_assertMatch({seed, _, _}, epmesh_mutant:with(Module, Old, New, Seeds))}
     || {Module, Old, New, Scene} <- Mutants, Seeds <- [fun() -> first_failure(Scene) end]
    ].

scenes() ->
    [
        {"a slow link keeps its cable", fun slow_link/0},
        {"a link that becomes slow rarely changes its cable", fun link_becomes_slow/0},
        {"a steady latency changes no cable", fun latency_begins/0},
        {"a stream resumes over a slow link", fun restart_on_slow_link/0},
        {"a fast link notices a break in time", fun break_on_fast_link/0},
        {"a flooded direction does not hold up the other one", fun unequal_floods/0},
        {"a flood in one direction needs no second cable", fun flood_in_one_direction/0},
        {"a stopping node delivers its last message", fun stop_after_drop/0},
        {"a stop during a cut is quick", fun stop_during_cut/0},
        {"a stop during a rule's cut of a slow link is quick", fun stop_during_cut_of_slow_link/0}
    ].

first_failure(Scene) -> epmesh_seeds:first_failure(?SEEDS, Scene).

slow_link() ->
    Streams = streams(4),
    World = run(300000, start(Streams, slow(10000))),
    [?assertMatch([{_, connected} | _], history(Stream, World)) || Stream <- Streams],
    check_stability(Streams, World).

link_becomes_slow() ->
    Streams = streams(4),
    Link = slow(10000),
    Fast = run(5000, start(Streams, maps:without([delay, jitter], Link))),
    check_stability(Streams, run(300000, fault({set, Link}, Fast))).

%% Only jitter or a queue can let a new cable overtake the old one.
latency_begins() ->
    Streams = streams(2),
    Fast = run(5000, start(Streams, #{pause => pick([2000, ?NEVER])})),
    World = run(90000, fault({set, #{delay => rand:uniform(10000)}}, Fast)),
    ?assertEqual([0, 0], [changes(Stream, World) || Stream <- Streams]).

%% Needless attempts and changes must end once the streams have measured the link.
check_stability(Streams, World) ->
    [?assertMatch(N when N =< 3, changes(Stream, World)) || Stream <- Streams],
    Later = run(300000, World),
    [?assertMatch(N when N =< 1, changes(It, Later) - changes(It, World)) || It <- Streams],
    ?assertMatch(N when N =< 6 * length(Streams), attempts(Later) - attempts(World)),
    check_delivery(Later).

%% The streams must work again before distribution misses its ticks, which it can after 45 s.
restart_on_slow_link() ->
    Streams = streams(pick([1, 4, 20])),
    #{delay := Delay, jitter := Jitter} = Link = pick([slow(3000), #{delay => 2500, jitter => 20}]),
    Host = rand:uniform(2),
    Stopped = fault({stop, Host}, run(30000, start(Streams, Link))),
    Started = fault({start, Host, true}, run(rand:uniform(3000), Stopped)),
    Back = run(2000 + 6 * (Delay + Jitter), Started),
    ?assertEqual([], [It || It <- Streams, changes(It, Back) =:= changes(It, Started)]),
    Later = run(30000, Back),
    [?assertMatch(N when N =< 2, changes(It, Later) - changes(It, Started)) || It <- Streams],
    check_delivery(Later).

%% The bounds hold again soon after the link was cut or slow. A stream with heartbeats measures the
%% link only when it sends data, so it takes longer.
break_on_fast_link() ->
    Streams = streams(pick([1, 3, 20])),
    Link = #{pause => pick([500, 20000, ?NEVER])},
    NotQuiet = heartbeats(lists:sublist(Streams, 3)),
    Start = run(5000, epmesh_model:new(Streams, Link#{heartbeats => NotQuiet})),
    Before =
        case pick([nothing, cut, slow]) of
            nothing ->
                Start;
            cut ->
                Healed = fault(heal, run(4000, fault({cut, pick([rule, network])}, Start))),
                run(hd([16000 || NotQuiet =/= []] ++ [2000]), Healed);
            slow ->
                Slow = run(30000, fault({set, #{delay => 2500}}, Start)),
                run(hd([500000 || NotQuiet =/= []] ++ [45000]), fault({set, #{delay => 0}}, Slow))
        end,
    {Dropped, LimitMs} = pick([{Streams, 3000}, {[?STREAM], 17000}]),
    Idle = run(rand:uniform(2000), Before),
    After = run(LimitMs, fault({drop, Dropped}, Idle)),
    Since = epmesh_model:now(Idle),
    Noticed = [It || {At, {silent, {It, caller}}} <- epmesh_model:log(After), At >= Since],
    ?assertEqual([], Dropped -- Noticed),
    check_delivery(run(length(Streams) * ?FAST_RESUMPTION_MS, After)).

%% Both ends send more than the link takes. The slow direction needs over a minute for a window of
%% data, and the acks for the fast direction are behind that data. The limit may begin at any time,
%% and a peer may restart.
unequal_floods() ->
    [Slow, Fast] = pick([[caller, target], [target, caller]]),
    Rates = #{Slow => 2000, Fast => 100000},
    Flood = #{pause => 400, bytes => 4000, delay => pick([0, 500])},
    Unlimited = run(pick([3000, 10000]), start([?STREAM], Flood)),
    Limited = run(30000, fault({set, #{rate => Rates}}, Unlimited)),
    Before =
        case pick([nothing, nothing, restart]) of
            nothing -> Limited;
            restart -> fault({start, 1, true}, run(500, fault({stop, 1}, Limited)))
        end,
    World = run(70000, Before),
    [?assertMatch(Ms when Ms < 10000, pause(Role, World)) || Role <- [Slow, Fast]],
    ?assert(messages(Slow, Before, World) > 3 * messages(Fast, Before, World)),
    ?assertMatch(N when N =< 1, changes(?STREAM, World)),
    check_delivery(run(20000, fault(stop_sending, World))).

flood_in_one_direction() ->
    Idle = run(3000, start([?STREAM], #{pause => ?NEVER, rate => 2000})),
    Sender = pick([caller, target]),
    World = run(90000, fault({burst, {?STREAM, Sender}, 100000}, Idle)),
    ?assertEqual([], [At || {At, ack_cable} <- history(?STREAM, World)]),
    check_delivery(World).

pause(Receiver, World) -> epmesh_model:longest_pause({?STREAM, Receiver}, World).

messages(Receiver, Before, After) ->
    End = {?STREAM, Receiver},
    epmesh_model:delivered(End, After) - epmesh_model:delivered(End, Before).

stop_after_drop() ->
    Streams = streams(pick([1, 5, 20])),
    Link = pick([#{}, #{}, #{delay => rand:uniform(1000)}]),
    Settings = Link#{pause => ?NEVER, calls_back => pick([true, false])},
    Idle = run(20000 + rand:uniform(15000), start(Streams, Settings)),
    Stopping = pick([?TARGET, ?TARGET, ?CALLER]),
    Stopped = run(35000, fault({stop_node, Stopping}, fault({drop, [?STREAM]}, Idle))),
    ?assertMatch([_], stop_times(Stopped)),
    ?assertEqual([], epmesh_model:undelivered(Stopped)).

stop_during_cut() ->
    Settings = #{pause => pick([500, ?NEVER]), calls_back => pick([true, false])},
    Idle = run(5000, start(streams(pick([1, 5])), Settings)),
    Cut = run(rand:uniform(5000), fault({cut, pick([rule, network])}, Idle)),
    Stopped = run(3050, fault({stop_node, pick([?TARGET, ?CALLER])}, Cut)),
    ?assertMatch([_], stop_times(Stopped)).

stop_during_cut_of_slow_link() ->
    Settings = #{pause => pick([500, ?NEVER]), delay => rand:uniform(3000)},
    Cut = run(rand:uniform(5000), fault({cut, rule}, run(30000, start(streams(2), Settings)))),
    ?assertMatch([_], stop_times(run(3050, fault({stop_node, pick([?TARGET, ?CALLER])}, Cut)))).

%% One node on the first host calls this many on the second.
streams(Count) -> [{?CALLER, {2, N}} || N <- lists:seq(1, Count)].

start(Streams, Settings) ->
    epmesh_model:new(Streams, Settings#{heartbeats => heartbeats(Streams)}).

heartbeats(Streams) -> pick([[], [], [It || It <- Streams, rand:uniform(2) =:= 1]]).

%% The messages use at most half of the bandwidth on average, but one can fill the link for 5 s.
slow(LongestMs) ->
    Delay = pick([0, rand:uniform(LongestMs div 4), rand:uniform(LongestMs)]),
    {Pause, Bytes} = pick([{1000, 1000}, {10000, 10000}, {?NEVER, 1}]),
    #{
        delay => Delay,
        jitter => pick([20, 1 + min(2 * Delay, 2000), rand:uniform(2000)]),
        rate => pick([2000, 100000000]),
        pause => Pause,
        bytes => Bytes
    }.

check_delivery(World) ->
    Last = run(60000, fault(stop_sending, World)),
    ?assertEqual([], epmesh_model:undelivered(Last)),
    ?assertNot(lists:member(ended, lists:append(maps:values(epmesh_model:statuses(Last))))).

history(Stream, World) ->
    [{At, What} || {At, {What, It}} <- epmesh_model:log(World), It =:= Stream].

changes(Stream, World) -> length([At || {At, changed} <- history(Stream, World)]).

stop_times(World) -> [At || {At, {stopped, _}} <- epmesh_model:log(World)].
