-module(epmesh_text_tests).

-include_lib("eunit/include/eunit.hrl").

loopbackHosts_areRecognised_test() ->
    Hosts = [<<"localhost">>, <<"::1">>, <<"127.0.0.1">>, <<"127.200.1.1">>, <<"127.1">>],
    ?assertEqual(Hosts, lists:filter(fun epmesh_text:means_loopback/1, Hosts)),
    ?assertEqual({ok, "127.0.1.1"}, epmesh_lookup:loopback_host(<<"a@127.0.1.1">>)).

names_thatBeginLikeLoopback_areOtherHosts_test() ->
    Hosts = [<<"127.example.com">>, <<"127.0.0.1.example.com">>, <<"127.0.0.256">>],
    ?assertEqual([], lists:filter(fun epmesh_text:means_loopback/1, Hosts)),
    ?assertEqual(error, epmesh_lookup:loopback_host(<<"a@127.example.com">>)).
