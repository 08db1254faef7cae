%% A connection attempt under the conditions of a boot, run on the node itself.
-module(epmesh_booting).

-export([connect/0]).

%% In a boot, the supervisor that starts the resolver is busy until the registration gives up.
-spec connect() -> term().
connect() ->
    Resolver = monitor(process, inet_gethost_native),
    _ = supervisor:terminate_child(kernel_safe_sup, inet_gethost_native_sup),
    _ = exit_reason(Resolver),
    {ok, _} = timer:apply_after(2000, sys, resume, [kernel_safe_sup]),
    ok = sys:suspend(kernel_safe_sup),
    {_, Connector} = epmesh_connector:start(inet),
    exit_reason(Connector).

exit_reason(Monitor) ->
    receive
        {'DOWN', Monitor, process, _, Reason} -> Reason
    end.
