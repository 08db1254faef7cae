-module(epmesh_pattern_tests).

-include_lib("eunit/include/eunit.hrl").

matches_test_() ->
    [
        ?_assertEqual(Expected, matches(Node, Pattern))
     || {Node, Pattern, Expected} <- [
            {<<"app1@h1">>, <<"*">>, true},
            {<<"app1@h1">>, <<"app*@*">>, true},
            {<<"app1@h1">>, <<"app?@h?">>, true},
            {<<"app1@h1.example.com">>, <<"*@*.example.com">>, true},
            {<<"app1@h1xexample.com">>, <<"*@h1.example.com">>, false},
            {<<"other@h1">>, <<"app*@*">>, false},
            {<<"my_app1@h1">>, <<"app*@*">>, false},
            {<<"app1@h10">>, <<"app1@h1">>, false},
            {<<"räbbit@h1"/utf8>>, <<"r?bbit@*">>, true},
            {<<"web@h1">>, ["app@*", <<"web@*">>], true},
            {<<"app_admin@h1">>, "app@*", false},
            {<<"aab@h1">>, <<"*ab@*1">>, true},
            {<<(binary:copy(<<"a">>, 250))/binary, "@h">>, binary:copy(<<"*a">>, 200), false},
            {<<"app@h1">>, [], false}
        ]
    ].

parse_notText_error_test_() ->
    [?_assertEqual(error, epmesh_pattern:parse(Bad)) || Bad <- [nil, 7, ["a", b], <<255>>]].

on_any_host_test_() ->
    [
        ?_assertEqual(Expected, epmesh_pattern:on_any_host(Patterns))
     || {Patterns, Expected} <- [
            {[<<"shop@h1">>, <<"shop@*.example.com">>], [<<"shop@*">>]},
            {[<<"*_web@h?">>], [<<"*_web@*">>]},
            {[<<"shop*h1">>], [<<"shop*@*">>]},
            {[<<"shop?h1">>], [<<"shop*@*">>]}
        ]
    ].

matches(Node, Given) ->
    {ok, Patterns} = epmesh_pattern:parse(Given),
    epmesh_pattern:matches(Node, Patterns).
