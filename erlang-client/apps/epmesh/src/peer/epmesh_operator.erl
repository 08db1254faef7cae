%% Writes to the mesh, which needs the operator's token. Its file is in the variable
%% EPMESH_OPERATOR_FILE, or in the setting {epmesh, [{operator_file, Path}]}, or else the peer names
%% it. The token is never sent: see "The token" in docs/internals/mesh-protocol.md.
%%
%% A write has its own session, so that the token is only read when it is needed. Runs in the
%% caller's process.
-module(epmesh_operator).

-export([write/2, hold/2, proof/5]).

-export_type([failure/0]).

-import(epmesh_times, [ms/1]).

-include_lib("kernel/include/file.hrl").

-define(MIN_BYTES, 16).
-define(MAX_BYTES, 4096).

%% The file cannot be read, or holds no token.
-type failure() :: {operator_file, file:name_all(), file:posix() | no_token}.

%% Asks the peer, and waits at most this many milliseconds.
-spec write(epmesh_codec:request(), pos_integer()) ->
    {ok, term()} | {error, epmesh_session:failure() | failure()}.
write(Request, Timeout) ->
    case hold(Request, Timeout) of
        {ok, Socket, Answer} ->
            ok = gen_tcp:close(Socket),
            {ok, Answer};
        Error ->
            Error
    end.

%% Like write/2, but the session stays open, and belongs to the caller.
-spec hold(epmesh_codec:request(), pos_integer()) ->
    {ok, gen_tcp:socket(), term()} | {error, epmesh_session:failure() | failure()}.
hold(Request, Timeout) ->
    case given_token() of
        {error, _} = Error ->
            Error;
        Given ->
            Authorize = fun(Socket, Ask) -> authorize(Given, Socket, Ask) end,
            epmesh_exchange:hold(Authorize, Request, Timeout)
    end.

%% Without the right token, this sends no proof. The peer then refuses the write, and says why.
authorize(Given, Socket, Ask) ->
    case {Ask(challenge), inet:sockname(Socket), inet:peername(Socket)} of
        {{ok, {challenge, File, Nonce, Proof}}, {ok, Own}, {ok, Peer}} ->
            Found = [Token || {ok, Token} <- [or_named(Given, File)]],
            case [T || T <- Found, proof($P, T, Nonce, Own, Peer) =:= Proof] of
                [Token] -> Ask({prove, proof($C, Token, Nonce, Own, Peer)});
                [] -> {ok, no_token}
            end;
        {{error, {unknown_type, _}}, _, _} ->
            {error, {version, <<"this client's changes need a newer peer. Upgrade the peer.">>}};
        {{error, Reason}, _, _} when Reason =/= closed, Reason =/= timeout ->
            {error, Reason};
        _ ->
            %% The write has not been sent, so its outcome is not in doubt.
            {error, no_peer}
    end.

%% The proof that the peer ($P) or the client ($C) has the token, for one connection.
-spec proof($P | $C, Token :: binary(), Nonce :: binary(), Client :: End, Peer :: End) ->
    binary()
when
    End :: {inet:ip_address(), inet:port_number()}.
proof(Side, Token, Nonce, Client, Peer) ->
    Ends = [[epmesh_fields:string(bytes(Ip)), <<Port:16>>] || {Ip, Port} <- [Client, Peer]],
    <<Mac:128>> = epmesh_hmac:md5(erlang:md5(Token), [Side, epmesh_fields:string(Nonce), Ends]),
    iolist_to_binary(io_lib:format("~32.16.0b", [Mac])).

bytes({A, B, C, D}) -> <<A, B, C, D>>;
bytes(Ipv6) -> <<<<Word:16>> || Word <- tuple_to_list(Ipv6)>>.

%% Any listener can name a file, so a pipe, a device or a file of the kernel is not opened.
or_named(none, File) ->
    case file:read_file_info(File, [raw]) of
        {ok, #file_info{type = regular, size = Size}} when Size >= ?MIN_BYTES -> token(File);
        _ -> {error, no_token}
    end;
or_named(Given, _File) ->
    Given.

given_token() ->
    case file() of
        undefined ->
            none;
        {ok, File} ->
            case token(File) of
                {ok, Token} -> {ok, Token};
                {error, Reason} -> {error, {operator_file, File, Reason}}
            end
    end.

file() ->
    case os:getenv("EPMESH_OPERATOR_FILE", "") of
        "" ->
            _ = ensure_loaded(),
            application:get_env(epmesh, operator_file);
        File ->
            {ok, File}
    end.

%% Loads the epmesh application, so that its setting can be read. Loading blocks while any
%% application stops, and that stop may be waiting for the caller, so there is a timeout. The write
%% then uses the file that the peer names.
ensure_loaded() ->
    application:get_key(epmesh, vsn) =/= undefined orelse epmesh_self:is_stopping() orelse
        rpc:call(node(), application, load, [epmesh], ms(load)).

token(File) ->
    case file:open(File, [read, raw, binary]) of
        {ok, Device} ->
            Read = file:read(Device, ?MAX_BYTES),
            ok = file:close(Device),
            checked(Read);
        {error, badarg} ->
            {error, enoent};
        {error, Reason} ->
            {error, Reason}
    end.

%% Validates the token as the peer does: 16 to 256 printable ASCII characters without spaces.
checked({ok, Text}) ->
    Capture = {capture, all_but_first, binary},
    case re:run(Text, "^\\s*([!-~]{16,256})\\s*$", [Capture, dollar_endonly]) of
        {match, [Token]} -> {ok, Token};
        nomatch -> {error, no_token}
    end;
checked(eof) ->
    {error, no_token};
checked({error, Reason}) ->
    {error, Reason}.
