%% Tests EPMESH_VIA against a scripted peer. RemoteAccessTest of chaos-tests has real ones.
-module(epmesh_via_tests).

-include_lib("eunit/include/eunit.hrl").
-include("epmesh_test.hrl").

-define(NODE, <<"b@h2">>).

connect_forwardThatLeadsNowhere_saysSo_test() ->
    ?assertMatch("the port is forwarded, but no" ++ _, with_peer(fun read_hello/1, fun reason/0)).

connect_badAddress_saysSo_test() ->
    ?assertMatch("that is not an address" ++ _, with_via("a:b", fun reason/0)).

listen_bytesThatCameWithTheAnswer_areNotLost_test() ->
    Echo = fun(Socket) ->
        await_connect(Socket),
        ok = gen_tcp:send(Socket, [frame(181, 1, <<>>), "early"]),
        {ok, Data} = gen_tcp:recv(Socket, 4, ?HANG),
        ok = gen_tcp:send(Socket, Data)
    end,
    with_peer(Echo, fun() ->
        {ok, Address, Port, 6} = epmesh_route:proxy(?NODE, inet),
        {ok, Socket} = gen_tcp:connect(Address, Port, [binary, {active, false}]),
        ?assertEqual({ok, <<"early">>}, gen_tcp:recv(Socket, 5, ?HANG)),
        ?assertEqual({error, econnrefused}, gen_tcp:connect(Address, Port, [])),
        ok = gen_tcp:send(Socket, "late"),
        ?assertEqual({ok, <<"late">>}, gen_tcp:recv(Socket, 4, ?HANG)),
        ?assertEqual({error, closed}, gen_tcp:recv(Socket, 0, ?HANG))
    end).

listen_peerAnnouncesADelay_restartsDistributionsTimer_test() ->
    Delay = fun(Socket) ->
        await_connect(Socket),
        ok = gen_tcp:send(Socket, [frame(250, 1, <<?HANG:32>>), frame(181, 1, <<>>), "joined"])
    end,
    Timer = dist_util:start_timer(?HANG),
    1 = erlang:trace(Timer, true, ['receive']),
    with_peer(Delay, fun() ->
        {ok, Address, Port, 6} = epmesh_route:proxy(?NODE, inet),
        {ok, Socket} = gen_tcp:connect(Address, Port, [binary, {active, false}]),
        ?assertEqual({ok, <<"joined">>}, gen_tcp:recv(Socket, 6, ?HANG))
    end),
    receive
        {trace, Timer, 'receive', Message} -> ?assertEqual({self(), reset}, Message)
    after ?HANG -> error(not_restarted)
    end,
    dist_util:cancel_timer(Timer).

%% Without EPMESH_VIA, a close after the hello would indicate a C epmd, and delay the retry by 10 s.
session_closedByTheForward_triesAgainSoon_test() ->
    {ok, Listener} = gen_tcp:listen(0, [binary, {ip, {127, 0, 0, 1}}, {active, false}]),
    {ok, Port} = inet:port(Listener),
    with_via("127.0.0.1:" ++ integer_to_list(Port), fun() ->
        {ok, _} = epmesh_epmd:start(),
        try
            {ok, First} = gen_tcp:accept(Listener, ?HANG),
            read_hello(First),
            ok = gen_tcp:close(First),
            {ok, _} = gen_tcp:accept(Listener, ?HANG),
            ?assertMatch(#{link := connecting, outage := closed}, epmesh_session:info())
        after
            epmesh_epmd:stop()
        end
    end).

%% Fails to connect, and returns the error message without its prefix.
reason() ->
    {error, Reason} = epmesh_exchange:connect(?NODE, ?HANG),
    Start = "epmesh: cannot reach b@h2 through EPMESH_VIA=" ++ os:getenv("EPMESH_VIA") ++ ": ",
    string:prefix(unicode:characters_to_list(epmesh_outage:explain(?NODE, Reason)), Start).

with_peer(Script, Test) ->
    {ok, Listener} = gen_tcp:listen(0, [binary, {ip, {127, 0, 0, 1}}, {active, false}]),
    {ok, Port} = inet:port(Listener),
    _ = spawn_link(fun() ->
        {ok, Socket} = gen_tcp:accept(Listener, ?HANG),
        Script(Socket),
        gen_tcp:close(Socket)
    end),
    with_via("127.0.0.1:" ++ integer_to_list(Port), Test).

with_via(Via, Test) ->
    true = os:putenv("EPMESH_VIA", Via),
    try
        Test()
    after
        os:unsetenv("EPMESH_VIA")
    end.

read_hello(Socket) ->
    {ok, <<Length:16>>} = gen_tcp:recv(Socket, 2, ?HANG),
    {ok, _} = gen_tcp:recv(Socket, Length, ?HANG).

await_connect(Socket) ->
    read_hello(Socket),
    ok = gen_tcp:send(Socket, frame(128, 0, <<1:16, 0:16, 0:16, 0:16, 0:32>>)),
    Request = epmesh_codec:request(1, {connect, ?NODE}),
    {ok, Request} = gen_tcp:recv(Socket, byte_size(Request), ?HANG).

frame(Type, Number, Body) ->
    <<(byte_size(Body) + 5):32, Type, Number:32, Body/binary>>.
