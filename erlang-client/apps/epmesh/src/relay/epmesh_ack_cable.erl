%% A second relay connection (cable) of a stream, on which the two ends exchange copies of their
%% acks while the first cable has a backlog. epmesh_late_acks decides when it is needed.
%%
%% It opens like a later cable with the number 0. Then the caller sends position:64 at each tick,
%% and the target answers with its own. Each end runs in its own process, which owns the socket. The
%% stream does not depend on this cable, so any failure just ends the process.
-module(epmesh_ack_cable).

-export([open/3, serve/3, number/0]).

-import(epmesh_times, [ms/1]).

%% The number in the handshake. Cables for data have higher ones.
-spec number() -> 0.
number() -> 0.

%% The caller's side. Returns when the cable is no longer needed, or has failed.
-spec open(epmesh_liveness:ends(), epmesh_stream_auth:key(), Carrier :: pid()) -> ok.
open(#{own := Own, other := Other}, Key, Carrier) ->
    case epmesh_streams_api:dial(Own, Other, resume, ms(opening)) of
        {stream, Socket, Early} ->
            prove(epmesh_stream_auth:challenge(Socket, Early, Key), Socket, Key, Carrier);
        _ ->
            ok
    end.

%% A failed send is ignored throughout, because the next read fails too.
prove({ok, Nonces, Input}, Socket, Key, Carrier) ->
    _ = gen_tcp:send(Socket, epmesh_stream_auth:prove(Key, Nonces, number())),
    ask(Socket, Input, Carrier);
prove(_Failure, _Socket, _Key, _Carrier) ->
    ok.

ask(Socket, Input, Carrier) ->
    case call(Carrier, last_ack) of
        {Own, _IsBusy = true} ->
            _ = gen_tcp:send(Socket, <<Own:64>>),
            case receive_ack(Socket, Input, Carrier) of
                {ok, Rest} ->
                    timer:sleep(ms(tick)),
                    ask(Socket, Rest, Carrier);
                ended ->
                    ok
            end;
        _IdleOrEnded ->
            ok
    end.

%% The target's side, after the handshake. Returns when the cable or the stream has ended.
-spec serve(gen_tcp:socket(), epmesh_chunks:input(), Carrier :: pid()) -> ok.
serve(Socket, Input, Carrier) ->
    case receive_ack(Socket, Input, Carrier) of
        {ok, Rest} -> answer(call(Carrier, last_ack), Socket, Rest, Carrier);
        ended -> ok
    end.

answer({Own, _IsBusy}, Socket, Input, Carrier) ->
    _ = gen_tcp:send(Socket, <<Own:64>>),
    serve(Socket, Input, Carrier);
answer(ended, _Socket, _Input, _Carrier) ->
    ok.

receive_ack(Socket, Input, Carrier) ->
    case epmesh_chunks:recv(Socket, 8, Input, ms(opening)) of
        {ok, <<Position:64>>, Rest} ->
            gen_server:cast(Carrier, {early_ack, Position}),
            {ok, Rest};
        {error, _} ->
            ended
    end.

call(Carrier, Request) -> epmesh_restarter:call(Carrier, Request, ended).
