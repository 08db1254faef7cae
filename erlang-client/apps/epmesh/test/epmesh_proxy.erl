%% A network between a node and its peer, which a test can break.
-module(epmesh_proxy).

-export([start/1, tell/2]).

%% Forwards a port of loopback until the caller ends.
start(To) ->
    Connections = ets:new(?MODULE, [public]),
    Port = epmesh_world:listener(fun(Node) ->
        true = ets:insert(Connections, {self()}),
        case gen_tcp:connect({127, 0, 0, 1}, To, [binary, {active, once}, {nodelay, true}]) of
            {ok, Peer} ->
                _ = inet:setopts(Node, [{active, once}, {nodelay, true}, {buffer, 16384}]),
                copy(Node, Peer, 0);
            {error, _} ->
                ok
        end
    end),
    #{port => Port, connections => Connections}.

%% Injects a fault into the open connections. {slow, Ms} pauses for each 16 KiB that the node sends.
-spec tell(map(), reset | close | silence | {slow, pos_integer()}) -> ok.
tell(#{connections := Connections}, Fault) ->
    lists:foreach(fun({Pid}) -> Pid ! Fault end, ets:tab2list(Connections)).

copy(Node, Peer, PauseMs) ->
    receive
        {tcp, From, Bytes} ->
            _ = From =:= Node andalso timer:sleep(PauseMs),
            _ = gen_tcp:send(hd([Node, Peer] -- [From]), Bytes),
            _ = inet:setopts(From, [{active, once}]),
            copy(Node, Peer, PauseMs);
        {slow, Ms} ->
            copy(Node, Peer, Ms);
        reset ->
            [inet:setopts(Socket, [{linger, {true, 0}}]) || Socket <- [Node, Peer]];
        silence ->
            receive
                close -> ok
            end;
        _Closed ->
            ok
    end.
