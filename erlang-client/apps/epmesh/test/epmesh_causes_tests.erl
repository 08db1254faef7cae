-module(epmesh_causes_tests).

-include_lib("eunit/include/eunit.hrl").

noRoute_quotesTheName_test() ->
    ?assertEqual(
        "The peer's relay has no route to db$(id)@h2. Run epmesh doctor 'db$(id)@h2'.",
        text(#{cause => no_route})
    ).

cutWithoutAnId_quotesItsSides_test() ->
    Text = text(#{cause => cut, rule => #{low => <<"*@h1">>, high => <<"db$(id)@h2">>}}),
    ?assertMatch("epmesh fix '*@h1' 'db$(id)@h2' ends it now.", string:find(Text, "epmesh fix")).

text(Facts) ->
    map_get(text, epmesh_causes:with_text(Facts#{node => <<"db$(id)@h2">>})).
