%% Divides a node's buffer memory among its carriers, the proxy processes of relayed connections.
%% The functions are pure; epmesh_streams holds the state.
%%
%% A carrier buffers at most its *window* in each direction. The minimum window is guaranteed, so
%% each carrier makes progress whatever the others buffer. The rest of a window is a *loan* from a
%% shared pool, of at most a quarter of what the other carriers have left free.
-module(epmesh_budget).

-export([min_window/0, wanted_window/3, lend/4]).

-export_type([loans/0]).

-define(MIN_WINDOW_BYTES, 131072).
-define(SHARED_BYTES, 16777216).
-define(PARTS, 4).
-define(STEP, 4).

-type loans() :: #{Carrier :: term() => Bytes :: non_neg_integer()}.

-spec min_window() -> pos_integer().
min_window() -> ?MIN_WINDOW_BYTES.

%% The window that a carrier should request in order to grow or shrink. Held: its buffered bytes.
-spec wanted_window(more | less, Window :: pos_integer(), Held :: non_neg_integer()) ->
    pos_integer().
wanted_window(more, Window, _Held) ->
    min(epmesh_stream:window(), ?STEP * Window);
wanted_window(less, Window, Held) ->
    lists:max([?MIN_WINDOW_BYTES, Window div ?STEP, min(Window, 2 * Held)]).

%% Grants a window. Bytes that the carrier still buffers count as lent, even if its window shrinks.
-spec lend(term(), Wanted :: pos_integer(), Held :: non_neg_integer(), loans()) ->
    {Window :: pos_integer(), loans()}.
lend(Carrier, Wanted, Held, Loans) ->
    Free = ?SHARED_BYTES - lists:sum(maps:values(maps:remove(Carrier, Loans))),
    Window = min(Wanted, ?MIN_WINDOW_BYTES + max(0, Free) div ?PARTS),
    {Window, Loans#{Carrier => max(Window, Held) - ?MIN_WINDOW_BYTES}}.
