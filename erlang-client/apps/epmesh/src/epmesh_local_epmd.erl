%% An epmd inside a node, for a container that runs none (-start_epmd false). It serves only that
%% container. The bytes are in docs/internals/epmd-protocol.md.
%%
%% Loopback is not enough: erl_call and RabbitMQ ask at the address of the container's host name.
%% So it listens at the container's addresses too, but only for callers from the same address.
-module(epmesh_local_epmd).

-export([start_link/1]).

-define(REQUEST_MS, 5000).
-define(ACCEPT_PAUSE_MS, 100).

%% From Linux's tcp.h.
-define(IPPROTO_TCP, 6).
-define(TCP_MD5SIG_EXT, 32).
-define(FLAG_PREFIX, 1).
-define(AF_INET, 2).

%% Serves until the caller exits. The listener at 127.0.0.1 decides which of two nodes serves; an
%% address that cannot be bound, such as ::1 without IPv6, has no callers either.
-spec start_link(inet:port_number()) -> ok | {error, term()}.
start_link(Port) ->
    case listen({127, 0, 0, 1}, Port) of
        {ok, First} ->
            Own = [A || {Net, _, _, _} = A <- epmesh_container:addresses(), Net =/= 127],
            Others = [L || A <- [{0, 0, 0, 0, 0, 0, 0, 1} | Own], {ok, L} <- [listen(A, Port)]],
            Table = ets:new(?MODULE, [public]),
            _ = [spawn_link(fun() -> accept(L, Table) end) || L <- [First | Others]],
            ok;
        {error, _} = Error ->
            Error
    end.

listen(Address, Port) ->
    Options = [{ip, Address}, binary, {active, false}, {reuseaddr, true}, {backlog, 128}],
    gen_tcp:listen(Port, Options ++ only_from(Address, os:type())).

%% Has the kernel drop packets from other addresses, which needs no privilege this way: it demands
%% a TCP signature from the 32 prefixes that cover them. A kernel without signatures ignores these
%% options, so serve/2 checks the caller too.
only_from({A, B, C, D}, {unix, linux}) when A =/= 127 ->
    <<Own:32>> = <<A, B, C, D>>,
    Key = rand:uniform(1 bsl 128),
    [
        {raw, ?IPPROTO_TCP, ?TCP_MD5SIG_EXT, <<
            ?AF_INET:16/native, 0:16, (Own bxor (1 bsl (32 - Length))):32, 0:120/unit:8,
            ?FLAG_PREFIX, Length, 16:16/native, 0:32, Key:128, 0:64/unit:8
        >>}
     || Length <- lists:seq(1, 32)
    ];
only_from(_Address, _System) ->
    [].

accept(Listener, Table) ->
    case gen_tcp:accept(Listener) of
        {ok, Socket} ->
            _ = spawn_link(fun() ->
                _ = serve(Socket, Table),
                gen_tcp:close(Socket)
            end),
            accept(Listener, Table);
        {error, closed} ->
            %% Ends the registrations too.
            exit(shutdown);
        {error, _OutOfDescriptors} ->
            timer:sleep(?ACCEPT_PAUSE_MS),
            accept(Listener, Table)
    end.

serve(Socket, Table) ->
    case is_local(Socket) andalso gen_tcp:recv(Socket, 2, ?REQUEST_MS) of
        {ok, <<Size:16>>} -> answer(gen_tcp:recv(Socket, Size, ?REQUEST_MS), Socket, Table);
        _ -> ok
    end.

is_local(Socket) ->
    case {inet:peername(Socket), inet:sockname(Socket)} of
        {{ok, {Address, _}}, {ok, {Address, _}}} -> true;
        _ -> false
    end.

answer({ok, <<$x, Node/bits>>}, Socket, Table) ->
    register_node(Node, Socket, Table);
answer({ok, <<$z, Name/bits>>}, Socket, Table) ->
    case ets:lookup(Table, Name) of
        [{_, Node}] -> gen_tcp:send(Socket, [$w, 0, Node]);
        [] -> gen_tcp:send(Socket, [$w, 1])
    end;
answer({ok, <<$n>>}, Socket, Table) ->
    Lines = [
        ["name ", Name, " at port ", integer_to_list(Port), $\n]
     || {Name, <<Port:16, _/bits>>} <- ets:tab2list(Table)
    ],
    gen_tcp:send(Socket, [<<(epmesh_connector:epmd_port()):32>> | Lines]);
answer({ok, <<$k>>}, Socket, _Table) ->
    %% As an epmd that has a node.
    gen_tcp:send(Socket, "NO");
answer(_Unknown, _Socket, _Table) ->
    ok.

%% The fields of ALIVE2_REQ are those of PORT2_RESP. The name lasts as long as the connection.
register_node(<<_:32, Highest:16, _:16, N:16, Name:N/binary, _/bits>> = Node, Socket, Table) ->
    case ets:insert_new(Table, {Name, Node}) of
        true ->
            _ = gen_tcp:send(Socket, alive_response(0, Highest)),
            _ = gen_tcp:recv(Socket, 0),
            ets:delete(Table, Name);
        false ->
            gen_tcp:send(Socket, alive_response(1, Highest))
    end;
register_node(_Malformed, _Socket, _Table) ->
    ok.

alive_response(Result, Highest) when Highest >= 6 ->
    <<$v, Result, (3 + rand:uniform(1 bsl 31)):32>>;
alive_response(Result, _Highest) ->
    <<$y, Result, (rand:uniform(3)):16>>.
