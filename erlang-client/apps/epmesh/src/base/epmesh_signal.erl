%% Knows whether this node was told to stop. An application may handle SIGTERM itself and drain its
%% work before init hears of it. A debug hook of the signal server sees the signal before any
%% handler does, and changes nothing for them.
-module(epmesh_signal).

-export([watch/0, is_told_to_stop/0, observe/3]).

-import(epmesh_times, [ms/1]).

%% Installs the hook from a separate process, because the signal server may be busy in a handler.
-spec watch() -> ok.
watch() ->
    Hook = {?MODULE, fun ?MODULE:observe/3, watching},
    _ = spawn(sys, install, [erl_signal_server, Hook, infinity]),
    ok.

-spec is_told_to_stop() -> boolean().
is_told_to_stop() ->
    case persistent_term:get(?MODULE, never) of
        never -> false;
        At -> erlang:monotonic_time(millisecond) - At < ms(signal)
    end.

-spec observe(watching, Event :: term(), Name :: term()) -> watching.
observe(watching, {in, {notify, sigterm}}, _Name) ->
    persistent_term:put(?MODULE, erlang:monotonic_time(millisecond)),
    watching;
observe(watching, _Event, _Name) ->
    watching.
