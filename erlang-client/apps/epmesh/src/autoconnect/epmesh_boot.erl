%% Connects to the nodes in EPMESH_AUTO_CONNECT, even if the boot script does not start epmesh.
%%
%% Applications must not start before the first connections, or Mnesia would form its own cluster.
%% But the client's only hook, the registration, runs before the node can connect, and -s and -eval
%% run after the applications. So the process that executes the boot script is suspended until the
%% first attempts have finished. The kernel application starts in other processes, and continues.
-module(epmesh_boot).

-export([connect/0, ensure_connecting/0]).

-import(epmesh_times, [ms/1]).

%% Called by net_kernel while it starts.
-spec connect() -> ok.
connect() ->
    case is_wanted() orelse ignored_modules() =/= [] orelse is_ignored_by_escript() of
        true -> start_holding(self());
        false -> ok
    end.

%% Starts epmesh_autoconnect if it is wanted and not running yet. The epmesh application calls this
%% too, to wait for the first connection attempts.
-spec ensure_connecting() -> {ok, pid()} | ignore.
ensure_connecting() ->
    case is_wanted() of
        true -> start_child();
        false -> ignore
    end.

is_wanted() ->
    epmesh_auto_variable:is_on() andalso
        epmesh_self:listener() =/= undefined andalso not epmesh_situation:is_tool().

is_ignored_by_escript() ->
    epmesh_auto_variable:is_on() andalso epmesh_situation:is_users_escript().

start_holding(Kernel) ->
    {Holder, Monitor} = spawn_monitor(fun() -> hold(Kernel) end),
    receive
        {Holder, holds} -> erlang:demonitor(Monitor, [flush]);
        {'DOWN', Monitor, process, _, _} -> false
    end,
    ok.

%% Suspends the boot process. The VM resumes it when this process exits, for whatever reason.
hold(Kernel) ->
    lists:foreach(fun erlang:suspend_process/1, boot_process()),
    Kernel ! {self(), holds},
    {_, Monitor} = spawn_monitor(fun() -> await_kernel(Kernel) andalso before_applications() end),
    receive
        {'DOWN', Monitor, process, _, _} -> ok
    after epmesh_autoconnect:longest_start_ms() -> ok
    end.

before_applications() ->
    lists:foreach(fun report_ignored/1, ignored_modules()),
    case is_ignored_by_escript() of
        true -> report_escript();
        false -> ok
    end,
    epmesh_autoconnect:await(ensure_connecting()).

%% Bypasses the logger, which would write into the script's output.
report_escript() ->
    io:put_chars(
        standard_error,
        "epmesh: an escript ignores EPMESH_AUTO_CONNECT. To connect it, start the application "
        "epmesh with the setting auto_connect, and unset the variable.\n"
    ).

%% Lists the -epmd_module flags that have no effect. Erlang uses only the first, from ERL_AFLAGS.
ignored_modules() ->
    Given = lists:usort([Module || {epmd_module, [Module | _]} <- init:get_arguments()]),
    Running = ["epmesh_epmd", atom_to_list(net_kernel:epmd_module())],
    [Module || not epmesh_situation:is_tool(), Module <- Given -- Running].

report_ignored(Module) ->
    logger:warning(
        "epmesh: this node ignores its -epmd_module ~ts, because ~ts comes first and Erlang uses "
        "only one. Remove that flag, or to keep it, remove the client from ERL_AFLAGS.",
        [Module, net_kernel:epmd_module()]
    ).

%% Finds the process that runs the boot script: the only unregistered process linked to init.
%% Returns [] after the boot.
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
            ok = epmesh_problems:report_loopback_name(),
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
