%% Sends numbered messages to other nodes, and notes each gap, each damaged message and each nodedown.
-module(numbered).

-export([listen/0, send_to/1, problems/0, received/0]).

%% Of all nodes together. They share one machine: at a fixed rate for each pair, a large cluster
%% leaves its peers too little processor time to restart within the tick time.
-define(MESSAGES_PER_SECOND, 300).
-define(MAX_BYTES, 8000).
-define(ANSWER_MS, 30000).

%% Starts the receiver. All nodes need theirs before the first one sends.
-spec listen() -> ok.
listen() ->
    Receiver = spawn(fun() ->
        ok = net_kernel:monitor_nodes(true, [nodedown_reason]),
        receiver(#{}, [])
    end),
    true = register(?MODULE, Receiver),
    ok.

-spec send_to([node()]) -> ok.
send_to(Nodes) ->
    persistent_term:put(?MODULE, Nodes),
    Senders = length(Nodes) * (length(Nodes) + 1),
    PauseMs = 1000 * Senders div ?MESSAGES_PER_SECOND,
    lists:foreach(fun(Node) -> spawn(fun() -> sender(Node, 1, PauseMs) end) end, Nodes).

%% What went wrong since the last call. A node that does not answer counts too.
-spec problems() -> [tuple()].
problems() ->
    {_, Silent} = rpc:multicall(persistent_term:get(?MODULE), erlang, node, [], ?ANSWER_MS),
    [{silent, Node} || Node <- Silent] ++ ask(problems).

-spec received() -> non_neg_integer().
received() ->
    ask(received).

ask(Question) ->
    ?MODULE ! {Question, self()},
    receive
        {Question, Answer} -> Answer
    end.

sender(Node, Number, PauseMs) ->
    Bytes = rand:bytes(rand:uniform(?MAX_BYTES)),
    {?MODULE, Node} ! {message, node(), Number, Bytes, erlang:crc32(Bytes)},
    timer:sleep(PauseMs),
    sender(Node, Number + 1, PauseMs).

receiver(Last, Problems) ->
    receive
        {message, Node, Number, Bytes, Sum} ->
            Expected = maps:get(Node, Last, 0) + 1,
            Gap = [{gap, Node, Expected, Number} || Number =/= Expected],
            Damage = [{damaged, Node, Number} || erlang:crc32(Bytes) =/= Sum],
            receiver(Last#{Node => Number}, Gap ++ Damage ++ Problems);
        {nodeup, _, _} ->
            receiver(Last, Problems);
        {nodedown, _, _} = Down ->
            receiver(Last, [Down | Problems]);
        {problems, From} ->
            From ! {problems, lists:reverse(Problems)},
            receiver(Last, []);
        {received, From} ->
            From ! {received, lists:sum(maps:values(Last))},
            receiver(Last, Problems)
    end.
