%% Sends one request to the peer over a separate connection, and waits for the answer. Used for
%% requests with a token, for connections to nodes, and in VMs without a session, which are not
%% nodes, or not yet.
-module(epmesh_exchange).

-export([ask/3, ask_with_lag/3, ask_as_node/2, ask_over/3, ask_all/3]).
-export([hold/4, connect/2, stream/4]).

-export_type([check/0]).

%% Inspects the peer's first frame (the welcome), and decides whether to send the request.
-type check() :: fun((epmesh_codec:welcome()) -> ok | {error, epmesh_session:failure()}).

-spec ask(Token :: binary(), epmesh_codec:request(), Timeout :: pos_integer()) ->
    {ok, term()} | {error, epmesh_session:failure()}.
ask(Token, Request, Timeout) ->
    closed(exchange(<<>>, Token, Request, fun any_peer/1, Timeout)).

%% Like ask/3 without a token, but returns how stale the answer may be instead of logging a warning.
-spec ask_with_lag(epmesh_codec:request(), check(), Timeout :: pos_integer()) ->
    {ok, term(), epmesh_codec:lag()} | {error, epmesh_session:failure()}.
ask_with_lag(Request, Check, Timeout) ->
    case open(<<>>, <<>>, Request, Check, Timeout) of
        {{ok, Socket, Answer, _Rest}, Warnings} ->
            ok = gen_tcp:close(Socket),
            Lags = [Lag || {warning, _, Lag} <- Warnings],
            {ok, Answer, hd(Lags ++ [#{caught_up => true, unreached => []}])};
        {Error, _Warnings} ->
            Error
    end.

%% Sends a request with this node's name in the hello. The long-lived session cannot be used for
%% this, because it may have been opened during the boot, before the node had a name.
-spec ask_as_node(epmesh_codec:request(), Timeout :: pos_integer()) ->
    {ok, term()} | {error, epmesh_session:failure()}.
ask_as_node(Request, Timeout) ->
    closed(exchange(epmesh_self:name(), <<>>, Request, fun any_peer/1, Timeout)).

closed({ok, Socket, Answer, _Rest}) ->
    ok = gen_tcp:close(Socket),
    {ok, Answer};
closed(Error) ->
    Error.

%% Like ask_as_node/2, over an open socket to another host's peer. The caller closes the socket.
-spec ask_over(gen_tcp:socket(), epmesh_codec:request(), Timeout :: pos_integer()) ->
    {ok, term()} | {error, epmesh_session:failure()}.
ask_over(Socket, Request, Timeout) ->
    Deadline = erlang:monotonic_time(millisecond) + Timeout,
    case greet(Socket, epmesh_self:name(), <<>>, Request, fun any_peer/1, Deadline) of
        {ok, Received} ->
            case answer(Socket, Received, [], Deadline) of
                {{ok, Answer, _Rest}, _Warnings} -> {ok, Answer};
                {Error, _Warnings} -> Error
            end;
        Error ->
            Error
    end.

%% Sends a request to all these peers at once, and returns the first answer.
-spec ask_all([epmesh_connector:peer()], epmesh_codec:request(), Timeout :: pos_integer()) ->
    {ok, term()} | {error, no_peer}.
ask_all(Peers, Request, Timeout) ->
    Ask = fun(Peer) -> spawn_monitor(fun() -> exit(ask_at(Peer, Request, Timeout)) end) end,
    first_answer(maps:from_list([{Monitor, Pid} || {Pid, Monitor} <- lists:map(Ask, Peers)])).

ask_at(Peer, Request, Timeout) ->
    {_, Monitor} = epmesh_connector:start(inet, Peer),
    receive
        {'DOWN', Monitor, process, _, {connected, Socket}} -> ask_over(Socket, Request, Timeout);
        {'DOWN', Monitor, process, _, _} -> {error, no_peer}
    end.

first_answer(Asking) when map_size(Asking) =:= 0 ->
    {error, no_peer};
first_answer(Asking) ->
    receive
        {'DOWN', Monitor, process, _, {ok, _} = Answer} when is_map_key(Monitor, Asking) ->
            _ = [{demonitor(It, [flush]), exit(Pid, kill)} || {It, Pid} <- maps:to_list(Asking)],
            Answer;
        {'DOWN', Monitor, process, _, _} when is_map_key(Monitor, Asking) ->
            first_answer(maps:remove(Monitor, Asking))
    end.

%% Like ask/3, but the connection stays open, and belongs to the caller.
-spec hold(Token :: binary(), epmesh_codec:request(), check(), Timeout :: pos_integer()) ->
    {ok, gen_tcp:socket(), term()} | {error, epmesh_session:failure()}.
hold(Token, Request, Check, Timeout) ->
    case exchange(<<>>, Token, Request, Check, Timeout) of
        {ok, Socket, Answer, _Rest} -> {ok, Socket, Answer};
        Error -> Error
    end.

%% Has the peer connect to a node. The caller gets a socket that leads there, and the bytes that
%% were already read from it.
-spec connect(Node :: binary(), Timeout :: pos_integer()) ->
    {ok, gen_tcp:socket(), Early :: binary()} | {error, epmesh_session:failure()}.
connect(Node, Timeout) ->
    case exchange(epmesh_self:name(), <<>>, {connect, Node}, fun any_peer/1, Timeout) of
        {ok, Socket, _Done, Early} -> {ok, Socket, Early};
        Error -> Error
    end.

%% Like connect/2, for a resumable connection (a stream). An older peer ignores the mode, and makes
%% a plain connection.
-spec stream(Own :: binary(), Node :: binary(), epmesh_codec:mode(), Timeout :: pos_integer()) ->
    {epmesh_codec:outcome(), gen_tcp:socket(), Early :: binary()}
    | {error, epmesh_session:failure()}.
stream(Own, Node, Mode, Timeout) ->
    Check = fun
        (#{streams := Knows}) when Knows; Mode =:= open -> ok;
        (_) -> {error, {unknown_type, <<"the peer is too old for streams">>}}
    end,
    case exchange(Own, <<>>, {connect, Node, Mode, ticket()}, Check, Timeout) of
        {ok, Socket, {cable, Outcome}, Early} -> {Outcome, Socket, Early};
        {ok, Socket, _Done, Early} -> {plain, Socket, Early};
        Error -> Error
    end.

%% The ticket proves to the peer that this node runs on the same host, so the peer connects it even
%% without the setting remote-access.
ticket() ->
    case epmesh_self:is_relayed() of
        true -> undefined;
        false -> epmesh_streams_api:ticket()
    end.

any_peer(_Welcome) -> ok.

exchange(Own, Token, Request, Check, Timeout) ->
    {Result, Warnings} = open(Own, Token, Request, Check, Timeout),
    lists:foreach(fun({warning, Text, _Lag}) -> epmesh_answer:warn(Text) end, Warnings),
    Result.

%% Returns the result and the peer's warnings. The socket stays open only if the request succeeds.
open(Own, Token, Request, Check, Timeout) ->
    Deadline = erlang:monotonic_time(millisecond) + Timeout,
    {Pid, Mon} = epmesh_connector:start(inet),
    receive
        {'DOWN', Mon, process, Pid, {connected, Socket}} ->
            case greet(Socket, Own, Token, Request, Check, Deadline) of
                {ok, Received} -> with_socket(Socket, answer(Socket, Received, [], Deadline));
                Error -> with_socket(Socket, {Error, []})
            end;
        {'DOWN', Mon, process, Pid, {unreachable, {bad_peer, _} = Reason}} ->
            {{error, Reason}, []};
        {'DOWN', Mon, process, Pid, _} ->
            {{error, no_peer}, []}
    end.

with_socket(Socket, {{ok, Answer, Rest}, Warnings}) ->
    {{ok, Socket, Answer, Rest}, Warnings};
with_socket(Socket, Failed) ->
    ok = gen_tcp:close(Socket),
    Failed.

%% Sends the hello, waits for the welcome, and sends the request. Returns any bytes that followed
%% the welcome.
greet(Socket, Own, Token, Request, Check, Deadline) ->
    Shown =
        case is_of_this_host(Socket) of
            true -> Token;
            false -> <<>>
        end,
    case send(Socket, epmesh_codec:hello(Own, Shown, epmesh_connector:dialled(Socket))) of
        ok ->
            case frame(Socket, <<>>, Deadline) of
                {{welcome, It}, Rest} -> ask_now(Check(It), Socket, Request, Rest);
                {{error, 0, Code, Text}, _} -> {error, {Code, Text}};
                {error, closed} -> {error, plain_epmd};
                _ -> {error, no_peer}
            end;
        Error ->
            Error
    end.

%% The token is sent in clear text, so only a peer on this host may receive it.
is_of_this_host(Socket) ->
    case {inet:peername(Socket), inet:sockname(Socket)} of
        {{ok, {{127, _, _, _}, _}}, _} -> true;
        {{ok, {Address, _}}, {ok, {Address, _}}} -> true;
        _ -> false
    end.

ask_now({error, _} = Refusal, _Socket, _Request, _Rest) ->
    Refusal;
ask_now(ok, Socket, Request, Rest) ->
    case send(Socket, epmesh_codec:request(1, Request)) of
        ok -> {ok, Rest};
        Error -> Error
    end.

answer(Socket, Received, Parts, Deadline) ->
    case frame(Socket, Received, Deadline) of
        {{answer, 1, {part, true, Part}}, Rest} ->
            answer(Socket, Rest, [Part | Parts], Deadline);
        {{warning, _, _} = Warning, Rest} ->
            {Result, Later} = answer(Socket, Rest, Parts, Deadline),
            {Result, [Warning | Later]};
        {{answer, 1, Answer}, Rest} ->
            {ok, Result} = epmesh_answer:result(Answer, Parts),
            {{ok, Result, Rest}, []};
        {{error, _, Code, Text}, _} ->
            {{error, {Code, Text}}, []};
        {error, Reason} ->
            {{error, Reason}, []};
        _ ->
            {{error, closed}, []}
    end.

send(Socket, Frame) ->
    case gen_tcp:send(Socket, Frame) of
        ok -> ok;
        {error, _} -> {error, closed}
    end.

%% The next frame, and the bytes after it.
frame(Socket, Received, Deadline) ->
    case epmesh_codec:split(Received) of
        {ok, Frame, Rest} ->
            {epmesh_codec:decode(Frame), Rest};
        more ->
            Left = max(0, Deadline - erlang:monotonic_time(millisecond)),
            case gen_tcp:recv(Socket, 0, Left) of
                {ok, Data} -> frame(Socket, <<Received/binary, Data/binary>>, Deadline);
                {error, timeout} -> {error, timeout};
                {error, _} -> {error, closed}
            end;
        {malformed, _} = Malformed ->
            {Malformed, <<>>}
    end.
