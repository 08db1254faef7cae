%% The window of a carrier, which bounds the bytes that it buffers in each direction. A busy carrier
%% borrows a larger one from the node's epmesh_budget, and an idle one gives that back.
-module(epmesh_window).

-export([new/0, bytes/1, is_idle/1, has_loan/1, grow/3, tick/2, resize/3]).

-export_type([window/0]).

-record(window, {
    bytes = epmesh_budget:min_window() :: pos_integer(),
    %% The demand since the last tick. asked: a larger window was requested, but not granted yet.
    demand = none :: none | asked | grown,
    has_loan = false :: boolean()
}).

-opaque window() :: #window{}.
-type buffers() :: {Near :: epmesh_socket:socket(), epmesh_socket:socket(), epmesh_stream:stream()}.

-spec new() -> window().
new() -> #window{}.

-spec bytes(window()) -> pos_integer().
bytes(#window{bytes = Bytes}) -> Bytes.

-spec is_idle(window()) -> boolean().
is_idle(#window{demand = Demand, has_loan = HasLoan}) -> Demand =:= none andalso not HasLoan.

-spec has_loan(window()) -> boolean().
has_loan(#window{has_loan = HasLoan}) -> HasLoan.

%% Asks for more after a read, if the window is tight. The answer is the message {window, Bytes}.
-spec grow(Read :: binary(), buffers(), window()) -> window().
grow(Read, {_, _, Stream} = Buffers, #window{demand = Demand, bytes = Bytes} = Window) ->
    IsTight =
        byte_size(Read) >= epmesh_socket:read_bytes(Bytes) orelse
            2 * epmesh_stream:unacknowledged(Stream) > Bytes,
    case IsTight andalso Demand =/= asked of
        true -> borrow(more, Buffers, Window#window{demand = asked});
        false -> Window
    end.

%% Asks for less if there was no demand since the last tick.
-spec tick(buffers(), window()) -> window().
tick(Buffers, #window{demand = none, has_loan = true} = Window) -> borrow(less, Buffers, Window);
tick(_Buffers, Window) -> Window#window{demand = none}.

borrow(Change, {Near, Far, Stream}, #window{bytes = Bytes} = Window) ->
    Sending = max(epmesh_stream:unacknowledged(Stream), epmesh_socket:queued(Far)),
    Held = max(Sending, epmesh_socket:queued(Near)),
    Wanted = epmesh_budget:wanted_window(Change, Bytes, Held),
    ok = epmesh_streams_api:borrow(Wanted, Held),
    Window#window{has_loan = max(Wanted, Held) > epmesh_budget:min_window()}.

-spec resize(Granted :: pos_integer(), buffers(), window()) -> {same | grown | shrunk, window()}.
resize(Bytes, _Buffers, #window{bytes = Bytes} = Window) ->
    {same, Window};
resize(Bytes, {Near, Far, _}, #window{bytes = Before} = Window) ->
    ok = epmesh_socket:resize(Near, Bytes),
    ok = epmesh_socket:resize(Far, Bytes),
    case Bytes > Before of
        true -> {grown, Window#window{bytes = Bytes, demand = grown}};
        false -> {shrunk, Window#window{bytes = Bytes}}
    end.
