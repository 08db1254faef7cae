%% A suspended resolver process behaves like a name server that does not answer.
-module(epmesh_resolver_tests).

-include_lib("eunit/include/eunit.hrl").
-include("epmesh_test.hrl").

address_resolverHangs_timesOut_test() ->
    ?assertEqual({ok, {127, 0, 0, 1}}, epmesh_resolver:address(<<"localhost">>, inet, infinity)),
    Resolver = whereis(inet_gethost_native),
    true = erlang:suspend_process(Resolver),
    Result = epmesh_resolver:address("localhost", inet, 1),
    true = erlang:resume_process(Resolver),
    ?assertEqual({error, timeout}, Result).

%% The client would wait for longer than the test does if the second query had the first's timeout.
connect_serverIgnoresTheOtherFamily_usesTheShortTimeout_test() ->
    {ok, Socket} = gen_udp:open(0, [binary, {active, false}, {ip, {127, 0, 0, 1}}]),
    {ok, Port} = inet:port(Socket),
    {Server, Monitor} = spawn_monitor(fun() -> deny_ipv4_only(Socket) end),
    Options = [
        {resolv_conf, ""},
        {nameservers, [{{127, 0, 0, 1}, Port}]},
        {timeout, 2 * ?HANG},
        {lookup, [dns]}
    ],
    Before = [{Key, inet_db:res_option(Key)} || {Key, _} <- Options],
    try
        set_resolver(Options),
        ok = epmesh_world:set_timeouts(#{resolve => ?SHORT, resolve_required => 2 * ?HANG}),
        Connect = fun() -> epmesh_resolver:connect("peer.test", 4369, [], ?HANG) end,
        ?assertEqual({error, nxdomain}, epmesh_resolver:within(?HANG, Connect))
    after
        ok = epmesh_world:set_timeouts(#{all => ?HANG}),
        set_resolver(lists:reverse(Before)),
        ok = gen_udp:close(Socket)
    end,
    receive
        {'DOWN', Monitor, process, Server, Reason} -> ?assertEqual(normal, Reason)
    end.

%% The name server never answers, so waiting for the later name would outlast the test.
listedPeers_ownOneResolves_laterNamesAreNotAwaited_test() ->
    {ok, Socket} = gen_udp:open(0, [{active, false}, {ip, {127, 0, 0, 1}}]),
    {ok, DnsPort} = inet:port(Socket),
    Port = epmesh_world:listener(fun(Client) ->
        {ok, _Hello} = gen_tcp:recv(Client, 0),
        ok = gen_tcp:send(Client, <<"welcome">>)
    end),
    Options = [
        {resolv_conf, ""},
        {nameservers, [{{127, 0, 0, 1}, DnsPort}]},
        {timeout, 2 * ?HANG},
        {lookup, [file, dns]}
    ],
    Before = [{Key, inet_db:res_option(Key)} || {Key, _} <- Options],
    Hosts = [{{192, 0, 2, 1}, "far.test"}, {{127, 0, 1, 1}, "here.test"}],
    Peers = [{[Name], Port} || Name <- ["far.test", "here.test", "backup.test"]],
    try
        set_resolver(Options),
        _ = [ok = inet_db:add_host(Address, [Name]) || {Address, Name} <- Hosts],
        ok = epmesh_world:set_timeouts(#{resolve => 2 * ?HANG, all => ?HANG}),
        Find = fun() -> epmesh_own_peer:running_on_this_host(Peers) end,
        ?assertEqual([{["here.test"], Port}], epmesh_resolver:within(?HANG, Find))
    after
        ok = epmesh_world:set_timeouts(#{all => ?HANG}),
        _ = [ok = inet_db:del_host(Address) || {Address, _} <- Hosts],
        set_resolver(lists:reverse(Before)),
        ok = gen_udp:close(Socket)
    end.

set_resolver(Options) ->
    lists:foreach(fun({Key, Value}) -> ok = inet_db:res_option(Key, Value) end, Options).

%% A name server that says that no name has an A record, and ignores other queries.
deny_ipv4_only(Socket) ->
    case gen_udp:recv(Socket, 0) of
        {ok, {Address, Port, <<Id:16, _Flags:16, Rest/binary>> = Query}} ->
            {ok, Message} = inet_dns:decode(Query),
            [Question] = inet_dns:msg(Message, qdlist),
            NoSuchName = <<Id:16, 16#8183:16, Rest/binary>>,
            case inet_dns:dns_query(Question, type) of
                a -> ok = gen_udp:send(Socket, Address, Port, NoSuchName);
                _ -> ok
            end,
            deny_ipv4_only(Socket);
        {error, _Closed} ->
            ok
    end.
