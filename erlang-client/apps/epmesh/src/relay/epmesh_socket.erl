%% A non-blocking socket with flow control, for epmesh_carrier. Writes never block, so the owner
%% must limit how much it writes.
%%
%% Data arrives as messages, using {active, N}. More reads are granted before the last is used,
%% because the VM polls a socket faster if it stays active. One read is at most a fixed fraction of
%% the owner's window (its buffer limit), so reads granted before a resize still fit into the
%% largest window.
-module(epmesh_socket).

-export([new/2, resize/2, read_bytes/1, write/2, queued/1, used/1, grant/3, is_paused/1]).
-export([shutdown/1, close/1, abort/1]).

-export_type([socket/0]).

-define(READS_PER_WINDOW, 16).
-define(FEW_READS, 2).
-define(NEVER_BUSY_BYTES, 1073741824).

%% Reads is the number of data messages that the socket may still deliver.
-type socket() :: {port(), Reads :: non_neg_integer()} | none.

-spec new(gen_tcp:socket(), Window :: pos_integer()) -> socket().
new(Port, Window) when is_port(Port) ->
    Options = [{nodelay, true}, {buffer, read_bytes(Window)}, {high_watermark, ?NEVER_BUSY_BYTES}],
    check(Port, inet:setopts(Port, Options)),
    {Port, 0}.

-spec resize(socket(), Window :: pos_integer()) -> ok.
resize(none, _Window) -> ok;
resize({Port, _}, Window) -> check(Port, inet:setopts(Port, [{buffer, read_bytes(Window)}])).

-spec read_bytes(Window :: pos_integer()) -> non_neg_integer().
read_bytes(Window) -> Window div ?READS_PER_WINDOW.

-spec write(socket(), iodata()) -> ok.
write(Socket, Bytes) when Socket =:= none; Bytes =:= [] -> ok;
write({Port, _}, Bytes) -> check(Port, gen_tcp:send(Port, Bytes)).

%% The bytes that the kernel has not yet taken.
-spec queued(socket()) -> non_neg_integer().
queued(none) ->
    0;
queued({Port, _}) ->
    case erlang:port_info(Port, queue_size) of
        {queue_size, Bytes} -> Bytes;
        undefined -> 0
    end.

%% Records that one of the granted data messages has arrived.
-spec used(socket()) -> socket().
used({Port, Reads}) -> {Port, Reads - 1}.

%% Grants as many reads as fit into the window, less the Held bytes that are already buffered.
-spec grant(socket(), Window :: pos_integer(), Held :: non_neg_integer()) -> socket().
grant({Port, Reads} = Socket, Window, Held) when Reads =< ?FEW_READS ->
    case ?READS_PER_WINDOW * (Window - Held) div Window of
        Fit when Fit > Reads ->
            check(Port, inet:setopts(Port, [{active, Fit - Reads}])),
            {Port, Fit};
        _ ->
            Socket
    end;
grant(Socket, _Window, _Held) ->
    Socket.

-spec is_paused(socket()) -> boolean().
is_paused({_, Reads}) -> Reads =:= 0;
is_paused(none) -> false.

%% Ends the output after all that is queued.
-spec shutdown(socket()) -> ok.
shutdown(none) -> ok;
shutdown({Port, _}) -> check(Port, gen_tcp:shutdown(Port, write)).

%% Closes the socket and discards queued output, which would keep the port open and block a halt.
-spec close(socket()) -> ok.
close(none) ->
    ok;
close({Port, _} = Socket) ->
    case queued(Socket) of
        0 -> gen_tcp:close(Port);
        _ -> abort(Socket)
    end.

-spec abort(socket()) -> ok.
abort(none) ->
    ok;
abort({Port, _}) ->
    _ = inet:setopts(Port, [{linger, {true, 0}}]),
    gen_tcp:close(Port).

%% Reports a failure as a message, so that the owner first handles the data that arrived before it.
check(_Port, ok) ->
    ok;
check(Port, {error, Reason}) ->
    self() ! {tcp_error, Port, Reason},
    ok.
