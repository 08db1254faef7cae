%% A suspended resolver process behaves like a name server that does not answer.
-module(epmesh_resolver_tests).

-include_lib("eunit/include/eunit.hrl").

address_resolverHangs_timesOut_test() ->
    ?assertEqual({ok, {127, 0, 0, 1}}, epmesh_resolver:address(<<"localhost">>, inet, infinity)),
    Resolver = whereis(inet_gethost_native),
    true = erlang:suspend_process(Resolver),
    Result = epmesh_resolver:address("localhost", inet, 1),
    true = erlang:resume_process(Resolver),
    ?assertEqual({error, timeout}, Result).
