%% Divides a node's buffer memory among its carriers, the proxy processes of relayed connections.
%% The functions are pure; epmesh_streams holds the state.
%%
%% A carrier buffers at most its *window* in each direction. The minimum window is guaranteed, so
%% each carrier makes progress whatever the others buffer. The rest of a window is a *loan* from a
%% shared pool, of at most a quarter of what the other carriers have left free.
-module(epmesh_budget).

-export([least/0, wish/3, lend/4]).

-export_type([loans/0]).

-define(LEAST_BYTES, 131072).
-define(SHARED_BYTES, 16777216).
-define(PARTS, 4).
-define(STEP, 4).

-type loans() :: #{Carrier :: term() => Bytes :: non_neg_integer()}.

-spec least() -> pos_integer().
least() -> ?LEAST_BYTES.

%% The window that a carrier should request in order to grow or shrink. Held: its buffered bytes.
-spec wish(more | less, Window :: pos_integer(), Held :: non_neg_integer()) -> pos_integer().
wish(more, Window, _Held) -> min(epmesh_stream:window(), ?STEP * Window);
wish(less, Window, Held) -> lists:max([?LEAST_BYTES, Window div ?STEP, min(Window, 2 * Held)]).

%% Grants a window. Bytes that the carrier still buffers count as lent, even if its window shrinks.
-spec lend(term(), Wish :: pos_integer(), Held :: non_neg_integer(), loans()) ->
    {Window :: pos_integer(), loans()}.
lend(Carrier, Wish, Held, Loans) ->
    Free = ?SHARED_BYTES - lists:sum(maps:values(maps:remove(Carrier, Loans))),
    Window = min(Wish, ?LEAST_BYTES + max(0, Free) div ?PARTS),
    {Window, Loans#{Carrier => max(Window, Held) - ?LEAST_BYTES}}.
