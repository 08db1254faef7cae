%% Decides how long a stopping node waits for one connection to deliver its last bytes. The
%% functions are pure, and epmesh_flush calls them with the progress of the connection's carrier.
-module(epmesh_flush_wait).

-export([new/3, step/3, answered/3]).

-export_type([wait/0, action/0]).

-import(epmesh_times, [ms/1]).

%% A carrier that reads less than this between two polls has caught up with distribution.
-define(TRICKLE_BYTES, 16384).
%% The most that a flush waits for beyond what a carrier has already read. This exceeds the buffers
%% between distribution and the carrier, and ends the wait if a process keeps sending.
-define(BACKLOG_BYTES, 33554432).

-type action() :: {ask_caller, epmesh_liveness:ends(), epmesh_stream_auth:key()}.
%% Whether the peers of a broken cable may still come back. It may block, so it is called only when
%% the wait would otherwise end.
-type awaits_restart() :: fun((Peer :: binary() | undefined, WaitedMs :: integer()) -> boolean()).

-record(wait, {
    awaits_restart :: awaits_restart(),
    last :: epmesh_carrier:progress(),
    %% The wait ends when this many bytes are delivered.
    goal :: integer(),
    started_at :: integer(),
    moved_at :: integer()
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
    {ask_caller(#{ask_caller => none}, First), Wait}.

-spec step(epmesh_carrier:progress(), NowMs :: integer(), wait()) ->
    {[action()], wait()} | delivered | give_up.
step(#{delivered := Delivered}, _Now, #wait{goal = Goal}) when Delivered >= Goal ->
    delivered;
step(Next, Now, #wait{last = Last, goal = Goal, started_at = StartedAt} = W) ->
    IsStuck = Now - W#wait.moved_at > ms(flush_stuck),
    Polled = W#wait{last = Next, goal = goal(Last, Next, Goal)},
    case Now - StartedAt > ms(flush) of
        true ->
            give_up;
        false ->
            case has_moved(Last, Next) orelse (IsStuck andalso awaits_restart(Now, Polled)) of
                true -> {ask_caller(Last, Next), Polled#wait{moved_at = Now}};
                false when IsStuck -> give_up;
                false -> {ask_caller(Last, Next), Polled}
            end
    end.

%% Records the result of the action ask_caller.
-spec answered(HasAnswered :: boolean(), NowMs :: integer(), wait()) -> wait().
answered(true, Now, W) -> W#wait{moved_at = Now};
answered(false, _Now, W) -> W.

%% The caller of an idle stream may not probe it until long after this node has given up. So this
%% node asks it to do so now. A caller that is cut off or frozen does not answer, and the request
%% then does not delay the stop.
ask_caller(#{ask_caller := none}, #{ask_caller := {Ends, Key}}) -> [{ask_caller, Ends, Key}];
ask_caller(_Last, _Next) -> [].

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
