%% Decides when one end of a stream sends acks and pings, and whether it misses an answer. The
%% functions are pure, and return actions for epmesh_carrier.
%%
%% On a *quiet* stream, an end expects bytes only after it has sent data or a ping. The node finds a
%% broken cable among its idle streams with probes; see epmesh_probes. On other streams, both ends
%% send an ack each second, and always expect one.
-module(epmesh_heartbeat).

-export([new/1, heard/3, tick/2, probe/4, is_idle/2]).

-export_type([heartbeat/0, action/0]).

-import(epmesh_times, [ms/1]).

%% A caller pings at this tick after the target's last message. If only the target sends, nothing
%% else would tell the caller that more messages are stuck in a broken cable.
-define(TICKS_UNTIL_PING, 3).

-type action() ::
    %% Events for epmesh_resume.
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
    heard_at :: integer() | undefined,
    is_probing = false :: boolean(),
    %% 0 if no ping is planned.
    until_ping = 0 :: 0..?TICKS_UNTIL_PING
}).

-opaque heartbeat() :: #heartbeat{}.

-spec new(caller | target) -> heartbeat().
new(Role) -> #heartbeat{role = Role}.

%% Records that the cable has brought bytes, of which Data is the part for distribution.
-spec heard(Data :: [binary()], NowMs :: integer(), heartbeat()) -> heartbeat().
heard(Data, Now, #heartbeat{role = Role} = H) ->
    Heard = H#heartbeat{is_heard = true, heard_at = Now, is_probing = false},
    case Role =:= caller andalso not epmesh_stream:are_ticks(Data) of
        true -> Heard#heartbeat{until_ping = ?TICKS_UNTIL_PING};
        false -> Heard
    end.

-spec tick(epmesh_stream:stream(), heartbeat()) -> {[action()], heartbeat()}.
tick(Stream, #heartbeat{ticks = Ticks, until_ping = Until} = H) ->
    Next = H#heartbeat{
        ticks = Ticks + 1, is_heard = false, is_probing = false, until_ping = max(0, Until - 1)
    },
    case epmesh_stream:is_quiet(Stream) of
        true -> {quiet_tick(Stream, H), Next};
        false -> {[{tick, H#heartbeat.is_heard} | [ack || is_ack_due(Next)]], Next}
    end.

quiet_tick(Stream, #heartbeat{is_heard = IsHeard, is_probing = IsProbing, until_ping = Until}) ->
    lists:append([
        [{tick, IsHeard orelse not epmesh_stream:awaits_answer(Stream)}],
        [late || IsProbing],
        [ack || epmesh_stream:owes_ack(Stream)],
        [Action || Until =:= 1, Action <- [{pinged, false}, ping]]
    ]).

is_ack_due(#heartbeat{ticks = Ticks}) ->
    Ticks rem (ms(heartbeat) div ms(tick)) =:= 0.

%% Pings the other end, unless it was heard recently enough for this kind of probe.
-spec probe(epmesh_probes:kind(), NowMs :: integer(), epmesh_stream:stream(), heartbeat()) ->
    {[action()], heartbeat()}.
probe(Kind, Now, Stream, #heartbeat{role = Role, heard_at = At, is_heard = IsHeard} = H) ->
    IsRecent = is_integer(At) andalso Now - At < recent_ms(Kind, Role),
    case epmesh_stream:phase(Stream) =:= open andalso not IsRecent of
        true -> {[{pinged, IsHeard}, ping], H#heartbeat{is_heard = false, is_probing = true}};
        false -> {[], H}
    end.

%% A caller never skips its turn, because only it can dial again. A target does if the caller has
%% pinged since the last round, so that a pair of nodes does not exchange two probes each second.
recent_ms(turn, caller) -> 0;
recent_ms(turn, target) -> ms(heartbeat) - ms(probe_delay);
recent_ms(suspicion, _Role) -> ms(tick).

%% Whether further ticks would do nothing, until the next bytes or probe.
-spec is_idle(epmesh_stream:stream(), heartbeat()) -> boolean().
is_idle(Stream, #heartbeat{until_ping = Until}) ->
    epmesh_stream:is_quiet(Stream) andalso Until =:= 0 andalso
        not (epmesh_stream:awaits_answer(Stream) orelse epmesh_stream:owes_ack(Stream)).
