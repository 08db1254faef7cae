%% Connects as EPMESH_AUTO_CONNECT says, in a node whose boot script knows nothing of the client.
%%
%% Applications must not start before the first connections, or Mnesia founds its own cluster. But
%% the client's only hook, the registration, runs before the node can connect, and -s and -eval run
%% after the applications. So the process that executes the boot script is suspended meanwhile. The
%% kernel application starts in other processes, and goes on.
-module(epmesh_boot).

-export([is_configured/0, connect/0, resume/0, is_kernel_started/0, skips/1]).
-export([claim_variable/0]).

-define(POLL_MS, 5).
-define(CONTROLLER_MS, 100).

%% Whether the variable takes the place of the application's setting.
-spec is_configured() -> boolean().
is_configured() ->
    variable() =/= "" andalso not epmesh_via:is_set() andalso
        lists:member(net_kernel:epmd_module(), [epmesh_epmd, epmdless_client, epmdless_static]).

variable() ->
    string:trim(os:getenv("EPMESH_AUTO_CONNECT", os:getenv(claimed(), ""))).

%% Keeps the variable from the nodes that this one starts, as with peer:start. Its value stays in
%% the environment, since nothing else outlasts init:restart.
-spec claim_variable() -> true.
claim_variable() ->
    case os:getenv("EPMESH_AUTO_CONNECT") of
        false ->
            true;
        Value ->
            true = os:putenv(claimed(), Value),
            os:unsetenv("EPMESH_AUTO_CONNECT")
    end.

claimed() ->
    "_EPMESH_AUTO_CONNECT_" ++ os:getpid().

%% Other hosts do not learn a loopback name, so no peer would notice that containers of two hosts
%% share one. The variable leaves such nodes out.
-spec skips(Node :: binary()) -> boolean().
skips(Node) ->
    epmesh_container:is_private_name(Node) andalso is_configured().

%% Called by net_kernel while it starts.
-spec connect() -> ok.
connect() ->
    _ = (is_wanted() orelse displaced() =/= []) andalso start_holding(self()),
    ok.

%% Called by the application, whose last run may have taken the client's processes with it.
-spec resume() -> {ok, pid()} | ignore.
resume() ->
    case is_wanted() of
        true -> start_child();
        false -> ignore
    end.

is_wanted() ->
    is_configured() andalso variable() =/= "false" andalso
        epmesh_own:listener() =/= undefined andalso not epmesh_own:is_tool().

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
    epmesh_autoconnect:await(resume()).

%% Erlang takes the first -epmd_module, which is that of ERL_AFLAGS, and ignores the others.
displaced() ->
    Given = lists:usort([Module || {epmd_module, [Module | _]} <- init:get_arguments()]),
    Running = ["epmesh_epmd", atom_to_list(net_kernel:epmd_module())],
    [Module || not epmesh_own:is_tool(), Module <- Given -- Running].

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

%% Until then a connection lacks the kernel's later processes, and a message is logged twice.
%% Also false while that is unknown, so ask again.
-spec is_kernel_started() -> boolean().
is_kernel_started() ->
    try
        lists:keymember(kernel, 1, application:which_applications(?CONTROLLER_MS))
    catch
        %% The application controller is silent during a stop, which may wait for the caller.
        exit:{timeout, _} -> false;
        %% Newer releases refuse the question while the node stops.
        exit:terminating -> false
    end.

await_kernel(Kernel) ->
    case {is_process_alive(Kernel), is_alive() andalso is_kernel_started()} of
        {true, false} ->
            timer:sleep(?POLL_MS),
            await_kernel(Kernel);
        {IsAlive, _} ->
            IsAlive
    end.

start_child() ->
    case skips(epmesh_session:own_name()) of
        true ->
            ok = epmesh_mistakes:report_loopback_name(),
            ignore;
        false ->
            start_autoconnect()
    end.

start_autoconnect() ->
    Child = #{id => epmesh_autoconnect, start => {epmesh_autoconnect, start, [patterns()]}},
    case supervisor:start_child(epmesh_sup, Child) of
        {ok, Restarter} -> {ok, Restarter};
        {error, {already_started, Restarter}} -> {ok, Restarter}
    end.

patterns() ->
    case variable() of
        "true" -> ["*"];
        Text -> lists:filter(fun is_pattern/1, string:lexemes(Text, ", "))
    end.

is_pattern(Text) ->
    HasAny = fun(Characters) -> Text -- Characters =/= Text end,
    case HasAny("@*") andalso not HasAny("\"'[]") of
        true ->
            true;
        false ->
            logger:error(
                "epmesh: EPMESH_AUTO_CONNECT: ~ts matches no node (expected: patterns of full "
                "names, without quotes, such as web@*,worker@*).",
                [Text]
            ),
            false
    end.
