%% Assumptions about OTP and Linux that no other test would show to be broken.
-module(epmesh_internals_tests).

-include_lib("eunit/include/eunit.hrl").
-include("epmesh_test.hrl").

inetrc_withTheModuleForIpv6_showsIt_test() ->
    ?assertNot(lists:member({tcp, inet6_tcp}, inet:get_rc())),
    ok = inet_db:set_tcp_module(inet6_tcp),
    Settings = inet:get_rc(),
    ok = inet_db:set_tcp_module(inet_tcp),
    ?assert(lists:member({tcp, inet6_tcp}, Settings)).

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

open_hasOnlyAritiesOfErlEpmd_test() ->
    Opens = fun(Module) -> lists:sort([N || {open, N} <- Module:module_info(exports)]) end,
    ?assertEqual([0, 1, 2], Opens(epmesh_epmd)),
    ?assertEqual([], Opens(epmesh_epmd) -- Opens(erl_epmd)).
