%% Decides when a stream needs a second cable for its acks; see epmesh_ack_cable. The functions are
%% pure.
%%
%% An ack travels behind its sender's data. If one direction of a link is much slower than the
%% other, a window of data can take minutes, and the fast direction would stand still for that long.
%% Neither end can tell which direction is the slow one. But both see that data flows in both
%% directions, and that their own data is acknowledged late.
-module(epmesh_late_acks).

-export([new/0, tick/2, restart/1, are_late/2, is_busy/2]).

-export_type([state/0]).

-import(epmesh_times, [ms/1]).

%% A direction with less data than this neither fills a window nor delays an ack for long.
-define(BUSY_BYTES, 8192).

-record(state, {
    %% How much this end had sent and received when it began to time an ack.
    sent = 0 :: non_neg_integer(),
    received = 0 :: non_neg_integer(),
    %% The other end is known to have got the acks for this many bytes.
    confirmed = 0 :: non_neg_integer(),
    %% For how many ticks the timed ack has been missing while other bytes arrived. Ticks of a silent
    %% cable do not count, because a second cable would be silent too.
    ticks = 0 :: non_neg_integer(),
    %% The sum of the received and the acknowledged bytes at the last tick.
    progress = 0 :: non_neg_integer()
}).

-opaque state() :: #state{}.

-spec new() -> state().
new() -> #state{}.

-spec tick(epmesh_stream:stream(), state()) -> state().
tick(Stream, #state{sent = Timed, ticks = Ticks} = State) ->
    Sent = epmesh_stream:sent(Stream),
    Received = epmesh_stream:received(Stream),
    Acked = epmesh_stream:acked_on_cable(Stream),
    Progress = Received + Acked,
    Next = #state{sent = Sent, received = Received, progress = Progress},
    if
        Acked =:= Sent -> Next#state{confirmed = Received};
        Acked >= Timed -> Next#state{confirmed = State#state.received};
        Progress > State#state.progress -> State#state{ticks = Ticks + 1, progress = Progress};
        true -> State
    end.

%% Starts the count again after a second cable has ended, so that attempts are spaced out.
-spec restart(state()) -> state().
restart(State) -> State#state{ticks = 0}.

%% Whether to open the second cable.
-spec are_late(epmesh_stream:stream(), state()) -> boolean().
are_late(Stream, #state{ticks = Ticks} = State) ->
    Ticks * ms(tick) >= ms(silence) andalso is_busy(Stream, State).

%% Whether both directions have data whose acks may still be on their way. The second cable stays
%% open for as long as they do.
-spec is_busy(epmesh_stream:stream(), state()) -> boolean().
is_busy(Stream, #state{confirmed = Confirmed}) ->
    Outgoing = epmesh_stream:sent(Stream) - epmesh_stream:acked_on_cable(Stream),
    Incoming = epmesh_stream:received(Stream) - Confirmed,
    min(Outgoing, Incoming) >= ?BUSY_BYTES.
