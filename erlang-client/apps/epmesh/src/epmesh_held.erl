%% Orders that end with the calling process. The peer ends such an order when its session closes.
%% The caller owns that socket, so it closes however the process or its VM ends. The process
%% dictionary has the sockets, so that a loop of cuts and fixes does not collect them.
-module(epmesh_held).

-export([order/3, release/1]).

-spec order(epmesh_codec:sides(), epmesh_codec:request(), Timeout :: pos_integer()) ->
    {ok, term()} | {error, epmesh_session:failure() | epmesh_operator:failure()}.
order(Sides, Request, Timeout) ->
    case epmesh_operator:hold(Request, Timeout) of
        {ok, Socket, Remarks} ->
            ok = release(Sides),
            put({?MODULE, Sides}, Socket),
            {ok, Remarks};
        {error, {bad_argument, <<"for, in ms: 0 ", _/bits>>}} ->
            {error, {refused, <<"the peer is too old for 'for => caller'. Upgrade it">>}};
        {error, _} = Error ->
            Error
    end.

%% Closes the caller's session for these sides; undefined: for all.
-spec release(epmesh_codec:sides() | undefined) -> ok.
release(Sides) ->
    lists:foreach(
        fun(Key) -> ok = gen_tcp:close(erase(Key)) end,
        [Key || {?MODULE, Held} = Key <- get_keys(), Sides =:= undefined orelse Held =:= Sides]
    ).
