%% A TCP proxy between a node and its peer, which a test opens and closes. While the proxy is
%% closed, nothing listens on its port, as on a host whose peer has stopped.
%%
%% The proofs of the token hold for one connection only, so the proxy replaces them with its own.
-module(epmdless_proxy).

%% OTP 30 deprecates exit/2, but its replacement needs OTP 29.
-compile({nowarn_deprecated_function, {erlang, exit, 2}}).

-export([new/1, open/1, close/1]).

new(To) ->
    #{port => epmesh_world:free_port(), to => To}.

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
accept(Listen, #{to := To} = Proxy) ->
    case gen_tcp:accept(Listen) of
        {ok, Near} ->
            _ = spawn_link(fun() -> accept(Listen, Proxy) end),
            {ok, Far} = gen_tcp:connect({127, 0, 0, 1}, To, [binary, {active, true}]),
            _ = inet:setopts(Near, [{active, true}]),
            copy(Near, Far),
            lists:foreach(fun gen_tcp:close/1, [Near, Far]);
        {error, closed} ->
            ok
    end,
    timer:sleep(infinity).

copy(Near, Far) ->
    receive
        {tcp, Near, Data} ->
            _ = gen_tcp:send(Far, replace(Data, get(clients_proof))),
            copy(Near, Far);
        {tcp, Far, Data} ->
            _ = gen_tcp:send(Near, replace(Data, peers_proof(Data, Near, Far))),
            copy(Near, Far);
        {tcp_closed, _} ->
            ok
    end.

replace(Data, undefined) -> Data;
replace(Data, {Old, New}) -> binary:replace(Data, Old, New).

%% A client waits for the challenge, so that frame arrives by itself.
peers_proof(<<_:32, 152, _:32, F:16, File:F/binary, N:16, Nonce:N/binary, _/bits>>, Near, Far) ->
    {ok, Text} = file:read_file(File),
    Proof = fun(Side, {ok, Client}, {ok, Peer}) ->
        epmesh_operator:proof(Side, string:trim(Text), Nonce, Client, Peer)
    end,
    OfNear = fun(Side) -> Proof(Side, inet:peername(Near), inet:sockname(Near)) end,
    OfFar = fun(Side) -> Proof(Side, inet:sockname(Far), inet:peername(Far)) end,
    _ = put(clients_proof, {OfNear($C), OfFar($C)}),
    {OfFar($P), OfNear($P)};
peers_proof(_Data, _Near, _Far) ->
    undefined.
