%% Finds the peer (the epmesh daemon) that runs on this host, which has priority over the other
%% hosts in EPMESH_PEER. A peer that is not set up for a mesh has none: the package may have been
%% installed only for its client.
-module(epmesh_own_peer).

-export([at_epmd_port/0, running_on_this_host/1, probe/1]).

-import(epmesh_times, [ms/1]).

%% The peer at this host's EPMD port, or [] if none answers there.
-spec at_epmd_port() -> [epmesh_connector:peer()].
at_epmd_port() ->
    [epmesh_connector:default() || probe(epmesh_connector:epmd_port()) =:= peer].

%% Those of the listed peers that run on this host. DNS may be silent, so it is asked only if a peer
%% does, and only until that peer's name is found.
-spec running_on_this_host([epmesh_connector:peer()]) -> [epmesh_connector:peer()].
running_on_this_host(Peers) ->
    Runs = fun(Port) -> lists:member(probe(Port), [peer, standalone]) end,
    Ports = lists:filter(Runs, lists:usort([Port || {_, Port} <- Peers])),
    OwnAt = fun(Port) ->
        epmesh_connector:first_resolving_to_this_host([It || {_, At} = It <- Peers, At =:= Port])
    end,
    Own = lists:flatmap(OwnAt, Ports),
    [Peer || Peer <- Peers, lists:member(Peer, Own)].

%% What listens at this port of loopback. `unknown` includes a port that systemd holds for a
%% starting peer. Erlang's epmd would log a hello as garbage, so a registration comes first: an epmd
%% silently accepts a name with an @, and a peer refuses it.
-spec probe(inet:port_number()) -> peer | standalone | other | unknown.
probe(Port) ->
    Name = iolist_to_binary([
        "epmesh-", integer_to_list(erlang:unique_integer([positive])), $@, os:getpid()
    ]),
    Alive = <<$x, 0:16, $H, 0, 6:16, 5:16, (byte_size(Name)):16, Name/binary, 0:16>>,
    case ask(Port, [<<(byte_size(Alive)):16>>, Alive]) of
        {ok, <<_Tag, 0, _Creation/bits>>} -> other;
        {ok, _Refusal} -> by_welcome(ask(Port, epmesh_codec:hello(<<>>, loopback)));
        {error, _} -> unknown
    end.

by_welcome({ok, Bytes}) ->
    case [epmesh_codec:decode(Frame) || {ok, Frame, _} <- [epmesh_codec:split(Bytes)]] of
        [{welcome, #{standalone := true}}] -> standalone;
        _ -> peer
    end;
by_welcome({error, closed}) ->
    other;
by_welcome({error, _}) ->
    unknown.

ask(Port, Request) ->
    case gen_tcp:connect({127, 0, 0, 1}, Port, [inet, binary, {active, false}], ms(local_answer)) of
        {ok, Socket} ->
            _ = gen_tcp:send(Socket, Request),
            Answer = gen_tcp:recv(Socket, 0, ms(local_answer)),
            ok = gen_tcp:close(Socket),
            Answer;
        {error, _} = Error ->
            Error
    end.
