%% An accepted loopback connection must not be mistaken for distribution's listener. The node would
%% seem to listen only on loopback, and so decline resumable connections from its container's relay.
-module(epmesh_target_tests).

-include_lib("eunit/include/eunit.hrl").

listening_nextToAnAcceptedSocket_isTheListenersAddress_test() ->
    {ok, Listener} = gen_tcp:listen(0, []),
    {ok, Port} = inet:port(Listener),
    {ok, Caller} = gen_tcp:connect({127, 0, 0, 1}, Port, []),
    {ok, Accepted} = gen_tcp:accept(Listener),
    ?assertEqual({{0, 0, 0, 0}, Port}, epmesh_target:listening(Port, [self(), Accepted, Listener])),
    lists:foreach(fun gen_tcp:close/1, [Caller, Accepted, Listener]).
