%% Sends one request to the peer over a separate connection, and waits for the answer. Used for
%% writes, for connections to nodes, and in VMs without a session, which are not
%% nodes, or not yet. A timeout grows if the peer announces a delay, which it does on slow links.
-module(epmesh_exchange).

-export([ask/2, ask_with_lag/3, ask_as_node/2, ask_over/3, ask_at/4]).
-export([hold/3, connect/2, check/1, stream/5]).

-export_type([check/0, prepare/0]).

-import(epmesh_times, [ms/1]).

%% Inspects the peer's first frame (the welcome), and decides whether to send the request.
-type check() :: fun((epmesh_codec:welcome()) -> ok | {error, epmesh_session:failure()}).

%% Sends further requests before the main one, through a function that returns their answers.
-type prepare() :: fun((gen_tcp:socket(), fun((epmesh_codec:request()) -> result())) -> result()).
-type result() :: {ok, term()} | {error, epmesh_session:failure()}.

-spec ask(epmesh_codec:request(), Timeout :: pos_integer()) -> result().
ask(Request, Timeout) ->
    closed(exchange(<<>>, Request, Timeout)).

%% Like ask/2, but returns how stale the answer may be instead of logging a warning.
-spec ask_with_lag(epmesh_codec:request(), check(), Timeout :: pos_integer()) ->
    {ok, term(), epmesh_codec:lag()} | {error, epmesh_session:failure()}.
ask_with_lag(Request, Check, Timeout) ->
    case open(<<>>, Request, Check, Timeout) of
        {{ok, Socket, Answer, _Rest}, Warnings} ->
            ok = gen_tcp:close(Socket),
            Lags = [Lag || {warning, _, Lag} <- Warnings],
            {ok, Answer, hd(Lags ++ [#{caught_up => true, unreached => []}])};
        {Error, _Warnings} ->
            Error
    end.

%% Sends a request with this node's name in the hello. The long-lived session cannot be used for
%% this, because it may have been opened during the boot, before the node had a name.
-spec ask_as_node(epmesh_codec:request(), Timeout :: pos_integer()) -> result().
ask_as_node(Request, Timeout) ->
    closed(exchange(epmesh_self:name(), Request, Timeout)).

closed({ok, Socket, Answer, _Rest}) ->
    ok = gen_tcp:close(Socket),
    {ok, Answer};
closed(Error) ->
    Error.

%% Like ask_as_node/2, over an open socket to another host's peer. The caller closes the socket.
-spec ask_over(gen_tcp:socket(), epmesh_codec:request(), Timeout :: pos_integer()) -> result().
ask_over(Socket, Request, Timeout) ->
    ask_over(Socket, Request, fun any_peer/1, Timeout).

ask_over(Socket, Request, Check, Timeout) ->
    Deadline = erlang:monotonic_time(millisecond) + Timeout,
    case greet(Socket, epmesh_self:name(), Deadline) of
        {ok, Welcome, Received} ->
            case ask_now(Check(Welcome), Socket, Request, Received, Deadline) of
                {{ok, Answer, _Rest}, _Warnings} -> {ok, Answer};
                {Error, _Warnings} -> Error
            end;
        Error ->
            Error
    end.

%% Like ask_as_node/2, at this peer only. Resolving its name and connecting have their own timeouts.
-spec ask_at(epmesh_connector:peer(), epmesh_codec:request(), check(), Timeout :: pos_integer()) ->
    {ok, term()} | {error, term()}.
ask_at(Peer, Request, Check, Timeout) ->
    case dial(Peer) of
        {ok, Socket} ->
            Answer = ask_over(Socket, Request, Check, Timeout),
            ok = gen_tcp:close(Socket),
            Answer;
        Error ->
            Error
    end.

%% Like ask_as_node/2, but Prepare runs first, and the connection stays open for the caller.
-spec hold(prepare(), epmesh_codec:request(), Timeout :: pos_integer()) ->
    {ok, gen_tcp:socket(), term()} | {error, epmesh_session:failure()}.
hold(Prepare, Request, Timeout) ->
    case first_welcome(epmesh_self:name(), Timeout) of
        {ok, Socket, _Welcome, _Received, Deadline} ->
            Ask = fun(One) -> ask_and_warn(Socket, One, Deadline) end,
            Result =
                case Prepare(Socket, Ask) of
                    {ok, _} -> Ask(Request);
                    Failed -> Failed
                end,
            held(Socket, Result);
        %% As for a request over the session, which such a peer does not admit either.
        {error, {busy, _}} ->
            {error, no_peer};
        Error ->
            Error
    end.

%% The peer sends nothing but the answer, so no bytes are left over.
ask_and_warn(Socket, Request, Deadline) ->
    case warned(ask_now(ok, Socket, Request, <<>>, Deadline)) of
        {ok, Answer, _Rest} -> {ok, Answer};
        Error -> Error
    end.

held(Socket, {ok, Answer}) ->
    {ok, Socket, Answer};
held(Socket, Error) ->
    ok = gen_tcp:close(Socket),
    Error.

%% Has the peer connect to a node. The caller gets a socket that leads there, and the bytes that
%% were already read from it.
-spec connect(Node :: binary(), Timeout :: pos_integer()) ->
    {ok, gen_tcp:socket(), Early :: binary()} | {error, epmesh_session:failure()}.
connect(Node, Timeout) ->
    case exchange(epmesh_self:name(), {connect, Node}, Timeout) of
        {ok, Socket, _Done, Early} -> {ok, Socket, Early};
        Error -> Error
    end.

%% Whether the peer reaches a node's port.
-spec check(Node :: binary()) -> ok | {error, epmesh_session:failure()}.
check(Node) ->
    case connect(Node, ms(join)) of
        {ok, Socket, _Early} -> gen_tcp:close(Socket);
        {error, _} = Error -> Error
    end.

%% Like connect/2, for a resumable connection (a stream).
-spec stream(binary(), binary(), epmesh_codec:mode(), binary() | undefined, pos_integer()) ->
    {epmesh_codec:outcome(), gen_tcp:socket(), Early :: binary()}
    | {error, epmesh_session:failure()}.
stream(Own, Node, Mode, Ticket, Timeout) ->
    case exchange(Own, {connect, Node, Mode, Ticket}, Timeout) of
        {ok, Socket, {cable, Outcome}, Early} -> {Outcome, Socket, Early};
        {ok, Socket, _Done, Early} -> {plain, Socket, Early};
        Error -> Error
    end.

any_peer(_Welcome) -> ok.

exchange(Own, Request, Timeout) ->
    warned(open(Own, Request, fun any_peer/1, Timeout)).

warned({Result, Warnings}) ->
    lists:foreach(fun({warning, Text, _Lag}) -> epmesh_answer:warn(Text) end, Warnings),
    Result.

%% Returns the result and the peer's warnings. The socket stays open only if the request succeeds.
open(Own, Request, Check, Timeout) ->
    case first_welcome(Own, Timeout) of
        {ok, Socket, Welcome, Received, Deadline} ->
            with_socket(Socket, ask_now(Check(Welcome), Socket, Request, Received, Deadline));
        Error ->
            {Error, []}
    end.

%% Chooses a peer as the session does: this host's own, and otherwise the first listed one that
%% welcomes this VM. Only that peer gets the request, so a write is never sent twice.
first_welcome(Own, Timeout) ->
    case epmesh_connector:peers() of
        {ok, Peers} -> first_welcome(own_or_all(Peers), Own, Timeout);
        Malformed -> Malformed
    end.

%% If there is a session, it has already looked for this host's peer.
own_or_all(Peers) ->
    case whereis(epmesh_sup) =:= undefined andalso epmesh_situation:fact(has_own_epmd) of
        true ->
            Listed = epmesh_own_peer:running_on_this_host(epmesh_connector:unresolved()),
            hd([Some || [_ | _] = Some <- [Listed, epmesh_own_peer:at_epmd_port(), Peers]]);
        false ->
            Peers
    end.

first_welcome([Last], Own, Timeout) ->
    welcome(Last, Own, Timeout, Timeout);
first_welcome([Peer | Others], Own, Timeout) ->
    case welcome(Peer, Own, min(Timeout, ms(welcome)), Timeout) of
        {error, _} = Error ->
            case first_welcome(Others, Own, Timeout) of
                %% The earlier error may be a refusal, which says more.
                {error, no_peer} -> Error;
                Result -> Result
            end;
        Welcomed ->
            Welcomed
    end.

welcome(Peer, Own, WelcomeMs, Timeout) ->
    Began = erlang:monotonic_time(millisecond),
    case dial(Peer) of
        {ok, Socket} ->
            case greet(Socket, Own, Began + WelcomeMs) of
                {ok, Welcome, Received} ->
                    {ok, Socket, Welcome, Received, Began + Timeout};
                Error ->
                    ok = gen_tcp:close(Socket),
                    Error
            end;
        {error, _} ->
            {error, no_peer}
    end.

dial(Peer) ->
    {Pid, Mon} = epmesh_connector:start(inet, Peer),
    receive
        {'DOWN', Mon, process, Pid, {connected, Socket}} -> {ok, Socket};
        {'DOWN', Mon, process, Pid, {unreachable, timeout}} -> {error, timeout};
        {'DOWN', Mon, process, Pid, _} -> {error, no_peer}
    end.

with_socket(Socket, {{ok, Answer, Rest}, Warnings}) ->
    {{ok, Socket, Answer, Rest}, Warnings};
with_socket(Socket, Failed) ->
    ok = gen_tcp:close(Socket),
    Failed.

%% Sends the hello. Returns the welcome, and any bytes that followed it.
greet(Socket, Own, Deadline) ->
    Hello = epmesh_codec:hello(Own, epmesh_connector:dialled(Socket)),
    case send(Socket, Hello) of
        ok ->
            case frame(Socket, <<>>, Deadline) of
                {{welcome, It}, Rest} -> {ok, It, Rest};
                {{error, 0, Code, Text}, _} -> {error, {Code, Text}};
                {error, closed} -> {error, plain_epmd};
                _ -> {error, no_peer}
            end;
        Error ->
            Error
    end.

ask_now({error, _} = Refusal, _Socket, _Request, _Received, _Deadline) ->
    {Refusal, []};
ask_now(ok, Socket, Request, Received, Deadline) ->
    case send(Socket, epmesh_codec:request(1, Request)) of
        ok -> answer(Socket, Received, [], Deadline);
        Error -> {Error, []}
    end.

answer(Socket, Received, Parts, Deadline) ->
    case frame(Socket, Received, Deadline) of
        {{answer, 1, {part, true, Part}}, Rest} ->
            answer(Socket, Rest, [Part | Parts], Deadline);
        {{delay, Ms}, Rest} ->
            ok = epmesh_setup_timer:restart(),
            answer(Socket, Rest, Parts, max(Deadline, erlang:monotonic_time(millisecond) + Ms));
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
