%% Estimates the round trip of a stream's link, and derives the stream's timeouts from it, as TCP
%% does for its retransmissions (RFC 6298). The functions are pure.
%%
%% One ping at a time is timed. If the stream reports a silent cable before the answer, that answer
%% is not measured, because a cut or a frozen node says nothing about the link. Instead, the timeout
%% doubles until an answer comes in time.
-module(epmesh_round_trip).

-export([new/0, start/2, stop/2, cancel/1, back_off/1]).
-export([silence_ms/1, resumption_ms/1, recovery_ms/1, estimate_ms/1, is_fast/1, is_outdated/1]).
-export([dial_ms/1]).

-export_type([round_trip/0]).

-import(epmesh_times, [ms/1]).

%% More would only exceed max_silence.
-define(MAX_BACKOFF, 16).
%% A resumption takes a round trip for the challenge, one to continue, and one for the next ack.
-define(RESUMPTION_ROUND_TRIPS, 3).

%% Two relays take a round trip for TCP, one for TLS, and one for their request.
-define(DIAL_ROUND_TRIPS, 3).
%% The timeouts for a new cable allow for this round trip, as those of the peer do.
-define(ALLOWED_MS, 100).

-record(round_trip, {
    %% The smoothed round trip and its variation in ms, and the last measurement.
    measured = none :: {Mean :: float(), Variation :: float(), Last :: integer()} | none,
    backoff = 1 :: 1..?MAX_BACKOFF,
    pinged_at = none :: integer() | none
}).

-opaque round_trip() :: #round_trip{}.

-spec new() -> round_trip().
new() -> #round_trip{}.

%% Records that a ping was sent.
-spec start(NowMs :: integer(), round_trip()) -> round_trip().
start(Now, R) -> R#round_trip{pinged_at = Now}.

%% Records the answer to the ping. It can exceed the timeout only if this node was paused.
-spec stop(NowMs :: integer(), round_trip()) -> round_trip().
stop(_Now, #round_trip{pinged_at = none} = R) ->
    R;
stop(Now, #round_trip{pinged_at = At, measured = Before} = R) ->
    #round_trip{measured = smooth(min(Now - At, silence_ms(R)), Before)}.

smooth(Ms, none) ->
    {float(Ms), Ms / 2, Ms};
smooth(Ms, {Mean, Variation, _Last}) ->
    {Mean + (Ms - Mean) / 8, Variation + (abs(Ms - Mean) - Variation) / 4, Ms}.

-spec cancel(round_trip()) -> round_trip().
cancel(R) -> R#round_trip{pinged_at = none}.

-spec back_off(round_trip()) -> round_trip().
back_off(#round_trip{backoff = Backoff} = R) ->
    R#round_trip{backoff = min(2 * Backoff, ?MAX_BACKOFF)}.

%% Nearly all round trips are shorter than this. It is 0 until the first measurement.
-spec estimate_ms(round_trip()) -> non_neg_integer().
estimate_ms(#round_trip{measured = none}) -> 0;
estimate_ms(#round_trip{measured = {Mean, Variation, _Last}}) -> round(Mean + 4 * Variation).

%% How late expected bytes may be before the cable counts as silent. Until the first measurement,
%% distribution is in its handshake, which has its own timeout.
-spec silence_ms(round_trip()) -> pos_integer().
silence_ms(#round_trip{measured = none}) ->
    ms(max_silence);
silence_ms(#round_trip{backoff = Backoff} = R) ->
    min(ms(max_silence), Backoff * max(ms(silence), estimate_ms(R) + ms(heartbeat))).

%% How much longer a resumption may take than on a fast link.
-spec resumption_ms(round_trip()) -> non_neg_integer().
resumption_ms(R) ->
    case is_within_tick(estimate_ms(R)) of
        true -> 0;
        false -> ?RESUMPTION_ROUND_TRIPS * estimate_ms(R)
    end.

%% How much longer the relays may take to connect a new cable, given the result of estimate_ms/1.
-spec dial_ms(EstimateMs :: non_neg_integer()) -> non_neg_integer().
dial_ms(EstimateMs) -> ?DIAL_ROUND_TRIPS * max(0, EstimateMs - ?ALLOWED_MS).

%% How much longer it may take than on a fast link to notice a break and to resume.
-spec recovery_ms(round_trip()) -> non_neg_integer().
recovery_ms(#round_trip{measured = none}) -> 0;
recovery_ms(R) -> silence_ms(R) - ms(silence) + resumption_ms(R).

%% Whether the answer to a probe is known to arrive before the next tick.
-spec is_fast(round_trip()) -> boolean().
is_fast(#round_trip{measured = Measured, backoff = Backoff} = R) ->
    Measured =/= none andalso Backoff =:= 1 andalso is_within_tick(estimate_ms(R)).

%% Whether the timeout is probably too long, so that the link should be measured again soon.
-spec is_outdated(round_trip()) -> boolean().
is_outdated(#round_trip{measured = {Mean, _Variation, Last}, backoff = 1} = R) ->
    not is_fast(R) andalso Last < Mean / 2;
is_outdated(#round_trip{backoff = Backoff}) ->
    Backoff > 1.

is_within_tick(Ms) -> Ms < ms(tick) - ms(probe_delay).
