%% Restarts the timer with which distribution limits the setup of a connection (net_setuptime).
%%
%% Distribution restarts it after a lookup, so plain Erlang needs only two round trips within that
%% time. A connection through two relays needs four: for TCP, TLS, the relays' request and the
%% node's name. So the timer is restarted while the peer reports that it waits on a slow link.
%%
%% dist_util:reset_timer/1 works only in the process that sets the connection up, so this module
%% sends the same message itself. epmesh_internals_tests checks that OTP still understands it. If it
%% does not, the timer is left alone.
-module(epmesh_setup_timer).

-export([find/0, take_over/1, restart/0]).

-export_type([timer/0]).

-opaque timer() :: {Setup :: pid(), Timers :: [pid()]}.

%% The timer of the calling process. Unless that process sets a connection up, the result has no
%% effect.
-spec find() -> timer().
find() ->
    {links, Links} = process_info(self(), links),
    {self(), lists:filter(fun is_timer/1, Links)}.

is_timer(Link) ->
    is_pid(Link) andalso node(Link) =:= node() andalso
        process_info(Link, initial_call) =:= {initial_call, {dist_util, setup_timer, 2}}.

%% Makes restart/0 in the calling process apply to this timer.
-spec take_over(timer()) -> ok.
take_over(Timer) ->
    _ = put(?MODULE, Timer),
    ok.

%% Restarts the timer that the calling process has taken over, if any.
-spec restart() -> ok.
restart() ->
    case get(?MODULE) of
        {Setup, Timers} -> lists:foreach(fun(Timer) -> Timer ! {Setup, reset} end, Timers);
        undefined -> ok
    end.
