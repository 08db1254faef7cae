%% Assumptions about OTP and Linux that no other test would show to be broken.
-module(epmesh_internals_tests).

-include_lib("eunit/include/eunit.hrl").

tcpModule_namesItsFamily_test() ->
    ?assertEqual(inet, (inet_db:tcp_module()):family()),
    ?assertEqual(inet6, inet6_tcp:family()).

erlEpmd_exportsEachOpenThatWeForward_test() ->
    Opens = fun(Module) -> lists:sort([N || {open, N} <- Module:module_info(exports)]) end,
    ?assertEqual([0, 1, 2], Opens(epmesh_epmd)),
    ?assertEqual([], Opens(epmesh_epmd) -- Opens(erl_epmd)).
