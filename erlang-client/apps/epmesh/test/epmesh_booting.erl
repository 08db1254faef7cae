%% A connection attempt under the conditions of a boot, run on the node itself.
-module(epmesh_booting).

-include("epmesh_test.hrl").

-export([connect/1]).

%% Blocks the supervisor that starts the resolver for BusyMs, as a pending registration does in a
%% boot.
-spec connect(non_neg_integer()) -> term().
connect(BusyMs) ->
    Resolver = monitor(process, inet_gethost_native),
    _ = supervisor:terminate_child(kernel_safe_sup, inet_gethost_native_sup),
    _ = exit_reason(Resolver),
    ok = sys:suspend(kernel_safe_sup, ?HANG),
    {_, Connector} = epmesh_connector:start(inet),
    timer:sleep(BusyMs),
    ok = sys:resume(kernel_safe_sup, ?HANG),
    exit_reason(Connector).

exit_reason(Monitor) ->
    receive
        {'DOWN', Monitor, process, _, Reason} -> Reason
    end.
