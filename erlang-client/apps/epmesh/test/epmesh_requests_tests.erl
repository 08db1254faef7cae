-module(epmesh_requests_tests).

-include_lib("eunit/include/eunit.hrl").
-include("epmesh_test.hrl").

-define(NAMES, {names, [<<"*">>], undefined}).

requests_test_() ->
    {foreach,
        fun() -> [Table:create() || Table <- [epmesh_names, epmesh_shared_state]] end,
        fun(_) -> [Table:delete() || Table <- [epmesh_names, epmesh_shared_state]] end,
        [
            {"each answer goes to its request, once", fun answers/0},
            {"the parts of an answer arrive as one list", fun parts/0},
            {"a new link sends the watch, and then the held requests", fun held/0},
            {"a request that has timed out is never sent", fun timed_out/0},
            {"a closed link fails all requests", fun closed/0},
            {"too many requests are refused at once", fun busy/0}
        ]}.

answers() ->
    Both = add(second, peers, add(first, ?NAMES, epmesh_requests:new())),
    Answered = receive_all([{answer, 2, done}, {answer, 2, again}], Both),
    _ = receive_all([{error, 1, busy, <<"later">>}], Answered),
    ?assertEqual([{second, {ok, done}}, {first, {error, {busy, <<"later">>}}}], replies()).

parts() ->
    Asked = add(first, ?NAMES, epmesh_requests:new()),
    Begun = receive_all([{answer, 1, {part, true, [a]}}, {answer, 1, {part, true, [b]}}], Asked),
    ?assertEqual([], replies()),
    _ = receive_all([{answer, 1, {part, false, [c]}}], Begun),
    ?assertEqual([{first, {ok, [a, b, c]}}], replies()).

held() ->
    {Frames, _} = epmesh_requests:opened(false, add(first, ?NAMES, epmesh_requests:new())),
    ?assertEqual([watch(2), epmesh_codec:request(1, ?NAMES)], Frames).

timed_out() ->
    Asked = add(first, ?NAMES, epmesh_requests:new()),
    {[], TimedOut} = epmesh_requests:timeout(make_ref(), {request, 1}, Asked),
    {Frames, _} = epmesh_requests:opened(false, TimedOut),
    ?assertEqual([watch(2)], Frames),
    ?assertEqual([{first, {error, timeout}}], replies()).

closed() ->
    Both = add(second, peers, add(first, ?NAMES, epmesh_requests:new())),
    {Frames, _} = epmesh_requests:opened(false, epmesh_requests:closed(no_peer, Both)),
    ?assertEqual([watch(3)], Frames),
    ?assertEqual([{first, {error, no_peer}}, {second, {error, no_peer}}], lists:sort(replies())).

busy() ->
    {Sent, Full} = epmesh_requests:tell(lists:duplicate(1000, ping), epmesh_requests:new()),
    ?assertEqual(1000, length(Sent)),
    ?assertEqual({[], Full}, epmesh_requests:add({self(), first}, ?NAMES, ?HANG, Full)),
    ?assertEqual([{first, {error, busy}}], replies()),
    epmesh_requests:closed(closed, Full).

add(Tag, Request, Before) ->
    {[_Frame], After} = epmesh_requests:add({self(), Tag}, Request, ?HANG, Before),
    After.

receive_all(Messages, Requests) ->
    Receive = fun(Message, Before) ->
        {[], After} = epmesh_requests:received(Message, <<"peer">>, Before),
        After
    end,
    lists:foldl(Receive, Requests, Messages).

watch(Number) -> epmesh_codec:request(Number, {watch, <<"*">>, undefined}).

replies() ->
    receive
        {Tag, _} = Reply when Tag =:= first; Tag =:= second -> [Reply | replies()]
    after 0 -> []
    end.
