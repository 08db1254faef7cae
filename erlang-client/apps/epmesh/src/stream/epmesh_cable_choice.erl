%% The state machine of one end of a *stream*: a distribution connection that survives the loss of
%% its TCP connection to the relay (its *cable*). It decides which cable to use, and when to wait or
%% end. The functions are pure: an event and the time go in, and effects for epmesh_carrier come
%% out. epmesh_redial_schedule decides when to reconnect.
%%
%%              expected bytes are missing
%%    FLOWS ◄──────────────────────────────► SILENT
%%     ▲ │       bytes, or a new cable          │
%%     │ └─────────────► BROKEN ◄───────────────┘    the cable ends
%%     └───────────────────┘ a new cable
%%
%% The connecting node (the caller) numbers each new cable, and the accepting node (the target)
%% takes only a higher number than it has. So both ends agree on the latest cable, however many
%% attempts overlap.
%%
%% A late answer is not proof of a break. So epmesh_round_trip adapts the timeout to the link, and a
%% new cable replaces a silent one only if that has stayed silent during the whole attempt, which
%% includes a round trip on the new cable.
-module(epmesh_cable_choice).

-export([new/2, step/3, ended/1, status/1, cables/1, round_trip/1]).

-export_type([choice/0, status/0, event/0, effect/0]).

-import(epmesh_times, [ms/1]).

-define(MAX_REPLACED, 4).

-type status() :: flows | silent | broken | ended.
%% A socket, and the handshake data needed to start using it. Both are opaque to this module.
-type cable() :: term().
-type opening() :: term().

-type event() ::
    %% IsHeard: bytes have arrived since the last tick, or none were expected.
    {tick, IsHeard :: boolean()}
    %% This end has sent a ping. IsHeard: bytes had arrived between the last tick and the ping.
    | {pinged, IsHeard :: boolean()}
    %% The cable has brought bytes.
    | heard
    %% The round trip of a ping begins or ends.
    | ping_sent
    | ping_answered
    %% HasBegun: the stream has received data. Before that, there is no connection worth resuming.
    | {cable_ended, epmesh_chunks:notice() | no_notice, HasBegun :: boolean()}
    %% A new, authenticated cable: `dialled` on the caller's side, `offered` on the target's side.
    | {dialled, cable(), AttemptStartedAt :: integer(), opening()}
    | {offered, cable(), Number :: non_neg_integer(), opening()}
    %% The other end has said where to continue on the new cable.
    | continued
    | wake
    | give_up.

-type effect() ::
    {use, cable(), Number :: pos_integer(), opening()}
    %% Go on without a cable.
    | detach
    %% Closes a cable. A TCP reset tells the relay that only the cable has ended, whereas a normal
    %% close tells it that the node has ended the connection.
    | {reset | close, cable()}
    %% Reports the new status to epmesh_redial_schedule.
    | {report, flows | silent | broken}
    | {wake_after, Ms :: pos_integer()}
    | finish.

-record(choice, {
    status = flows :: status(),
    %% The cable in use, or none while the status is `broken`.
    cable :: cable() | none,
    number = 0 :: non_neg_integer(),
    %% Whether the other end is known to use this cable.
    is_shared = true :: boolean(),
    %% Earlier cables that the target may still use. Invariant: [] if is_shared.
    replaced = [] :: [cable()],
    missed_ticks = 0 :: non_neg_integer(),
    %% When the status last became `silent`.
    silent_since = 0 :: integer(),
    round_trip = epmesh_round_trip:new() :: epmesh_round_trip:round_trip(),
    %% Whether the other end is behind a forwarded port, which may close while that node runs.
    is_forwarded :: boolean(),
    %% Set when the other node may have stopped. Without a new cable by this time, the stream ends.
    grace_ends = never :: integer() | never
}).

-opaque choice() :: #choice{}.

-spec new(cable(), IsForwarded :: boolean()) -> choice().
new(Cable, IsForwarded) -> #choice{cable = Cable, is_forwarded = IsForwarded}.

%% Marks the stream as ended, for example after the carrier has read its end frame.
-spec ended(choice()) -> choice().
ended(S) -> S#choice{status = ended}.

-spec status(choice()) -> status().
status(#choice{status = Status}) -> Status.

%% The replaced cables that are still open. The cable in use is not included.
-spec cables(choice()) -> [cable()].
cables(#choice{replaced = Replaced}) -> Replaced.

-spec round_trip(choice()) -> epmesh_round_trip:round_trip().
round_trip(#choice{round_trip = RoundTrip}) -> RoundTrip.

-spec step(event(), NowMs :: integer(), choice()) -> {[effect()], choice()}.
step({dialled, Unwanted, StartedAt, _}, _Now, #choice{status = silent} = S) when
    StartedAt < S#choice.silent_since
->
    %% The report is repeated, because epmesh_redial_schedule counts a successful attempt as the
    %% end.
    {[{close, Unwanted}, {report, silent}], S};
step({dialled, Cable, _StartedAt, Opening}, _Now, #choice{status = Status} = S) when
    Status =:= silent; Status =:= broken
->
    {Effects, Without} = set_aside(S),
    use(Effects, Cable, S#choice.number + 1, Opening, Without);
step({offered, Cable, Number, Opening}, _Now, #choice{status = Status} = S) when
    Status =/= ended, Number > S#choice.number
->
    use([{reset, Old} || Old <- [S#choice.cable], Old =/= none], Cable, Number, Opening, S);
step({Kind, Unwanted, _, _Opening}, _Now, S) when Kind =:= dialled; Kind =:= offered ->
    {[{close, Unwanted}], S};
step(_Event, _Now, #choice{status = ended} = S) ->
    {[], S};
step({tick, _IsHeard}, _Now, #choice{status = broken} = S) ->
    {[], S};
step({tick, true}, _Now, S) ->
    become(flows, [], S#choice{missed_ticks = 0});
step({tick, false}, _Now, #choice{status = silent} = S) ->
    {[], S};
step({tick, false}, Now, #choice{missed_ticks = Missed, round_trip = RoundTrip} = S) ->
    %% Count ticks instead of elapsed time: if this node was paused, bytes may be waiting unread.
    case (Missed + 1) * ms(tick) >= epmesh_round_trip:silence_ms(RoundTrip) of
        true -> become(silent, [], S#choice{silent_since = Now});
        false -> {[], S#choice{missed_ticks = Missed + 1}}
    end;
step(heard, _Now, #choice{status = silent} = S) ->
    become(flows, [], S#choice{missed_ticks = 0});
step(heard, _Now, S) ->
    {[], S};
step(ping_sent, Now, #choice{status = flows, round_trip = RoundTrip} = S) ->
    {[], S#choice{round_trip = epmesh_round_trip:start(Now, RoundTrip)}};
step(ping_sent, _Now, S) ->
    {[], S};
step(ping_answered, Now, #choice{round_trip = RoundTrip} = S) ->
    {[], S#choice{round_trip = epmesh_round_trip:stop(Now, RoundTrip)}};
%% A ping is answered at once, and may have waited a second for its turn. So it gets one tick less.
step({pinged, IsHeard}, _Now, #choice{status = flows, missed_ticks = Missed} = S) ->
    {[], S#choice{missed_ticks = lists:max([1 | [Missed || not IsHeard]])}};
step({pinged, _IsHeard}, _Now, S) ->
    {[], S};
step(continued, _Now, #choice{replaced = Replaced} = S) ->
    {[{reset, Cable} || Cable <- Replaced], S#choice{is_shared = true, replaced = []}};
step({cable_ended, Notice, HasBegun}, Now, S) ->
    case meaning(Notice, S) of
        broken when HasBegun -> break([], S);
        doubtful when HasBegun -> doubt(Now, S);
        _ -> finish(S)
    end;
step(wake, Now, #choice{grace_ends = End} = S) when is_integer(End), Now >= End ->
    finish(S);
step(wake, _Now, S) ->
    {[], S};
step(give_up, _Now, #choice{status = flows} = S) ->
    {[], S};
step(give_up, _Now, S) ->
    finish(S).

meaning(reset, _S) -> ended;
meaning(no_notice, _S) -> broken;
%% The other end has not confirmed this cable yet, so it may only have abandoned this attempt.
meaning(_Notice, #choice{is_shared = false}) -> broken;
meaning(closed, #choice{is_forwarded = false}) -> ended;
meaning(_LostOrForwarded, _S) -> doubtful.

doubt(Now, #choice{round_trip = RoundTrip} = S) ->
    Grace = ms(grace) + epmesh_round_trip:resumption_ms(RoundTrip),
    break([{wake_after, Grace}], S#choice{grace_ends = Now + Grace}).

break(Effects, #choice{cable = Cable} = S) ->
    become(broken, [{reset, Cable}, detach | Effects], S#choice{cable = none}).

%% Keeps the old cable open until the target has switched, up to a limit. Closing it earlier could
%% make the target think that this node has stopped.
set_aside(#choice{cable = none} = S) ->
    {[], S};
set_aside(#choice{cable = Cable, replaced = Replaced} = S) when length(Replaced) < ?MAX_REPLACED ->
    {[], S#choice{replaced = [Cable | Replaced]}};
set_aside(#choice{cable = Cable} = S) ->
    {[{reset, Cable}], S}.

use(Before, Cable, Number, Opening, S) ->
    Fresh = S#choice{
        cable = Cable,
        number = Number,
        is_shared = false,
        missed_ticks = 0,
        round_trip = epmesh_round_trip:cancel(S#choice.round_trip),
        grace_ends = never
    },
    {Effects, Next} = become(flows, Before, Fresh),
    {Effects ++ [{use, Cable, Number, Opening}], Next}.

become(Status, Effects, #choice{status = Status} = S) ->
    {Effects, S};
become(Status, Effects, #choice{status = Before, round_trip = RoundTrip} = S) ->
    %% The end of a silence may show a false alarm, even if a new cable has ended it.
    Next =
        case {Before, Status} of
            {silent, flows} -> epmesh_round_trip:back_off(RoundTrip);
            _ -> epmesh_round_trip:cancel(RoundTrip)
        end,
    {Effects ++ [{report, Status}], S#choice{status = Status, round_trip = Next}}.

finish(S) ->
    {[finish], ended(S)}.
