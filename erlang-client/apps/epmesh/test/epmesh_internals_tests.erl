%% Assumptions about OTP and Linux that no other test would show to be broken.
-module(epmesh_internals_tests).

-include_lib("eunit/include/eunit.hrl").
-include("epmesh_test.hrl").

tcpModule_namesItsFamily_test() ->
    ?assertEqual(inet, (inet_db:tcp_module()):family()),
    ?assertEqual(inet6, inet6_tcp:family()).

setupTimer_getsTheSameMessageAsFromOtp_test() ->
    Timer = dist_util:start_timer(?HANG),
    Found = epmesh_setup_timer:find(),
    1 = erlang:trace(Timer, true, ['receive']),
    Next = fun() ->
        receive
            {trace, Timer, 'receive', Message} -> Message
        after ?HANG -> error(no_message)
        end
    end,
    _ = dist_util:reset_timer(Timer),
    Expected = Next(),
    _ = spawn_link(fun() ->
        ok = epmesh_setup_timer:take_over(Found),
        ok = epmesh_setup_timer:restart()
    end),
    ?assertEqual(Expected, Next()),
    dist_util:cancel_timer(Timer).

erlEpmd_exportsEachOpenThatWeForward_test() ->
    Opens = fun(Module) -> lists:sort([N || {open, N} <- Module:module_info(exports)]) end,
    ?assertEqual([0, 1, 2], Opens(epmesh_epmd)),
    ?assertEqual([], Opens(epmesh_epmd) -- Opens(erl_epmd)).
