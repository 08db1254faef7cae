%% One end of a byte stream that can continue over a new TCP connection (a cable); see
%% docs/internals/streams.md. The functions are pure, and return the bytes to write to the current
%% cable. The frames:
%%
%%   data      1 length:32 bytes
%%   ack       2 position:64      the sender may discard all bytes before the position
%%   continue  3 position:64      first on each later cable: send again from here
%%   end       4
%%   ping      5                  asks for an ack
%%   quiet     6                  the sender neither sends nor expects an ack each second
-module(epmesh_stream).

-export([new/0, send/2, finish/1, read/2, acknowledge/2, heartbeat/2, ping/1, break/1, resume/1]).
-export([phase/1, sent/1, unacknowledged/1, received/1, window/0, send/3]).
-export([keeps_only_ticks/1, are_ticks/1, quiet/1, is_quiet/1, awaits/1, owes_ack/1]).
-export([is_pinging/1, last_ack/1, early_ack/2, acked_on_cable/1]).

-export_type([stream/0]).

-define(DATA, 1).
-define(ACK, 2).
-define(CONTINUE, 3).
-define(END, 4).
-define(PING, 5).
-define(QUIET, 6).

-define(WINDOW_BYTES, 4194304).
-define(ACK_BYTES, 524288).
%% Also acknowledge after this many frames, because each small frame that the sender retains costs
%% far more memory than its payload.
-define(ACK_FRAMES, 256).
%% The size of distribution's 4-byte tick with the nonce and tag of TLS 1.2. TLS 1.3 needs less.
-define(TLS_TICK_BYTES, 28).

%% resuming: there is a cable, but the other end has not said where to continue.
%% finished: the end has been written to this cable.
-type phase() :: open | broken | resuming | finished.
-type position() :: non_neg_integer().

-record(stream, {
    phase = open :: phase(),
    is_complete = false :: boolean(),
    is_quiet = false :: boolean(),
    %% Where the oldest unanswered call of ping/1 was made. An ack that reaches it is the answer.
    pinged_at = none :: position() | none,
    %% Invariant: kept has the bytes from acked to sent.
    kept = queue:new() :: queue:queue(binary()),
    acked = 0 :: position(),
    %% Below acked if early_ack/2 has overtaken the ack frames.
    acked_on_cable = 0 :: position(),
    sent = 0 :: position(),
    %% Invariant: reported =< received =< reported + ?WINDOW_BYTES.
    reported = 0 :: position(),
    received = 0 :: position(),
    frames_until_ack = ?ACK_FRAMES :: integer(),
    %% Parser state: the bytes of an incomplete header, or the number of bytes left in a data frame.
    partial = <<>> :: binary() | pos_integer()
}).

-opaque stream() :: #stream{}.

-spec new() -> stream().
new() -> #stream{}.

%% The most bytes that may be unacknowledged. The user of send/2 must keep to it.
-spec window() -> pos_integer().
window() -> ?WINDOW_BYTES.

-spec phase(stream()) -> phase().
phase(#stream{phase = Phase}) -> Phase.

-spec sent(stream()) -> position().
sent(#stream{sent = Sent}) -> Sent.

-spec unacknowledged(stream()) -> non_neg_integer().
unacknowledged(#stream{sent = Sent, acked = Acked}) -> Sent - Acked.

%% The position of the last ack frame that has arrived.
-spec acked_on_cable(stream()) -> position().
acked_on_cable(#stream{acked_on_cable = Position}) -> Position.

%% The position of the last ack frame that this end has written.
-spec last_ack(stream()) -> position().
last_ack(#stream{reported = Reported}) -> Reported.

%% Takes a copy of the other end's last_ack/1, which may arrive before or after the frame.
-spec early_ack(position(), stream()) -> {ok, stream()} | malformed.
early_ack(Taken, #stream{sent = Sent}) when Taken > Sent -> malformed;
early_ack(Taken, S) -> {ok, release(Taken, S)}.

release(Taken, #stream{acked = Acked} = S) when Taken =< Acked ->
    S;
release(Taken, #stream{acked = Acked, kept = Kept} = S) ->
    S#stream{acked = Taken, kept = drop(Taken - Acked, Kept)}.

%% Whether the unacknowledged bytes are nothing but distribution's ticks.
-spec keeps_only_ticks(stream()) -> boolean().
keeps_only_ticks(#stream{kept = Kept}) -> are_ticks(queue:to_list(Kept)).

%% A tick is four zero bytes, or with TLS a record of application data that is too short for any
%% message.
-spec are_ticks([binary()]) -> boolean().
are_ticks([]) -> true;
are_ticks([<<>> | Others]) -> are_ticks(Others);
are_ticks([<<0:32, Rest/bits>> | Others]) -> are_ticks([Rest | Others]);
are_ticks([<<23, 3, 3, Size:16, _:Size/binary, Rest/bits>> | Others]) when
    Size =< ?TLS_TICK_BYTES
->
    are_ticks([Rest | Others]);
are_ticks(_) -> false.

%% Stops the heartbeats of both ends. Call this only if the other end has offered it.
-spec quiet(stream()) -> {iolist(), stream()}.
quiet(S) -> {if_open([?QUIET], S), S#stream{is_quiet = true}}.

-spec is_quiet(stream()) -> boolean().
is_quiet(#stream{is_quiet = IsQuiet}) -> IsQuiet.

%% What the other end has a reason to send. An ack for data may be delayed, unlike the answer to a
%% ping, a new cable or the end frame.
-spec awaits(stream()) -> answer | ack | nothing.
awaits(#stream{phase = Phase, pinged_at = At}) when Phase =/= open; At =/= none -> answer;
awaits(#stream{sent = Sent, acked_on_cable = Acked}) when Sent > Acked -> ack;
awaits(_S) -> nothing.

-spec owes_ack(stream()) -> boolean().
owes_ack(#stream{received = Received, reported = Reported}) -> Received > Reported.

-spec received(stream()) -> position().
received(#stream{received = Received}) -> Received.

-spec send(binary(), stream()) -> {iolist(), stream()}.
send(Bytes, #stream{is_complete = false, kept = Kept, sent = Sent} = S) ->
    Next = S#stream{kept = queue:in(Bytes, Kept), sent = Sent + byte_size(Bytes)},
    {if_open(data([Bytes]), S), Next}.

%% Like send/2, but if Window is too small to trigger the receiver's automatic acks, adds a ping
%% after each quarter of the window.
-spec send(binary(), Window :: pos_integer(), stream()) -> {iolist(), stream()}.
send(Bytes, Window, #stream{sent = Before} = S) ->
    {Data, #stream{sent = After} = Next} = send(Bytes, S),
    Quarter = Window div 4,
    case Quarter < ?ACK_BYTES andalso After div Quarter > Before div Quarter of
        true -> {if_open([Data, ?PING], S), Next};
        false -> {Data, Next}
    end.

%% Ends the output. The end frame is written now, or after the stream has resumed.
-spec finish(stream()) -> {iolist(), stream()}.
finish(#stream{phase = open} = S) -> {[?END], S#stream{is_complete = true, phase = finished}};
finish(S) -> {[], S#stream{is_complete = true}}.

-spec ping(stream()) -> {iolist(), stream()}.
ping(#stream{phase = open, pinged_at = none} = S) -> {[?PING], S#stream{pinged_at = S#stream.sent}};
ping(S) -> {if_open([?PING], S), S}.

%% Whether a call of ping/1 is unanswered.
-spec is_pinging(stream()) -> boolean().
is_pinging(#stream{pinged_at = At}) -> At =/= none.

%% Returns an ack if one is due. Held counts the received bytes that the consumer has not taken yet.
%% They are not acknowledged, so they still occupy the sender's window.
-spec acknowledge(Held :: non_neg_integer(), stream()) -> {iolist(), stream()}.
acknowledge(Held, #stream{received = Received, reported = Reported} = S) ->
    case Received - Held - Reported >= ?ACK_BYTES orelse S#stream.frames_until_ack =< 0 of
        true -> heartbeat(Held, S);
        false -> {[], S}
    end.

%% Returns an ack even if the position has not changed, provided that the stream is open.
-spec heartbeat(Held :: non_neg_integer(), stream()) -> {iolist(), stream()}.
heartbeat(Held, #stream{phase = open, received = Received} = S) ->
    Taken = Received - Held,
    {[<<?ACK, Taken:64>>], S#stream{reported = Taken, frames_until_ack = ?ACK_FRAMES}};
heartbeat(_Held, S) ->
    {[], S}.

-spec break(stream()) -> stream().
break(S) -> S#stream{phase = broken}.

%% Changes to a new cable. No more may be read from an earlier one.
-spec resume(stream()) -> {iolist(), stream()}.
resume(#stream{received = Received} = S) ->
    %% The last ack or the quiet frame may have been lost with the old cable, so both are repeated.
    Next = S#stream{phase = resuming, partial = <<>>, frames_until_ack = 0, pinged_at = none},
    {[<<?CONTINUE, Received:64>> | [?QUIET || S#stream.is_quiet]], Next}.

%% Parses the next bytes from the cable. The pieces need not end at frame boundaries.
-spec read([binary()], stream()) ->
    {more | ended | malformed, Data :: [binary()], Reply :: iolist(), stream()}.
read(Pieces, S) ->
    read(Pieces, [], [], S).

read([], Data, Reply, S) ->
    {more, lists:reverse(Data), Reply, S};
read([<<>> | Pieces], Data, Reply, S) ->
    read(Pieces, Data, Reply, S);
read([Piece | Pieces], Data, Reply, #stream{partial = Left} = S) when is_integer(Left) ->
    Size = min(Left, byte_size(Piece)),
    {Bytes, Rest} = split_binary(Piece, Size),
    Next = S#stream{partial = left(Left - Size), received = S#stream.received + Size},
    read([Rest | Pieces], [Bytes | Data], Reply, Next);
read([Piece | Pieces], Data, Reply, #stream{partial = <<>>} = S) ->
    case frame(Piece, S) of
        {Rest, [], Next} -> read([Rest | Pieces], Data, Reply, Next);
        {Rest, More, Next} -> read([Rest | Pieces], Data, [Reply, More], Next);
        Last -> {Last, lists:reverse(Data), Reply, S}
    end;
read([Piece | Pieces], Data, Reply, #stream{partial = Start} = S) ->
    read([iolist_to_binary([Start, Piece]) | Pieces], Data, Reply, S#stream{partial = <<>>}).

frame(<<?CONTINUE, From:64, Rest/bits>>, #stream{phase = resuming, acked = Acked} = S) when
    From >= Acked, From =< S#stream.sent
->
    Again = resend(queue:to_list(drop(From - Acked, S#stream.kept)), S),
    case S#stream.is_complete of
        true -> {Rest, [Again, ?END], S#stream{phase = finished}};
        false -> {Rest, Again, S#stream{phase = open}}
    end;
frame(<<Type, _/bits>>, #stream{phase = resuming}) when Type =/= ?CONTINUE ->
    malformed;
frame(<<?DATA, Size:32, Rest/bits>>, #stream{frames_until_ack = Frames} = S) when
    S#stream.received + Size =< S#stream.reported + ?WINDOW_BYTES
->
    {Rest, [], S#stream{partial = left(Size), frames_until_ack = Frames - 1}};
frame(<<?ACK, Taken:64, Rest/bits>>, #stream{acked_on_cable = Before} = S) when
    Taken >= Before, Taken =< S#stream.sent
->
    {Rest, [], note_answer(release(Taken, S#stream{acked_on_cable = Taken}))};
frame(<<?PING, Rest/bits>>, S) ->
    {Rest, [], S#stream{frames_until_ack = 0}};
frame(<<?QUIET, Rest/bits>>, S) ->
    {Rest, [], S#stream{is_quiet = true}};
frame(<<?END, _/bits>>, _S) ->
    ended;
frame(<<Type, _/bits>> = Start, S) when
    Type =:= ?DATA, byte_size(Start) < 5;
    Type =:= ?ACK, byte_size(Start) < 9;
    Type =:= ?CONTINUE, byte_size(Start) < 9
->
    {<<>>, [], S#stream{partial = Start}};
frame(_, _S) ->
    malformed.

note_answer(#stream{pinged_at = At, acked_on_cable = Acked} = S) when is_integer(At), Acked >= At ->
    S#stream{pinged_at = none};
note_answer(S) ->
    S.

left(0) -> <<>>;
left(Bytes) -> Bytes.

%% The last ack may have been lost with the old cable. It goes first, because the data can take long
%% on a slow link, and the other end cannot send while its window is full.
resend([], _S) -> [];
resend(Binaries, #stream{reported = Reported}) -> [<<?ACK, Reported:64>> | data(Binaries)].

data(Binaries) -> [<<?DATA, (iolist_size(Binaries)):32>> | Binaries].

if_open(Bytes, #stream{phase = open}) -> Bytes;
if_open(_Bytes, _S) -> [].

drop(0, Kept) ->
    Kept;
drop(Count, Kept) ->
    case queue:out(Kept) of
        {{value, First}, Rest} when byte_size(First) =< Count ->
            drop(Count - byte_size(First), Rest);
        {{value, First}, Rest} ->
            queue:in_r(binary_part(First, Count, byte_size(First) - Count), Rest)
    end.
