%% An epmd inside a node, for a container that runs none (-start_epmd false). It serves only that
%% container. The peer's RequestCodec and ResponseCodec describe the bytes.
%%
%% Loopback is not enough: erl_call and RabbitMQ ask at the address of the container's host name.
%% So it listens at the container's addresses too, but only for callers from the same address. On
%% a host, that name may also have its own loopback address, such as Debian's 127.0.1.1.
%%
%% A peer (the epmesh daemon) that starts on this host needs the port, and asks for it by looking up
%% a reserved name. Any local user can do that, so a node that is part of a mesh keeps the port.
%%
%% It never waits inside a callback, since a purge of old code kills a process that does.
-module(epmesh_local_epmd).

-behaviour(gen_server).

-export([start_link/2]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2]).

-import(epmesh_times, [ms/1]).

%% From Linux's tcp.h.
-define(IPPROTO_TCP, 6).
-define(TCP_MD5SIG_EXT, 32).
-define(FLAG_PREFIX, 1).
-define(AF_INET, 2).

-define(RELEASE_REQUEST, <<$z, "@epmesh-peer">>).

%% The open connections. Each has either not sent its request yet (`asking`), or has registered a
%% name, which is stored with the fields of its ALIVE2_REQ.
-type clients() :: #{gen_tcp:socket() => asking | {Name :: binary(), Fields :: binary()}}.

-record(state, {owner :: pid(), listeners :: [gen_tcp:socket()], clients = #{} :: clients()}).

%% Serves until the caller exits, or until a peer gets the port. The caller then receives
%% {epmesh_local_epmd, released}. If two nodes try at once, the node that binds 127.0.0.1 wins.
%% Failures to bind other addresses, such as ::1 without IPv6, are ignored, because no client can
%% use those addresses either.
-spec start_link(Host :: binary(), inet:port_number()) -> ok | {error, term()}.
start_link(Host, Port) ->
    case listen({127, 0, 0, 1}, Port) of
        {ok, First} ->
            Own = [A || {Net, _, _, _} = A <- epmesh_this_host:addresses(), Net =/= 127],
            Named = [A || {127, _, _, _} = A <- epmesh_this_host:in_hosts_file(Host)],
            Addresses = lists:usort([{0, 0, 0, 0, 0, 0, 0, 1} | Own ++ Named]) -- [{127, 0, 0, 1}],
            Others = [L || A <- Addresses, {ok, L} <- [listen(A, Port)]],
            State = #state{owner = self(), listeners = [First | Others]},
            {ok, _} = gen_server:start_link(?MODULE, State, []),
            ok;
        {error, _} = Error ->
            Error
    end.

listen(Address, Port) ->
    Options = [{ip, Address}, binary, {active, false}, {reuseaddr, true}, {backlog, 128}],
    gen_tcp:listen(Port, [{inet_backend, inet} | Options] ++ only_from(Address, os:type())).

%% Socket options that make Linux drop packets from all other source addresses, without needing
%% privileges. They require a TCP MD5 signature with a random key from the 32 prefixes that cover
%% every other address. A kernel without signatures ignores them, so admit/2 checks the source too.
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

-spec init(#state{}) -> {ok, #state{}}.
init(#state{listeners = Listeners} = State) ->
    lists:foreach(fun accept/1, Listeners),
    {ok, State}.

handle_call(_, _From, State) ->
    {reply, {error, badarg}, State}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({inet_async, _Listener, _, {error, closed}}, State) ->
    {stop, shutdown, State};
handle_info(Message, #state{clients = Clients} = State) ->
    case must_release(Message) of
        true -> release(State);
        false -> {noreply, State#state{clients = handle(Message, Clients)}}
    end.

must_release({tcp, _Socket, ?RELEASE_REQUEST}) ->
    case epmesh_shared_state:name_status() of
        {_, holder} -> false;
        {_, {published, _}} -> false;
        _ -> not epmesh_shared_state:may_register()
    end;
must_release(_Message) ->
    false.

%% The peer's connection closes with this process, so the port is free when the peer notices that.
release(#state{owner = Owner, listeners = Listeners} = State) ->
    lists:foreach(fun gen_tcp:close/1, Listeners),
    Owner ! {?MODULE, released},
    {stop, normal, State}.

handle({inet_async, Listener, _, {ok, Socket}}, Clients) ->
    true = inet_db:register_socket(Socket, inet_tcp),
    ok = accept(Listener),
    admit(Socket, Clients);
handle({inet_async, Listener, _, {error, _OutOfDescriptors}}, Clients) ->
    ok = accept_later(Listener),
    Clients;
handle({accept, Listener}, Clients) ->
    ok = accept(Listener),
    Clients;
handle({tcp, Socket, Request}, Clients) when map_get(Socket, Clients) =:= asking ->
    %% EPMD responses have no length prefix. If setopts fails, sending fails too.
    _ = inet:setopts(Socket, [{packet, raw}]),
    answer(Request, Socket, Clients);
handle({too_late, Socket}, Clients) when map_get(Socket, Clients) =:= asking ->
    close(Socket, Clients);
handle({Event, Socket, _}, Clients) when Event =:= tcp; Event =:= tcp_error ->
    close(Socket, Clients);
handle({tcp_closed, Socket}, Clients) ->
    close(Socket, Clients);
handle(_, Clients) ->
    Clients.

%% Uses OTP's internal prim_inet, because gen_tcp has no asynchronous accept.
accept(Listener) ->
    case prim_inet:async_accept(Listener, -1) of
        {ok, _} -> ok;
        {error, _OutOfDescriptors} -> accept_later(Listener)
    end.

accept_later(Listener) ->
    _ = erlang:send_after(ms(poll), self(), {accept, Listener}),
    ok.

admit(Socket, Clients) ->
    case is_local(Socket) andalso inet:setopts(Socket, [{packet, 2}, {active, once}]) =:= ok of
        true ->
            _ = erlang:send_after(ms(local_request), self(), {too_late, Socket}),
            Clients#{Socket => asking};
        false ->
            close(Socket, Clients)
    end.

is_local(Socket) ->
    case {inet:peername(Socket), inet:sockname(Socket)} of
        {{ok, {Address, _}}, {ok, {Address, _}}} -> true;
        {{ok, {{127, _, _, _}, _}}, {ok, {{127, _, _, _}, _}}} -> true;
        _ -> false
    end.

answer(<<$x, Node/bits>>, Socket, Clients) ->
    register_node(Node, Socket, Clients);
answer(<<$z, Name/bits>>, Socket, Clients) ->
    case lists:keyfind(Name, 1, maps:values(Clients)) of
        {_, Node} -> reply([$w, 0, Node], Socket, Clients);
        false -> reply([$w, 1], Socket, Clients)
    end;
answer(<<$n>>, Socket, Clients) ->
    Lines = [
        ["name ", Name, " at port ", integer_to_list(Port), $\n]
     || {Name, <<Port:16, _/bits>>} <- maps:values(Clients)
    ],
    reply([<<(epmesh_connector:epmd_port()):32>> | Lines], Socket, Clients);
answer(<<$k>>, Socket, Clients) ->
    %% Refuse KILL_REQ, as epmd does while nodes are registered.
    reply("NO", Socket, Clients);
answer(_Unknown, Socket, Clients) ->
    close(Socket, Clients).

%% Stores the body of ALIVE2_REQ unchanged, because PORT2_RESP has the same fields. The name stays
%% registered until the connection closes.
register_node(<<_:32, Highest:16, _:16, N:16, Name:N/binary, _/bits>> = Node, Socket, Clients) ->
    IsFree = not lists:keymember(Name, 1, maps:values(Clients)),
    case IsFree andalso inet:setopts(Socket, [{active, once}]) =:= ok of
        true ->
            %% If sending fails, tcp_closed or tcp_error follows.
            _ = gen_tcp:send(Socket, alive_response(0, Highest)),
            Clients#{Socket := {Name, Node}};
        false ->
            reply(alive_response(1, Highest), Socket, Clients)
    end;
register_node(_Malformed, Socket, Clients) ->
    close(Socket, Clients).

reply(Answer, Socket, Clients) ->
    _ = gen_tcp:send(Socket, Answer),
    close(Socket, Clients).

close(Socket, Clients) ->
    ok = gen_tcp:close(Socket),
    maps:remove(Socket, Clients).

alive_response(Result, Highest) when Highest >= 6 ->
    <<$v, Result, (3 + rand:uniform(1 bsl 31)):32>>;
alive_response(Result, _Highest) ->
    <<$y, Result, (rand:uniform(3)):16>>.
