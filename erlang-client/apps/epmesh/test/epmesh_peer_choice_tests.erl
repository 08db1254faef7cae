-module(epmesh_peer_choice_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PEER(N), {[{203, 0, 113, N}], 1}).

choice_test_() ->
    {foreach,
        fun() ->
            true = os:putenv("EPMESH_PEER", "203.0.113.1:1,203.0.113.2:1,203.0.113.3:1"),
            epmesh_shared_state:create()
        end,
        fun(_) ->
            true = os:unsetenv("EPMESH_PEER"),
            epmesh_shared_state:delete()
        end,
        [
            {"an attempt tries each peer once", fun each_once/0},
            {"only a hanging peer loses its turn", fun lost/0},
            {"a move outdates the choice, and the others follow in turn", fun moves/0},
            {"a malformed list has one attempt", fun malformed/0}
        ]}.

each_once() ->
    ?assert(epmesh_peer_choice:has_others()),
    ?assertEqual([?PEER(1), ?PEER(2), ?PEER(3)], attempt()),
    ?assertEqual([?PEER(1), ?PEER(2), ?PEER(3)], attempt()).

lost() ->
    Choice = epmesh_peer_choice:first(),
    ok = epmesh_peer_choice:lost(closed),
    ?assertNot(epmesh_peer_choice:is_outdated(Choice)),
    ok = epmesh_peer_choice:lost(hangs),
    ?assertEqual([?PEER(2), ?PEER(3), ?PEER(1)], attempt()).

moves() ->
    Choice = epmesh_peer_choice:first(),
    ok = epmesh_peer_choice:move_to(?PEER(3)),
    ?assert(epmesh_peer_choice:is_outdated(Choice)),
    ?assertNot(epmesh_peer_choice:is_outdated(epmesh_peer_choice:none())),
    ?assertEqual([?PEER(3), ?PEER(1), ?PEER(2)], attempt()).

malformed() ->
    true = os:putenv("EPMESH_PEER", "h1 h2"),
    ?assertNot(epmesh_peer_choice:has_others()),
    ?assertEqual([any], attempt()).

attempt() ->
    tried({ok, epmesh_peer_choice:first()}).

tried({ok, Choice}) ->
    [epmesh_peer_choice:peer(Choice) | tried(epmesh_peer_choice:next(closed, Choice))];
tried(none) ->
    [].
