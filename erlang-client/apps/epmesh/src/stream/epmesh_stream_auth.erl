%% The handshake of a stream, a distribution connection that can resume on a new TCP connection (a
%% cable). On the first cable, the connecting node (caller) sends a secret to the accepting node
%% (target). On each later cable, both prove that they know the secret.
%%
%%   first   caller   version:8 id:128 secret:128 creation:32 kind:8 length:16 name
%%   later   caller   id:128 nonce:128
%%           target   known:8 nonce:128 proof:128
%%           caller   number:64 proof:128
%%
%% The proofs are those of epmesh_hmac.
-module(epmesh_stream_auth).

-export([new_key/0, first/2, read_first/1, challenge/3, prove/3, verify/2]).

-export_type([key/0, caller/0]).

-import(epmesh_this_host, [random/0]).
-import(epmesh_times, [ms/1]).

-define(VERSION, 1).

%% The kinds of caller. A forwarded caller keeps its heartbeats, since a forwarder may drop each of
%% its connections separately.
-define(ORDINARY, 0).
-define(FORWARDED, 1).
-define(QUIET, 2).

-type key() :: {Id :: binary(), Secret :: binary()}.
%% forwarded: the caller reaches its peer through a forwarded port (EPMESH_VIA).
%% quiet: the caller needs no heartbeats.
-type caller() :: #{
    node := binary(), creation := non_neg_integer(), forwarded := boolean(), quiet => boolean()
}.

-spec new_key() -> {ok, key()} | error.
new_key() ->
    case {random(), random()} of
        {{ok, Id}, {ok, Secret}} -> {ok, {Id, Secret}};
        _ -> error
    end.

-spec first(key(), caller()) -> iolist().
first({Id, Secret}, #{node := Node, creation := Creation} = Caller) ->
    [?VERSION, Id, Secret, <<Creation:32>>, kind(Caller), epmesh_fields:string(Node)].

kind(#{forwarded := true}) -> ?FORWARDED;
kind(#{quiet := true}) -> ?QUIET;
kind(_Caller) -> ?ORDINARY.

-spec read_first(gen_tcp:socket()) -> {ok, key(), caller(), epmesh_chunks:input()} | error.
read_first(Socket) ->
    case recv(Socket, 40, {[], epmesh_chunks:new()}) of
        {ok, <<?VERSION, Id:16/binary, Secret:16/binary, Creation:32, Kind, Size:16>>, More} ->
            case recv(Socket, Size, More) of
                {ok, Node, Input} ->
                    Caller = #{
                        node => Node,
                        creation => Creation,
                        forwarded => Kind =:= ?FORWARDED,
                        quiet => Kind =:= ?QUIET
                    },
                    {ok, {Id, Secret}, Caller, Input};
                {error, _} ->
                    error
            end;
        _ ->
            error
    end.

%% Checks that a new cable leads to the stream's target. The target does not switch to the cable
%% until it receives the message from prove/3.
-spec challenge(gen_tcp:socket(), Early :: binary(), key()) ->
    {ok, Nonces :: binary(), epmesh_chunks:input()} | unknown | {error, term()}.
challenge(Socket, Early, {Id, Secret}) ->
    {ok, Own} = random(),
    _ = gen_tcp:send(Socket, [Id, Own]),
    case recv(Socket, 33, epmesh_chunks:read(Early, epmesh_chunks:new())) of
        {ok, <<Known, Theirs:16/binary, Proof:16/binary>>, Input} ->
            Nonces = iolist_to_binary([Own, Theirs]),
            case Known =:= 1 andalso Proof =:= epmesh_hmac:md5(Secret, ["target", Nonces]) of
                true -> {ok, Nonces, Input};
                false -> unknown
            end;
        {error, _} = Error ->
            Error
    end.

%% The caller's proof. It makes the target switch to this cable, unless the target has already
%% accepted a cable with this Number or a higher one.
-spec prove(key(), Nonces :: binary(), Number :: non_neg_integer()) -> iolist().
prove({_Id, Secret}, Nonces, Number) ->
    [<<Number:64>>, epmesh_hmac:md5(Secret, ["caller", Nonces, <<Number:64>>])].

%% The target's side of challenge/3 and prove/3.
-spec verify(gen_tcp:socket(), fun((Id :: binary()) -> {ok, Owner, key()} | error)) ->
    {ok, Owner, Number :: non_neg_integer(), epmesh_chunks:input()} | error.
verify(Socket, Find) ->
    case recv(Socket, 32, {[], epmesh_chunks:new()}) of
        {ok, <<Id:16/binary, Theirs:16/binary>>, Input} -> verify(Socket, Find(Id), Theirs, Input);
        {error, _} -> error
    end.

verify(Socket, {ok, Owner, {_, Secret} = Key}, Theirs, Input) ->
    {ok, Own} = random(),
    Nonces = iolist_to_binary([Theirs, Own]),
    _ = gen_tcp:send(Socket, [1, Own, epmesh_hmac:md5(Secret, ["target", Nonces])]),
    case recv(Socket, 24, Input) of
        {ok, <<Number:64, _/bits>> = Proof, Rest} ->
            %% This comparison need not take constant time, because each nonce allows only one
            %% guess.
            case iolist_to_binary(prove(Key, Nonces, Number)) of
                Proof -> {ok, Owner, Number, Rest};
                _ -> error
            end;
        _ ->
            error
    end;
verify(Socket, error, _Theirs, _Input) ->
    _ = gen_tcp:send(Socket, <<0, 0:256>>),
    error.

%% Callers ignore the result of sending, because this read fails too on a broken connection.
recv(Socket, Size, Input) ->
    epmesh_chunks:recv(Socket, Size, Input, ms(opening)).
