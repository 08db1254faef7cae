%% Serves one connection from the relay to this node's port for streams (resumable connections). A
%% new stream is forwarded to distribution's own port, so the remote node must pass the normal
%% distribution handshake.
%%
%%   relay    "epmesh-stream?" mode:8 ticket      0 are you there, 1 open, 2 resume
%%   client   "epmesh-stream!" ok:8               1 yes, 0 no, 2 too many streams
%%
%% After a refusal the relay connects to distribution's port itself.
-module(epmesh_target).

-export([accept/2, step/2, listening/2]).

-import(epmesh_times, [ms/1]).

-define(GREETING_BYTES, 47).

%% Accepts and serves one connection. The sockets close when this process exits. The accept may
%% block for days, and a purge of old code would kill a process with this module on its stack. So
%% lists:foldl/3 runs the steps, and each blocking step is a tail call.
-spec accept(gen_tcp:socket(), Ticket :: binary()) -> term().
accept(Listener, Ticket) ->
    lists:foldl(fun ?MODULE:step/2, Listener, [accept, {serve, Ticket}]).

-spec step(accept | {serve, Ticket :: binary()}, Before :: term()) -> term().
step(accept, Listener) ->
    gen_tcp:accept(Listener);
step({serve, Ticket}, {ok, Far}) ->
    ok = epmesh_streams_api:accepted(),
    Mode = mode(gen_tcp:recv(Far, ?GREETING_BYTES, ms(greeting)), Ticket),
    case Mode of
        false -> ok;
        _ -> epmesh_streams_api:reached()
    end,
    serve(Mode, Far);
step({serve, _Ticket}, {error, _}) ->
    ok.

%% Compares digests instead of the tickets, so that timing does not reveal a matching prefix.
mode({ok, <<"epmesh-stream?", Mode, Shown:32/binary>>}, Ticket) ->
    erlang:md5(Shown) =:= erlang:md5(Ticket) andalso Mode;
mode(_, _Ticket) ->
    false.

serve(false, _Far) ->
    ok;
serve(0, Far) ->
    answer(Far, 1);
serve(1, Far) ->
    case epmesh_streams_api:join() of
        true -> offer(connect(inet:peername(Far), inet:sockname(Far), bound()), Far);
        false -> answer(Far, 2)
    end;
serve(2, Far) ->
    answer(Far, 1),
    case epmesh_stream_auth:verify(Far, fun epmesh_streams_api:find/1) of
        {ok, Carrier, Number, Input} -> resume(Far, Carrier, Number, Input);
        error -> ok
    end;
serve(_LaterMode, Far) ->
    answer(Far, 0).

resume(Far, Carrier, Number, Input) ->
    case epmesh_ack_cable:number() of
        Number ->
            %% The handshake is over, so this process must not count towards the limit for those.
            ok = epmesh_streams_api:leave(),
            epmesh_ack_cable:serve(Far, Input, Carrier);
        _ ->
            epmesh_carrier:offer(Carrier, Far, Number, Input)
    end.

offer({ok, Near}, Far) ->
    answer(Far, 1),
    open(Near, Far, epmesh_stream_auth:read_first(Far));
offer(_NotConnected, Far) ->
    answer(Far, 0).

%% A failed send is ignored, because the next read fails too.
answer(Far, Ok) ->
    _ = gen_tcp:send(Far, ["epmesh-stream!", Ok]),
    ok.

open(Near, Far, {ok, Key, #{node := Node, creation := Creation} = Caller, Input}) ->
    case epmesh_streams_api:publish(Key) of
        true ->
            ok = epmesh_flush:watch(self()),
            Ends = #{
                role => target, own => epmesh_self:name(), other => Node, creation => Creation
            },
            Identity = (maps:with([forwarded, quiet], Caller))#{ends => Ends, key => Key},
            epmesh_carrier:stream(Near, Far, Input, Identity);
        false ->
            ok
    end;
open(_Near, _Far, error) ->
    ok.

%% The address and port at which distribution listens. The address matters, because the same port at
%% another address may belong to another program.
bound() ->
    case {epmesh_self:listener(), links(whereis(net_kernel))} of
        {#{port := Port}, {links, Links}} -> listening(Port, Links);
        _ -> false
    end.

links(undefined) -> undefined;
links(Kernel) -> process_info(Kernel, links).

%% Finds the listening socket with this port among Links. Accepted sockets are skipped: they have
%% the same local port, but not necessarily the address that the listener is bound to.
-spec listening(inet:port_number(), Links :: [pid() | port()]) ->
    {inet:ip_address(), inet:port_number()} | false.
listening(Port, Links) ->
    Names = [inet:sockname(Link) || Link <- Links, is_listening(Link)],
    lists:keyfind(Port, 2, [Name || {ok, Name} <- Names]).

is_listening(Link) when is_port(Link) ->
    case prim_inet:getstatus(Link) of
        {ok, States} -> lists:member(listen, States);
        _ -> false
    end;
is_listening(_Process) ->
    false.

%% Connects to distribution, which will see a local source address instead of the relay's. That is
%% harmless if the relay is on this host. Otherwise it must not bypass an access check.
connect({ok, {Relay, _}}, {ok, {Reached, _}}, {Bound, Port}) ->
    Address = address(Bound, Reached),
    IsLocal = Relay =:= Reached orelse element(1, Relay) =:= 127,
    Options = [{inet_backend, inet}, binary, {active, false}],
    (IsLocal orelse (Address =:= Reached andalso may_hide(Relay))) andalso
        gen_tcp:connect(Address, Port, Options, ms(connect));
connect(_Relay, _Reached, _Bound) ->
    false.

address({0, 0, 0, 0}, {0, 0, 0, 0, 0, 0, 0, 1}) -> {127, 0, 0, 1};
address({0, 0, 0, 0}, {_, _, _, _} = Reached) -> Reached;
address({0, 0, 0, 0, 0, 0, 0, 0}, {127, _, _, _}) -> {0, 0, 0, 0, 0, 0, 0, 1};
address({0, 0, 0, 0, 0, 0, 0, 0}, Reached) -> Reached;
address(Bound, _Reached) -> Bound.

%% Whether hiding the relay's address bypasses no access check. check_ip tests the source address,
%% and TLS distribution with an allow list accepts a certificate that names the source address.
may_hide(Relay) ->
    ChecksIp = application:get_env(kernel, check_ip, false) =:= true,
    (not ChecksIp orelse is_in_own_network(Relay)) andalso
        (is_clear_text() orelse net_kernel:allowed() =:= {ok, []}).

is_clear_text() ->
    Known = [error, {ok, [["inet_tcp"]]}, {ok, [["inet6_tcp"]]}],
    lists:member(init:get_argument(proto_dist), Known).

%% Whether Relay is in the subnet of a local interface, as the kernel's check_ip requires.
is_in_own_network({_, _, _, _} = Relay) ->
    Has = fun({Own, _, Mask}) -> inet_tcp:mask(Mask, Own) =:= inet_tcp:mask(Mask, Relay) end,
    case inet:getif() of
        {ok, Interfaces} -> lists:any(Has, Interfaces);
        _ -> false
    end;
is_in_own_network(_Ipv6) ->
    false.
