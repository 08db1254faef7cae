-module(epmesh_watch_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ALL, <<"*">>).

watch_test_() ->
    Cases = [
        {"a snapshot fills the table", fun fills/0},
        {"changes are applied", fun changes/0},
        {"a later snapshot removes the names that it lacks", fun later_snapshot/0},
        {"an incomplete snapshot removes no name", fun unfinished_snapshot/0},
        {"a restarted peer gets time to join", fun joining/0},
        {"a session that resumes asks for what has changed", fun resumes/0},
        {"a session interrupted in a snapshot asks for all names", fun resumes_not/0},
        {"an unchanged name sends no event", fun no_event/0},
        {"too many names are watched on demand", fun on_demand/0},
        {"the oldest of too many watched names is dropped", fun oldest/0},
        {"a subscriber hears of each change in a growing mesh", fun subscriber_keeps_all/0},
        {"a subscriber of a pattern hears only of its changes", fun subscriber_of_pattern/0},
        {"a subscriber does not hear of the names that fill the cache", fun subscriber_waits/0},
        {"a subscriber does not wait for a peer that is down", fun subscriber_waits_not/0},
        {"forget/1 removes all names", fun forgets/0},
        {"a subscriber that has exited gets no events", fun subscriber_ends/0}
    ],
    {foreach,
        fun() -> [Table:create() || Table <- [epmesh_names, epmesh_shared_state]] end,
        fun(_) -> [Table:delete() || Table <- [epmesh_names, epmesh_shared_state]] end,
        Cases}.

fills() ->
    Watches = filled([<<"a@h">>]),
    ?assertEqual({{10, 0, 0, 1}, 4000, 6}, epmesh_names:endpoint(<<"a@h">>)),
    ?assertEqual(undefined, epmesh_names:endpoint(<<"b@h">>)),
    ?assertEqual(all, epmesh_watch:kind(Watches)).

changes() ->
    Ref = epmesh_subscribers:add(self(), [?ALL]),
    Watches = filled([<<"a@h">>, <<"b@h">>]),
    Nodes = [record(<<"b@h">>, 4001), record(<<"c@h">>)],
    {[], _} = deliver(?ALL, {watched, changes, false, {1, 6}, Nodes, [<<"a@h">>]}, Watches),
    ?assertEqual([<<"b@h">>, <<"c@h">>], known()),
    ?assertMatch(
        [
            {up, <<"a@h">>},
            {up, <<"b@h">>},
            {changed, <<"b@h">>},
            {up, <<"c@h">>},
            {down, <<"a@h">>}
        ],
        events(Ref)
    ).

later_snapshot() ->
    {[], _} = deliver(?ALL, snapshot(false, {1, 9}, [<<"b@h">>]), filled([<<"a@h">>, <<"b@h">>])),
    ?assertEqual([<<"b@h">>], known()).

unfinished_snapshot() ->
    Watches = filled([<<"a@h">>, <<"b@h">>]),
    {[], Part} = deliver(?ALL, snapshot(true, {1, 9}, [<<"c@h">>]), Watches),
    ?assertEqual([<<"a@h">>, <<"b@h">>, <<"c@h">>], known()),
    {[], _} = deliver(?ALL, snapshot(false, {1, 9}, [<<"a@h">>]), Part),
    ?assertEqual([<<"a@h">>, <<"c@h">>], known()).

joining() ->
    Watches = filled([<<"a@h">>, <<"b@h">>]),
    {[], Other} = deliver(?ALL, snapshot(false, {2, 1}, [<<"b@h">>]), Watches),
    ?assertEqual([<<"a@h">>, <<"b@h">>], known()),
    {[], Joined} = deliver(?ALL, added({2, 2}, [<<"c@h">>]), Other),
    {[], Early} = update(epmesh_watch:check_join(1, epmesh_watch:joined(Joined))),
    {[readiness], Asked} = update(epmesh_watch:check_join(2, Early)),
    ?assertEqual([<<"a@h">>, <<"b@h">>, <<"c@h">>], known()),
    ?assertMatch({[], _}, update(epmesh_watch:check_join(2, epmesh_watch:joined(Asked)))),
    ?assertEqual([<<"b@h">>, <<"c@h">>], known()).

resumes() ->
    {Requests, Again} = reopen(false, filled([<<"a@h">>])),
    ?assertEqual([{watch, ?ALL, {1, 5}}], Requests),
    ?assertNot(epmesh_watch:is_current(<<"a@h">>)),
    {[], _} = deliver(?ALL, added({1, 5}, []), Again),
    ?assert(epmesh_watch:is_current(<<"a@h">>)).

resumes_not() ->
    {[], Part} = deliver(?ALL, snapshot(true, {1, 9}, [<<"c@h">>]), filled([<<"a@h">>])),
    ?assertMatch({[{watch, ?ALL, undefined}], _}, reopen(false, Part)).

no_event() ->
    Watches = filled([<<"a@h">>]),
    Ref = epmesh_subscribers:add(self(), [?ALL]),
    {[], _} = deliver(?ALL, snapshot(false, {1, 9}, [<<"a@h">>]), Watches),
    ?assertEqual([], events(Ref)).

on_demand() ->
    {Requests, Watches} = deliver(?ALL, snapshot(true, {1, 5}, many()), opened(false)),
    ?assertEqual([{unwatch, number(?ALL)}], Requests),
    ?assertEqual({on_demand, 0}, {epmesh_watch:kind(Watches), epmesh_names:size()}),

    %% Updates that were in flight when the watch was cancelled are ignored.
    {[], Watches} = deliver(?ALL, snapshot(false, {1, 5}, many()), Watches),
    ?assertEqual(0, epmesh_names:size()),

    {Begin, Named} = update(epmesh_watch:found(<<"a@h">>, Watches)),
    ?assertEqual([{watch, <<"a@h">>, undefined}], Begin),
    {[], Begun} = deliver(<<"a@h">>, snapshot(false, {1, 5}, [<<"a@h">>]), Named),
    ?assertEqual([<<"a@h">>], known()),
    ?assertMatch({[], _}, update(epmesh_watch:found(<<"a@h">>, Begun))),

    {[], Gone} = deliver(<<"a@h">>, {watched, changes, false, {1, 6}, [], [<<"a@h">>]}, Begun),
    ?assertEqual([], known()),

    ?assertMatch({[{watch, <<"a@h">>, {1, 6}}], _}, reopen(true, Gone)),
    ?assertMatch({[{watch, ?ALL, undefined}], _}, reopen(false, Gone)).

oldest() ->
    Find = fun(N, Before) -> element(2, update(epmesh_watch:found(name(N), Before))) end,
    Full = lists:foldl(Find, opened(true), lists:seq(1, 250)),
    {[], Filled} = deliver(name(1), snapshot(false, {1, 5}, [name(1)]), Full),
    {Requests, _} = update(epmesh_watch:found(name(251), Filled)),
    ?assertEqual([{unwatch, number(name(1))}, {watch, name(251), undefined}], Requests),
    ?assertEqual([], known()).

subscriber_keeps_all() ->
    Watches = filled([<<"a@h">>]),
    Ref = epmesh_subscribers:add(self(), [?ALL]),
    {[], Large} = deliver(?ALL, added({1, 6}, many()), Watches),
    {[], Later} = deliver(?ALL, added({1, 7}, [<<"b@h">>]), Large),
    ?assertEqual([{up, Node} || Node <- many() ++ [<<"b@h">>]], events(Ref)),

    ok = epmesh_subscribers:remove(Ref),
    ?assertMatch({[{unwatch, _}], _}, update(Later)),
    ?assertEqual([], known()).

subscriber_of_pattern() ->
    Pattern = <<"app*@*">>,
    Watches = filled([<<"app1@h">>, <<"app2@h">>]),
    Ref = epmesh_subscribers:add(self(), [Pattern]),
    {Requests, Large} = deliver(?ALL, added({1, 6}, many()), Watches),
    ?assertEqual([{unwatch, number(?ALL)}, {watch, Pattern, undefined}], Requests),
    ?assertNot(epmesh_watch:is_complete([Pattern], Large)),

    {[], Now} = deliver(Pattern, snapshot(false, {1, 7}, [<<"app1@h">>, <<"app3@h">>]), Large),
    ?assertEqual([{up, <<"app3@h">>}, {down, <<"app2@h">>}], events(Ref)),
    ?assert(epmesh_watch:is_complete([Pattern], Now)),
    ?assertNot(epmesh_watch:is_complete([?ALL], Now)).

subscriber_waits() ->
    Tag = make_ref(),
    {[], Early} = update(epmesh_watch:subscribe({self(), Tag}, [?ALL], epmesh_watch:new())),
    {[_Watch], Waiting} = update(epmesh_watch:opened(true, Early)),
    {[], Part} = deliver(?ALL, snapshot(true, {1, 5}, [<<"a@h">>]), Waiting),
    ?assertEqual(none, reply(Tag)),
    {[], Filled} = deliver(?ALL, snapshot(false, {1, 5}, [<<"b@h">>]), Part),
    {ok, Ref} = reply(Tag),
    {[], _} = deliver(?ALL, added({1, 6}, [<<"c@h">>]), Filled),
    ?assertEqual([{up, <<"c@h">>}], events(Ref)).

subscriber_waits_not() ->
    Tag = make_ref(),
    {_, Waiting} = update(epmesh_watch:subscribe({self(), Tag}, [?ALL], opened(true))),
    _ = epmesh_watch:closed(Waiting),
    ?assertMatch({ok, _}, reply(Tag)).

forgets() ->
    Ref = epmesh_subscribers:add(self(), [?ALL]),
    Watches = epmesh_watch:forget(filled([<<"a@h">>])),
    ?assertEqual([], known()),
    ?assertEqual([{up, <<"a@h">>}, {down, <<"a@h">>}], events(Ref)),
    ?assertMatch({[{watch, ?ALL, undefined}], _}, reopen(false, Watches)).

subscriber_ends() ->
    Ref = epmesh_subscribers:add(self(), [?ALL]),
    ok = epmesh_subscribers:remove_process(self()),
    _ = filled([<<"a@h">>]),
    ?assertEqual([], events(Ref)).

opened(IsLarge) ->
    element(2, reopen(IsLarge, epmesh_watch:new())).

reopen(IsLarge, Watches) ->
    update(epmesh_watch:opened(IsLarge, epmesh_watch:closed(Watches))).

%% Numbers the requests, as epmesh_requests does.
update(Before) ->
    {Requests, Watches} = epmesh_watch:update(Before),
    Begin = fun(Pattern, Its) -> epmesh_watch:begun(number(Pattern), Pattern, Its) end,
    {Requests, lists:foldl(Begin, Watches, [Pattern || {watch, Pattern, _} <- Requests])}.

number(Pattern) -> binary:decode_unsigned(Pattern).

deliver(Pattern, Answer, Watches) ->
    update(epmesh_watch:watched(number(Pattern), Answer, Watches)).

filled(Nodes) ->
    {[], Watches} = deliver(?ALL, snapshot(false, {1, 5}, Nodes), opened(false)),
    Watches.

snapshot(More, Version, Nodes) ->
    {watched, snapshot, More, Version, [record(Node) || Node <- Nodes], []}.

added(Version, Nodes) ->
    {watched, changes, false, Version, [record(Node) || Node <- Nodes], []}.

record(Node) ->
    record(Node, 4000).

record(Node, Port) ->
    Raw =
        <<
            (byte_size(Node)):16, Node/binary, 0, 8:16, "10.0.0.1", Port:16, 77, 0, 0, 0, 0, 0:64,
            6:16, 5:16, 0, 0, 1, 0:16, 0, 0:32
        >>,
    {Node, {{10, 0, 0, 1}, Port, 6}, Raw}.

many() -> [name(N) || N <- lists:seq(1, 10001)].

name(N) -> <<"n", (integer_to_binary(N))/binary, "@h">>.

known() -> lists:sort(epmesh_names:matching([?ALL])).

reply(Tag) ->
    receive
        {Tag, Reply} -> Reply
    after 0 -> none
    end.

events(Ref) ->
    receive
        {epmesh, Ref, {Change, #{node := Node}}} -> [{Change, Node} | events(Ref)]
    after 0 -> []
    end.
