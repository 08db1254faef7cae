%% Decides how long a stopping node waits for one connection to deliver its last bytes. The
%% functions are pure, and epmesh_flush calls them with the progress of the connection's carrier.
%%
%% A wait normally ends when no byte is delivered for a few seconds. There are two exceptions: the
%% cable is broken and its peers may come back, or the cable is silent and its caller can be
%% expected to dial again.
-module(epmesh_flush_wait).

-export([new/3, step/3, answered/3]).

-export_type([wait/0, action/0, answer/0]).

-import(epmesh_times, [ms/1]).

%% A carrier that reads less than this between two polls has caught up with distribution.
-define(TRICKLE_BYTES, 16384).
%% The most that a flush waits for beyond what a carrier has already read. This exceeds the buffers
%% between distribution and the carrier, and ends the wait if a process keeps sending.
-define(BACKLOG_BYTES, 33554432).

-type action() ::
    {ask_caller, epmesh_liveness:ends(), epmesh_stream_auth:key()}
    | {check_peer, epmesh_liveness:ends()}.
%% ask_caller is answered as in epmesh_redial, and check_peer with `reachable` or `failed`.
-type answer() :: notified | cut | reachable | failed.
%% Whether the peers of a broken cable may still come back. It may block, so it is called only when
%% the wait would otherwise end.
-type awaits_restart() :: fun((Peer :: binary() | undefined, WaitedMs :: integer()) -> boolean()).

-record(wait, {
    awaits_restart :: awaits_restart(),
    last :: epmesh_carrier:progress(),
    %% The wait ends when this many bytes are delivered.
    goal :: integer(),
    started_at :: integer(),
    moved_at :: integer(),
    %% What is known about the caller since the cable became silent.
    asked_at = never :: integer() | never,
    caller = unknown :: unknown | notified | cut | {reachable, At :: integer()}
}).

-opaque wait() :: #wait{}.

-spec new(epmesh_carrier:progress(), NowMs :: integer(), awaits_restart()) -> {[action()], wait()}.
new(#{read := Read} = First, Now, AwaitsRestart) ->
    Wait = #wait{
        awaits_restart = AwaitsRestart,
        last = First,
        goal = Read + ?BACKLOG_BYTES,
        started_at = Now,
        moved_at = Now
    },
    ask(Now, Wait).

-spec step(epmesh_carrier:progress(), NowMs :: integer(), wait()) ->
    {[action()], wait()} | delivered | give_up.
step(#{delivered := Delivered}, _Now, #wait{goal = Goal}) when Delivered >= Goal ->
    delivered;
step(Next, Now, #wait{last = Last, goal = Goal} = W) ->
    Polled = W#wait{last = Next, goal = goal(Last, Next, Goal)},
    case verdict(has_moved(Last, Next), Now, Polled) of
        moved -> ask(Now, Polled#wait{moved_at = Now});
        waiting -> ask(Now, Polled);
        give_up -> give_up
    end.

verdict(HasMoved, Now, #wait{started_at = StartedAt, moved_at = MovedAt} = W) ->
    IsOver = Now - StartedAt > ms(flush),
    IsStuck = Now - MovedAt > stuck_ms(W) + probe_ms(Now, W),
    case not IsOver andalso (HasMoved orelse (IsStuck andalso awaits_restart(Now, W))) of
        true -> moved;
        false when IsOver; IsStuck -> give_up;
        false -> waiting
    end.

%% A slow link needs longer to notice a break, and to resume.
stuck_ms(#wait{last = #{round_trip := RoundTrip}}) ->
    ms(flush_stuck) + epmesh_round_trip:recovery_ms(RoundTrip).

%% A caller that this node cannot notify finds the break at the stream's next turn to be probed.
probe_ms(Now, #wait{caller = {reachable, At}} = W) ->
    case Now - At =< stuck_ms(W) of
        true -> epmesh_probes:longest_wait_ms();
        false -> 0
    end;
probe_ms(_Now, _W) ->
    0.

-spec answered(answer(), NowMs :: integer(), wait()) -> wait().
answered(_Answer, _Now, #wait{caller = Final} = W) when Final =:= notified; Final =:= cut -> W;
answered(notified, Now, W) -> W#wait{caller = notified, moved_at = Now};
answered(cut, _Now, W) -> W#wait{caller = cut};
answered(reachable, Now, W) -> W#wait{caller = {reachable, Now}};
answered(failed, _Now, W) -> W.

%% The caller of an idle stream may not probe it for a long time, so this node asks it to do so now.
%% In case that request cannot arrive, this node also checks that the caller's peer is reachable.
%% Both are repeated, because a cut may begin during the wait.
ask(_Now, #wait{last = #{ask_caller := none}, caller = {reachable, _}} = W) ->
    {[], W#wait{asked_at = never}};
ask(_Now, #wait{last = #{ask_caller := none}} = W) ->
    {[], W#wait{asked_at = never, caller = unknown}};
ask(_Now, #wait{caller = Final} = W) when Final =:= notified; Final =:= cut ->
    {[], W};
ask(Now, #wait{last = #{ask_caller := {Ends, Key}}, asked_at = At} = W) ->
    case At =:= never orelse Now - At >= ms(flush_stuck) div 2 of
        true -> {[{ask_caller, Ends, Key}, {check_peer, Ends}], W#wait{asked_at = Now}};
        false -> {[], W}
    end.

has_moved(#{is_broken := true}, #{is_broken := false}) -> true;
has_moved(#{delivered := Before}, #{delivered := Delivered}) -> Delivered =/= Before.

awaits_restart(Now, #wait{last = #{is_broken := IsBroken, peer := Peer}} = W) ->
    IsBroken andalso (W#wait.awaits_restart)(Peer, Now - W#wait.started_at).

goal(#{read := Before, is_paused := false}, #{read := Read, is_paused := false}, Goal) when
    Read - Before < ?TRICKLE_BYTES
->
    min(Read, Goal);
goal(_Last, _Next, Goal) ->
    Goal.
