%% Decides when one end of a stream sends acks and pings, and whether it misses an answer. The
%% functions are pure, and return actions for epmesh_carrier.
%%
%% On a *quiet* stream, an end expects bytes only after it has sent data or a ping. The node finds a
%% broken cable among its idle streams with probes; see epmesh_probes. On other streams, both ends
%% send an ack each second, and always expect one.
%%
%% On a slow link, an end sends a ping after its data, and a late probe does not make its group
%% ping. A quiet stream pings again at once while its estimate of the round trip seems too high.
%% Other streams measure only with their data, because a heartbeat would look like an answer. If
%% they are idle, their estimate takes minutes to fall.
-module(epmesh_heartbeat).

-export([new/2, heard/3, events/2, sent/2, tick/2, probe/4, is_ping_due/3, is_idle/2]).

-export_type([heartbeat/0, action/0]).

-import(epmesh_times, [ms/1]).

%% For this many ticks after it has sent a message, an end waits for another one to carry its ack.
%% Otherwise the ack is sent at the next tick. It never takes longer than a second, because a
%% stopping node waits until its data is acknowledged.
-define(TICKS_UNTIL_ACK, 2).
%% An ack counts as missing from this tick on.
-define(TICKS_FOR_ACK, 3).
%% A caller pings at this tick after the target's last message. If only the target sends, nothing
%% else would tell the caller that more messages are stuck in a broken cable.
-define(TICKS_UNTIL_PING, 3).

%% Only data up to this size is checked for being distribution's ticks, which bounds the work.
-define(MAX_TICK_BYTES, 128).

-type action() ::
    %% Events for epmesh_cable_choice.
    {tick | pinged, IsHeard :: boolean()}
    | ack
    | ping
    %% A probe has had no answer for a tick.
    | late.

-record(heartbeat, {
    role :: caller | target,
    ticks = 0 :: non_neg_integer(),
    %% Whether the cable has brought bytes since the last tick or probe.
    is_heard = false :: boolean(),
    heard_at :: integer(),
    is_probing = false :: boolean(),
    %% 0 if this end has sent no message recently.
    until_ack = 0 :: 0..?TICKS_UNTIL_ACK,
    %% For how many ticks this end has waited for any bytes.
    waited = 0 :: non_neg_integer(),
    %% 0 if no ping is planned.
    until_ping = 0 :: 0..?TICKS_UNTIL_PING
}).

-opaque heartbeat() :: #heartbeat{}.

-spec new(caller | target, NowMs :: integer()) -> heartbeat().
new(Role, Now) -> #heartbeat{role = Role, heard_at = Now}.

%% Records that the cable has brought bytes, of which Data is the part for distribution.
-spec heard(Data :: [binary()], NowMs :: integer(), heartbeat()) -> heartbeat().
heard(Data, Now, #heartbeat{role = Role} = H) ->
    Heard = H#heartbeat{is_heard = true, heard_at = Now, is_probing = false},
    case Role =:= caller andalso has_message(Data) of
        true -> Heard#heartbeat{until_ping = ?TICKS_UNTIL_PING};
        false -> Heard
    end.

%% The events for epmesh_cable_choice after a read has changed the stream from Before to After.
-spec events(epmesh_stream:stream(), epmesh_stream:stream()) -> [epmesh_cable_choice:event()].
events(Before, After) ->
    HasEnded = fun(Is) -> Is(Before) andalso not Is(After) end,
    [ping_answered || HasEnded(fun epmesh_stream:is_pinging/1)] ++
        [continued || HasEnded(fun(It) -> epmesh_stream:phase(It) =:= resuming end)] ++ [heard].

%% Records that this end has sent Data, together with the ack that it owed.
-spec sent(Data :: binary(), heartbeat()) -> heartbeat().
sent(Data, H) ->
    case has_message([Data]) of
        true -> H#heartbeat{until_ack = ?TICKS_UNTIL_ACK};
        false -> H
    end.

has_message(Data) -> iolist_size(Data) > ?MAX_TICK_BYTES orelse not epmesh_stream:are_ticks(Data).

-spec tick(epmesh_stream:stream(), heartbeat()) -> {[action()], heartbeat()}.
tick(Stream, #heartbeat{ticks = Ticks, is_heard = IsHeard, until_ping = Until} = H) ->
    Next = H#heartbeat{
        ticks = Ticks + 1,
        is_heard = false,
        is_probing = false,
        until_ack = max(0, H#heartbeat.until_ack - 1),
        until_ping = max(0, Until - 1)
    },
    case epmesh_stream:is_quiet(Stream) of
        true -> quiet_tick(Stream, H, Next);
        false -> {[{tick, IsHeard} | [ack || is_ack_due(Next)]], Next}
    end.

quiet_tick(Stream, #heartbeat{is_heard = IsHeard, until_ping = Until} = H, Next) ->
    Awaits = epmesh_stream:awaits(Stream),
    Waited =
        case IsHeard orelse Awaits =:= nothing of
            true -> 0;
            false -> H#heartbeat.waited + 1
        end,
    IsMissed =
        case Awaits of
            answer -> not IsHeard;
            _AckOrNothing -> Waited >= ?TICKS_FOR_ACK
        end,
    Actions = lists:append([
        [{tick, not IsMissed}],
        [late || H#heartbeat.is_probing],
        [ack || Next#heartbeat.until_ack =:= 0, epmesh_stream:owes_ack(Stream)],
        [Action || Until =:= 1, Action <- [{pinged, false}, ping]]
    ]),
    {Actions, Next#heartbeat{waited = Waited}}.

is_ack_due(#heartbeat{ticks = Ticks}) ->
    Ticks rem (ms(heartbeat) div ms(tick)) =:= 0.

%% Pings the other end, unless this kind of probe can do without.
-spec probe(epmesh_probes:kind(), NowMs :: integer(), epmesh_stream:stream(), heartbeat()) ->
    {[action()], heartbeat()}.
probe(Kind, Now, Stream, #heartbeat{is_heard = IsHeard} = H) ->
    case epmesh_stream:phase(Stream) =:= open andalso is_needed(Kind, Now, Stream, H) of
        true -> {[{pinged, IsHeard}, ping], H#heartbeat{is_heard = false, is_probing = true}};
        false -> {[], H}
    end.

%% A caller never skips its turn, because only it can dial again. A target does if the caller has
%% pinged since the last round, so that a pair of nodes does not exchange two probes each second.
is_needed(turn, _Now, _Stream, #heartbeat{role = caller}) ->
    true;
is_needed(turn, Now, _Stream, #heartbeat{heard_at = At}) ->
    Now - At >= ms(heartbeat) - ms(probe_delay);
%% A stream that is about to ping, or already waits for an answer, will find a break by itself.
is_needed(suspicion, _Now, Stream, #heartbeat{until_ping = Until}) ->
    Until =:= 0 andalso epmesh_stream:awaits(Stream) =/= answer.

%% Whether to ping after sending data, for the action `ping`, or to measure the link again. A ping
%% is timed until an ack reaches its position. Right after data, no other ack can. Otherwise a
%% heartbeat or the ack of earlier data could, and the link would seem faster than it is. That
%% matters unless it is fast.
-spec is_ping_due(data | probe | measure, epmesh_stream:stream(), epmesh_round_trip:round_trip()) ->
    boolean().
is_ping_due(data, Stream, RoundTrip) ->
    not epmesh_round_trip:is_fast(RoundTrip) andalso epmesh_stream:awaits(Stream) =/= answer;
is_ping_due(probe, Stream, RoundTrip) ->
    epmesh_round_trip:is_fast(RoundTrip) orelse epmesh_stream:awaits(Stream) =:= nothing;
is_ping_due(measure, Stream, RoundTrip) ->
    epmesh_round_trip:is_outdated(RoundTrip) andalso epmesh_stream:is_quiet(Stream) andalso
        epmesh_stream:awaits(Stream) =:= nothing.

%% Whether further ticks would do nothing, until the next bytes or probe.
-spec is_idle(epmesh_stream:stream(), heartbeat()) -> boolean().
is_idle(Stream, #heartbeat{until_ack = UntilAck, until_ping = UntilPing}) ->
    epmesh_stream:is_quiet(Stream) andalso UntilAck + UntilPing =:= 0 andalso
        epmesh_stream:awaits(Stream) =:= nothing andalso not epmesh_stream:owes_ack(Stream).
