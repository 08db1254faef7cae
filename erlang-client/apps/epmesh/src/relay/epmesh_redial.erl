%% One attempt to get a new relay connection (a cable) for an interrupted stream, made by the node
%% that opened the stream. It may take seconds, so it runs in a process whose exit reason is the
%% result. The other node cannot dial, but can ask for such an attempt with ask_other_end/2.
-module(epmesh_redial).

-export([run/4, ask_other_end/2]).

-export_type([result/0]).

-import(epmesh_times, [ms/1]).

%% - cable: a socket to the stream's remote node, now owned by the Carrier process.
%% - cut: a rule stalls traffic between the two nodes.
%% - failed: a later attempt may succeed.
%% - ended: a rule resets the connection, or the remote node no longer knows the stream.
-type result() ::
    {cable, gen_tcp:socket(), Nonces :: binary(), epmesh_chunks:input()} | cut | failed | ended.

-spec run(epmesh_liveness:ends(), epmesh_stream_auth:key(), Carrier :: pid(), RoundTripMs) ->
    no_return()
when
    RoundTripMs :: non_neg_integer().
run(Ends, Key, Carrier, RoundTripMs) ->
    StartedAt = erlang:monotonic_time(millisecond),
    exit({redialled, StartedAt, dial(Ends, Key, Carrier, RoundTripMs)}).

-spec dial(epmesh_liveness:ends(), epmesh_stream_auth:key(), pid(), non_neg_integer()) -> result().
dial(#{own := Own, other := Other}, Key, Carrier, RoundTripMs) ->
    Timeout = ms(join) + epmesh_round_trip:dial_ms(RoundTripMs),
    case epmesh_streams_api:dial(Own, Other, resume, Timeout) of
        {stream, Socket, Early} ->
            ok = epmesh_streams_api:connected(Carrier, RoundTripMs),
            challenged(epmesh_stream_auth:challenge(Socket, Early, Key), Socket, Other, Carrier);
        {later, _Socket, _} -> cut;
        {ended, _Socket, _} -> ended;
        _ -> failed
    end.

challenged({ok, Nonces, Input}, Socket, _Other, Carrier) ->
    case gen_tcp:controlling_process(Socket, Carrier) of
        ok -> {cable, Socket, Nonces, Input};
        {error, _} -> failed
    end;
challenged(unknown, _Socket, Other, _Carrier) ->
    %% The node that answered does not know the stream. If the name is a duplicate, keep trying: a
    %% node on another host wins the name while the real target's peer is down.
    case is_contested(Other) of
        true -> failed;
        false -> ended
    end;
challenged({error, reset}, _Socket, _Other, _Carrier) ->
    ended;
challenged({error, _}, _Socket, _Other, _Carrier) ->
    failed.

%% Begins a new cable for a stream, but does not use it. The relay refuses that during a cut. If the
%% other end is the caller, it checks its cable, but a firewall or a loopback name may keep the
%% request from arriving.
-spec ask_other_end(epmesh_liveness:ends(), epmesh_stream_auth:key()) -> notified | cut | failed.
ask_other_end(#{own := Own, other := Other}, Key) ->
    case epmesh_streams_api:dial(Own, Other, resume, ms(join)) of
        {Outcome, Socket, Early} ->
            Result = notify(Outcome, Socket, Early, Key),
            ok = gen_tcp:close(Socket),
            Result;
        {error, _} ->
            failed
    end.

notify(stream, Socket, Early, Key) ->
    case epmesh_stream_auth:challenge(Socket, Early, Key) of
        unknown -> notified;
        _ -> failed
    end;
notify(later, _Socket, _Early, _Key) ->
    cut;
notify(_Outcome, _Socket, _Early, _Key) ->
    failed.

is_contested(Node) ->
    case epmesh_exchange:ask({lookup, Node}, ms(ask)) of
        {ok, {_, _, Record}} -> map_get(conflicting, epmesh_entry_codec:node_info(Record));
        _ -> false
    end.
