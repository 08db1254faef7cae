%% Connects as EPMESH_AUTO_CONNECT says, in a node whose boot script knows nothing of the client.
%%
%% Applications must not start before the first connections, or Mnesia founds its own cluster. But
%% the client's only hook, the registration, runs before the node can connect, and -s and -eval run
%% after the applications. So the process that executes the boot script is suspended meanwhile. The
%% kernel application starts in other processes, and goes on.
-module(epmesh_boot).

-export([connect/0, ensure_connecting/0]).

-import(epmesh_times, [ms/1]).

%% Called by net_kernel while it starts.
-spec connect() -> ok.
connect() ->
    _ = (is_wanted() orelse displaced() =/= []) andalso start_holding(self()),
    ok.

%% Starts to connect, unless that has begun. The application waits for the result too.
-spec ensure_connecting() -> {ok, pid()} | ignore.
ensure_connecting() ->
    case is_wanted() of
        true -> start_child();
        false -> ignore
    end.

is_wanted() ->
    epmesh_auto_variable:is_on() andalso
        epmesh_self:listener() =/= undefined andalso not epmesh_self:is_tool().

start_holding(Kernel) ->
    {Holder, Monitor} = spawn_monitor(fun() -> hold(Kernel) end),
    receive
        {Holder, holds} -> erlang:demonitor(Monitor, [flush]);
        {'DOWN', Monitor, process, _, _} -> false
    end.

%% The boot goes on when this process ends, however it ends.
hold(Kernel) ->
    lists:foreach(fun erlang:suspend_process/1, boot_process()),
    Kernel ! {self(), holds},
    {_, Monitor} = spawn_monitor(fun() -> await_kernel(Kernel) andalso before_applications() end),
    receive
        {'DOWN', Monitor, process, _, _} -> ok
    after epmesh_autoconnect:longest_start_ms() -> ok
    end.

before_applications() ->
    lists:foreach(fun report_displaced/1, displaced()),
    epmesh_autoconnect:await(ensure_connecting()).

%% Erlang takes the first -epmd_module, which is that of ERL_AFLAGS, and ignores the others.
displaced() ->
    Given = lists:usort([Module || {epmd_module, [Module | _]} <- init:get_arguments()]),
    Running = ["epmesh_epmd", atom_to_list(net_kernel:epmd_module())],
    [Module || not epmesh_self:is_tool(), Module <- Given -- Running].

report_displaced(Module) ->
    logger:warning(
        "epmesh: this node ignores its -epmd_module ~ts, because ~ts comes first and Erlang uses "
        "only one. Remove that flag, or to keep it, remove the client from ERL_AFLAGS.",
        [Module, net_kernel:epmd_module()]
    ).

%% Of the processes that init has started, only this one has no name. It ends with the boot.
boot_process() ->
    {links, Links} = process_info(whereis(init), links),
    [
        Pid
     || {starting, _} <- [init:get_status()],
        Pid <- Links,
        is_pid(Pid),
        process_info(Pid, registered_name) =:= []
    ].

await_kernel(Kernel) ->
    case {is_process_alive(Kernel), is_alive() andalso epmesh_self:is_kernel_started()} of
        {true, false} ->
            timer:sleep(ms(boot_poll)),
            await_kernel(Kernel);
        {IsAlive, _} ->
            IsAlive
    end.

start_child() ->
    case epmesh_auto_variable:skips(epmesh_self:name()) of
        true ->
            ok = epmesh_mistakes:report_loopback_name(),
            ignore;
        false ->
            start_autoconnect()
    end.

start_autoconnect() ->
    Start = {epmesh_autoconnect, start, [epmesh_auto_variable:patterns()]},
    case supervisor:start_child(epmesh_sup, #{id => epmesh_autoconnect, start => Start}) of
        {ok, Restarter} -> {ok, Restarter};
        {error, {already_started, Restarter}} -> {ok, Restarter}
    end.
