%% A TCP proxy between a node and its peer, which a test opens and closes. While the proxy is
%% closed, nothing listens on its port, as on a host whose peer has stopped.
-module(epmdless_proxy).

-export([new/2, open/1, close/1]).

%% With the Kind `older`, the proxy simulates an old peer: it changes the requests for delayed
%% mapping changes (types 14 and 15) to a type that the peer does not know.
new(To, Kind) ->
    #{port => epmesh_world:free_port(), to => To, kind => Kind}.

%% Starts the proxy, which listens until close/1 or until the calling process exits.
open(#{port := Port} = Proxy) ->
    Options = [binary, {active, false}, {reuseaddr, true}, {ip, {127, 0, 0, 1}}, {backlog, 128}],
    {ok, Listen} = gen_tcp:listen(Port, Options),
    _ = put({?MODULE, Port}, {Listen, spawn_link(fun() -> accept(Listen, Proxy) end)}),
    ok.

close(#{port := Port}) ->
    {Listen, First} = erase({?MODULE, Port}),
    true = unlink(First),
    ok = gen_tcp:close(Listen),
    true = exit(First, shutdown),
    ok.

%% Each process serves one connection. They stay linked, and so end together.
accept(Listen, #{to := To, kind := Kind} = Proxy) ->
    case gen_tcp:accept(Listen) of
        {ok, Near} ->
            _ = spawn_link(fun() -> accept(Listen, Proxy) end),
            {ok, Far} = gen_tcp:connect({127, 0, 0, 1}, To, [binary, {active, true}]),
            _ = inet:setopts(Near, [{active, true}]),
            copy(Near, Far, {Kind, 16, <<>>}),
            lists:foreach(fun gen_tcp:close/1, [Near, Far]);
        {error, closed} ->
            ok
    end,
    timer:sleep(infinity).

%% Forwards both directions. The length prefix has 16 bits in the node's first frame, and 32 later.
copy(Near, Far, {Kind, Bits, Received} = Reading) ->
    case Received of
        <<Length:Bits, Type, Body:(Length - 1)/binary, Rest/bits>> ->
            _ = gen_tcp:send(Far, <<Length:Bits, (type(Kind, Type)), Body/binary>>),
            copy(Near, Far, {Kind, 32, Rest});
        _ ->
            receive
                {tcp, Near, Data} ->
                    copy(Near, Far, {Kind, Bits, <<Received/binary, Data/binary>>});
                {tcp, Far, Data} ->
                    _ = gen_tcp:send(Near, Data),
                    copy(Near, Far, Reading);
                {tcp_closed, _} ->
                    ok
            end
    end.

type(older, Late) when Late =:= 14; Late =:= 15 -> 31;
type(_Kind, Type) -> Type.
