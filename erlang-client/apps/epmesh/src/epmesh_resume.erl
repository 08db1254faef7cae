%% Decides which cable one end of a stream uses, and when it waits or ends. It is pure: an event and
%% the time go in, and effects for epmesh_carrier come out. epmesh_ways decides when to dial.
%%
%%              nothing is heard for 2 s
%%    FLOWS ◄──────────────────────────────► SILENT
%%     ▲ │       bytes, or a new cable          │
%%     │ └─────────────► BROKEN ◄───────────────┘    the cable ends
%%     └───────────────────┘ a new cable
%%
%% A new cable gets the next number from the caller, and the target takes only a higher number than
%% it has. So both ends agree on the latest cable, however many attempts overlap.
-module(epmesh_resume).

-export([new/2, step/3, ended/1, status/1, cables/1]).

-export_type([resume/0, status/0, event/0, effect/0]).

-import(epmesh_times, [ms/1]).

-define(MOST_REPLACED, 4).

-type status() :: flows | silent | broken | ended.
%% The carrier's socket, and what it needs to begin on a new one. This module only passes them on.
-type cable() :: term().
-type opening() :: term().

-type event() ::
    %% Whether bytes have come since the last tick. A cable that is not read counts as heard.
    {tick, IsHeard :: boolean()}
    %% Until distribution's handshake has begun, there is no connection to keep.
    | {cable_ended, epmesh_chunks:notice() | no_notice, HasBegun :: boolean()}
    %% The caller has reached the target; the target has been shown the caller's proof.
    | {dialled, cable(), opening()}
    | {offered, cable(), Number :: non_neg_integer(), opening()}
    %% The other end has said where to continue on the new cable.
    | continued
    | wake
    | give_up.

-type effect() ::
    {use, cable(), Number :: pos_integer(), opening()}
    %% Go on without a cable.
    | detach
    %% A reset tells the relay that only the cable has ended. A close says that of the node.
    | {reset | close, cable()}
    %% For epmesh_ways.
    | {report, flows | silent | broken}
    | {wake_after, Ms :: pos_integer()}
    | finish.

-record(resume, {
    status = flows :: status(),
    %% none while it is broken.
    cable :: cable() | none,
    number = 0 :: non_neg_integer(),
    %% Whether the other end is known to use this cable.
    is_shared = true :: boolean(),
    %% Earlier cables that the target may still use. Invariant: [] if is_shared.
    replaced = [] :: [cable()],
    quiet_ticks = 0 :: non_neg_integer(),
    %% Whether the other end is behind a forwarded port, which may close while that node runs.
    is_forwarded :: boolean(),
    %% The other node may have ended. Without a new cable by this time, it has.
    grace_ends = never :: integer() | never
}).

-opaque resume() :: #resume{}.

-spec new(cable(), IsForwarded :: boolean()) -> resume().
new(Cable, IsForwarded) -> #resume{cable = Cable, is_forwarded = IsForwarded}.

%% The stream has ended by its own frames.
-spec ended(resume()) -> resume().
ended(S) -> S#resume{status = ended}.

-spec status(resume()) -> status().
status(#resume{status = Status}) -> Status.

%% Those that it keeps besides the one in use.
-spec cables(resume()) -> [cable()].
cables(#resume{replaced = Replaced}) -> Replaced.

-spec step(event(), NowMs :: integer(), resume()) -> {[effect()], resume()}.
step({dialled, Cable, Opening}, _Now, #resume{status = Status, number = Number} = S) when
    Status =:= silent; Status =:= broken
->
    {Effects, Without} = set_aside(S),
    use(Effects, Cable, Number + 1, Opening, Without);
step({offered, Cable, Number, Opening}, _Now, #resume{status = Status} = S) when
    Status =/= ended, Number > S#resume.number
->
    use([{reset, Old} || Old <- [S#resume.cable], Old =/= none], Cable, Number, Opening, S);
step({dialled, Unwanted, _Opening}, _Now, S) ->
    {[{close, Unwanted}], S};
step({offered, Unwanted, _Number, _Opening}, _Now, S) ->
    {[{close, Unwanted}], S};
step(_Event, _Now, #resume{status = ended} = S) ->
    {[], S};
step({tick, _IsHeard}, _Now, #resume{status = broken} = S) ->
    {[], S};
step({tick, true}, _Now, S) ->
    become(flows, [], S#resume{quiet_ticks = 0});
step({tick, false}, _Now, #resume{quiet_ticks = Quiet} = S) ->
    %% Ticks, not the time: after a pause of this node, the cable's bytes may not be read yet.
    case (Quiet + 1) * ms(tick) >= ms(silence) of
        true -> become(silent, [], S);
        false -> {[], S#resume{quiet_ticks = Quiet + 1}}
    end;
step(continued, _Now, #resume{replaced = Replaced} = S) ->
    {[{reset, Cable} || Cable <- Replaced], S#resume{is_shared = true, replaced = []}};
step({cable_ended, Notice, HasBegun}, Now, S) ->
    case meaning(Notice, S) of
        broken when HasBegun -> break([], S);
        doubtful when HasBegun -> break([{wake_after, ms(grace)}], doubt(Now, S));
        _ -> finish(S)
    end;
step(wake, Now, #resume{grace_ends = End} = S) when is_integer(End), Now >= End ->
    finish(S);
step(wake, _Now, S) ->
    {[], S};
step(give_up, _Now, #resume{status = flows} = S) ->
    {[], S};
step(give_up, _Now, S) ->
    finish(S).

meaning(reset, _S) -> ended;
meaning(no_notice, _S) -> broken;
%% The other end may only have given up this attempt.
meaning(_Notice, #resume{is_shared = false}) -> broken;
meaning(closed, #resume{is_forwarded = false}) -> ended;
meaning(_LostOrForwarded, _S) -> doubtful.

doubt(Now, S) ->
    S#resume{grace_ends = Now + ms(grace)}.

break(Effects, #resume{cable = Cable} = S) ->
    become(broken, [{reset, Cable}, detach | Effects], S#resume{cable = none}).

%% The end of a cable that the target still uses could look like the end of this node.
set_aside(#resume{cable = none} = S) ->
    {[], S};
set_aside(#resume{cable = Cable, replaced = Replaced} = S) when length(Replaced) < ?MOST_REPLACED ->
    {[], S#resume{replaced = [Cable | Replaced]}};
set_aside(#resume{cable = Cable} = S) ->
    {[{reset, Cable}], S}.

%% Using the cable reads its first bytes, which may be the next event. So that effect comes last.
use(Before, Cable, Number, Opening, S) ->
    Fresh = S#resume{
        cable = Cable, number = Number, is_shared = false, quiet_ticks = 0, grace_ends = never
    },
    {Effects, Next} = become(flows, Before, Fresh),
    {Effects ++ [{use, Cable, Number, Opening}], Next}.

become(Status, Effects, #resume{status = Status} = S) -> {Effects, S};
become(Status, Effects, S) -> {Effects ++ [{report, Status}], S#resume{status = Status}}.

finish(S) ->
    {[finish], ended(S)}.
