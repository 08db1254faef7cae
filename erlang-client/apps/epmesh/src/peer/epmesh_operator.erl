%% Writes to the mesh, with the operator's token if there is one. Its file is in the variable
%% EPMESH_OPERATOR_FILE, or else in the setting {epmesh, [{operator_file, Path}]}.
%%
%% A write with a token has its own session, so that the token is only read when it is needed, and
%% the node's session, with its registration, stays. Runs in the caller's process.
-module(epmesh_operator).

-export([write/2, hold/2]).

-export_type([failure/0]).

-import(epmesh_times, [ms/1]).

-define(MAX_BYTES, 4096).

%% The file cannot be read, or holds no token.
-type failure() :: {operator_file, file:name_all(), file:posix() | no_token}.

%% Asks the peer, and waits at most this many milliseconds.
-spec write(epmesh_codec:request(), pos_integer()) ->
    {ok, term()} | {error, epmesh_session:failure() | failure()}.
write(Request, Timeout) ->
    case file() of
        none ->
            epmesh_session:request(Request, Timeout);
        {ok, File} ->
            with_token(File, fun(Token) -> epmesh_exchange:ask(Token, Request, Timeout) end)
    end.

%% Like write/2, but the session stays open, and belongs to the caller.
-spec hold(epmesh_codec:request(), pos_integer()) ->
    {ok, gen_tcp:socket(), term()} | {error, epmesh_session:failure() | failure()}.
hold(Request, Timeout) ->
    Hold = fun(Token) -> epmesh_exchange:hold(Token, Request, Timeout) end,
    case file() of
        none -> Hold(<<>>);
        {ok, File} -> with_token(File, Hold)
    end.

with_token(File, Do) ->
    case token(File) of
        {ok, Token} -> Do(Token);
        {error, Reason} -> {error, {operator_file, File, Reason}}
    end.

file() ->
    case os:getenv("EPMESH_OPERATOR_FILE", "") of
        "" ->
            _ = ensure_loaded(),
            case application:get_env(epmesh, operator_file) of
                {ok, File} -> {ok, File};
                undefined -> none
            end;
        File ->
            {ok, File}
    end.

%% Loads the epmesh application, so that its setting can be read. Loading blocks while any
%% application stops, and that stop may be waiting for the caller, so there is a timeout. The write
%% then goes out without a token, and a peer that requires one refuses it.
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
