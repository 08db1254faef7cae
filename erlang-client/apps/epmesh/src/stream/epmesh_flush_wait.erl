%% Decides how long a stopping node waits for one connection to deliver its last bytes. The
%% functions are pure, and epmesh_flush calls them with the progress of the connection's carrier.
%%
%% A wait normally ends when no byte is delivered for a few seconds. It goes on if the cable is
%% broken and its peers may come back. Unless a rule cuts the two nodes, it also goes on while a
%% slow link resumes, or while the caller of a silent cable can be expected to dial again.
%%
%% After a target has asked its caller to probe, it waits another 3 s. If the caller's peer answers
%% the barrier, the target waits 15 s longer for the caller's next probe. That helps if the caller is
%% behind a firewall. A host that shuts down gets no extra time for a slow link.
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
    {ask_other_end, epmesh_liveness:ends(), epmesh_stream_auth:key()}
    | {check_peer, epmesh_liveness:ends()}.
%% ask_other_end is answered as in epmesh_redial, and check_peer with `reachable` or `failed`.
-type answer() :: notified | cut | reachable | shutting_down | failed.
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
    is_shutting_down = false :: boolean(),
    %% What is known about the other end since the last delivery.
    asked_at = never :: integer() | never,
    other = unknown :: unknown | notified | cut | {reachable, At :: integer()}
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
        moved -> ask(Now, Polled#wait{moved_at = Now, asked_at = never, other = unknown});
        waiting -> ask(Now, Polled);
        give_up -> give_up
    end.

verdict(HasMoved, Now, #wait{started_at = StartedAt, moved_at = MovedAt} = W) ->
    IsOver = Now - StartedAt > ms(flush),
    IsStuck = Now - MovedAt > ms(flush_stuck) + extra_ms(Now, W),
    case not IsOver andalso (HasMoved orelse (IsStuck andalso awaits_restart(Now, W))) of
        true -> moved;
        false when IsOver; IsStuck -> give_up;
        false -> waiting
    end.

%% A slow link needs longer to notice a break, and to resume. A caller that this node cannot notify
%% finds the break at the stream's next turn to be probed.
extra_ms(_Now, #wait{other = Other, is_shutting_down = IsShuttingDown}) when
    Other =:= cut; IsShuttingDown
->
    0;
extra_ms(Now, #wait{last = #{round_trip := RoundTrip}, other = Other}) ->
    Recovery = epmesh_round_trip:recovery_ms(RoundTrip),
    case Other of
        {reachable, At} ->
            IsCurrent = Now - At =< ms(flush_stuck) + Recovery,
            Recovery + lists:sum([epmesh_probes:longest_wait_ms() || IsCurrent]);
        _ ->
            Recovery
    end.

-spec answered(answer(), NowMs :: integer(), wait()) -> wait().
answered(shutting_down, _Now, W) -> W#wait{is_shutting_down = true};
answered(_Answer, _Now, #wait{other = Final} = W) when Final =:= notified; Final =:= cut -> W;
answered(notified, Now, W) -> W#wait{other = notified, moved_at = Now};
answered(cut, _Now, W) -> W#wait{other = cut};
answered(reachable, Now, W) -> W#wait{other = {reachable, Now}};
answered(failed, _Now, W) -> W.

%% Requests are repeated, because a cut may begin during the wait.
ask(Now, #wait{asked_at = At, other = Other} = W) ->
    IsOpen = Other =/= notified andalso Other =/= cut,
    case IsOpen andalso (At =:= never orelse is_half_over(At, Now)) of
        true -> asked(requests(Now, W), Now, W);
        false -> {[], W}
    end.

asked([], _Now, W) -> {[], W};
asked(Requests, Now, W) -> {Requests, W#wait{asked_at = Now}}.

%% The caller of an idle stream may not probe it for a long time, so this node asks it to do so now.
%% In case that request cannot arrive, this node also checks that the caller's peer is reachable. On
%% a slow link, the same request finds out about a cut before the extra time begins.
requests(_Now, #wait{last = #{stream := {Ends, Key}, awaits_caller := true}}) ->
    [{ask_other_end, Ends, Key}, {check_peer, Ends}];
requests(Now, #wait{last = #{stream := {Ends, Key}}, moved_at = MovedAt} = W) ->
    [{ask_other_end, Ends, Key} || is_half_over(MovedAt, Now), extra_ms(Now, W) > 0];
requests(_Now, #wait{last = #{stream := none}}) ->
    [].

is_half_over(Since, Now) -> Now - Since >= ms(flush_stuck) div 2.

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
