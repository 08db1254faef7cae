%% What epmesh_stream_SUITE runs on its nodes.
-module(epmesh_traffic).

-include("epmesh_test.hrl").

-export([start/1, rounds/1, echo/1, sink/0, send/2, count/0, hog/1, reload/0, fill/1, knock/3]).
-export([job/1, carriers/0, carried_bytes/0, written/0]).

%% Starts a process that sends numbered messages to Node and checks their echoes. Any other message,
%% such as nodedown, crashes the process.
start(Node) ->
    Rounds = counters:new(1, []),
    Pid = spawn(fun() ->
        true = monitor_node(Node, true),
        exchange(spawn_link(Node, ?MODULE, echo, [self()]), Rounds, 0)
    end),
    persistent_term:put({?MODULE, Node}, {Pid, Rounds}).

rounds(Node) ->
    {Pid, Rounds} = persistent_term:get({?MODULE, Node}),
    is_process_alive(Pid) orelse error({traffic_ended, node(), Node}),
    counters:get(Rounds, 1).

exchange(Echo, Rounds, First) ->
    Numbers = lists:seq(First, First + 9),
    Sent = [Echo ! binary:copy(<<N:32>>, rand:uniform(10000)) || N <- Numbers],
    lists:foreach(fun(Message) -> true = next() =:= Message end, Sent),
    counters:add(Rounds, 1, 1),
    timer:sleep(10),
    exchange(Echo, Rounds, First + 10).

echo(To) ->
    To ! next(),
    echo(To).

next() ->
    receive
        Message -> Message
    end.

sink() ->
    register(sink, spawn(timer, sleep, [infinity])).

send(Node, Count) ->
    lists:foreach(fun(_) -> {sink, Node} ! <<0:80000>> end, lists:seq(1, Count)).

%% A long code path makes the start of epmesh_flush slow, which the connection must wait for.
job([Node]) ->
    ok = code:add_pathsz(filelib:wildcard(code:root_dir() ++ "/**/")),
    pong = net_adm:ping(Node),
    [_] = carriers(),
    ok = send(Node, 800),
    init:stop().

count() ->
    element(2, process_info(whereis(sink), message_queue_len)).

%% Keeps the only scheduler busy at high priority until a message of this node has come back.
hog(Node) ->
    Echo = spawn(Node, ?MODULE, echo, [self()]),
    process_flag(priority, high),
    Echo ! back,
    spin(erlang:monotonic_time(millisecond) + ?HANG).

spin(Deadline) ->
    receive
        back -> true
    after 0 -> erlang:monotonic_time(millisecond) < Deadline andalso spin(Deadline)
    end.

%% Reloads and purges all modules of the client, as a code reloading tool would.
reload() ->
    _ = application:load(epmesh),
    {ok, Modules} = application:get_key(epmesh, modules),
    Load = fun(Module) ->
        {module, _} = code:load_file(Module),
        code:purge(Module)
    end,
    lists:foreach(Load, Modules -- [?MODULE]).

carriers() ->
    case whereis(epmesh_flush) of
        undefined -> [];
        Flush -> maps:values(sys:get_state(Flush, ?HANG))
    end.

%% The total size of the binaries that the connections' proxy processes (carriers) refer to.
carried_bytes() ->
    Infos = [process_info(Carrier, binary) || Carrier <- carriers()],
    lists:sum([Size || {binary, Binaries} <- Infos, {_, Size, _} <- Binaries]).

%% For each carrier, the number of writes to its sockets, and their bytes.
written() ->
    [written(Carrier) || Carrier <- lists:sort(carriers())].

written(Carrier) ->
    {links, Links} = process_info(Carrier, links),
    Stats = lists:append([
        Its
     || Port <- Links, is_port(Port), {ok, Its} <- [inet:getstat(Port, [send_cnt, send_oct])]
    ]),
    list_to_tuple([lists:sum(proplists:get_all_values(It, Stats)) || It <- [send_cnt, send_oct]]).

%% Registers Count dummy processes as streams, to reach the node's limit.
fill(Count) ->
    Hold = fun() -> epmesh_streams_api:join() andalso next() end,
    lists:foreach(fun(_) -> spawn(Hold) end, lists:seq(1, Count)).

%% Acts as a relay: connects from address From to this node's stream port at To, and asks for a
%% stream.
knock(From, To, Ticket) ->
    {Port, Own} = epmesh_streams_api:listen(To),
    {ok, Socket} = gen_tcp:connect(To, Port, [binary, {active, false}, {ip, From}]),
    ok = gen_tcp:send(Socket, ["epmesh-stream?", 1, maps:get(Ticket, #{own => Own}, Ticket)]),
    case gen_tcp:recv(Socket, 15) of
        {ok, <<"epmesh-stream!", 1>>} -> stream;
        {ok, <<"epmesh-stream!", 0>>} -> declined;
        {error, closed} -> closed
    end.
