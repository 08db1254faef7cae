%% Facts about this node: its name and port, how it reaches other nodes, and whether it is starting
%% or stopping. No function here calls a server of the client.
-module(epmesh_self).

-export([name/0, remember/1, listener/0, listen_port/0, is_forwarded/0]).
-export([is_kernel_started/0, after_kernel_start/1, is_stopping/0, is_epmdless/0]).
-export([dials_fixed_port/0]).

-export_type([listener/0]).

-import(epmesh_times, [ms/1]).

-type listener() :: #{
    node := binary(),
    port := inet:port_number(),
    family := inet | inet6,
    %% The creation that the node starts with, unless a plain EPMD registration assigns another.
    creation := pos_integer()
}.

%% This node's full name, or <<>> if distribution is not running.
-spec name() -> binary().
name() ->
    case is_alive() of
        true -> atom_to_binary(node(), utf8);
        false -> <<>>
    end.

%% Saves the node's name and port, which net_kernel reports only once. Must run in net_kernel.
-spec remember(listener()) -> ok.
remember(Listener) ->
    persistent_term:put(?MODULE, {self(), Listener}).

%% Returns undefined unless distribution is running, listens on a port, and uses this client.
-spec listener() -> listener() | undefined.
listener() ->
    Kernel = whereis(net_kernel),
    case persistent_term:get(?MODULE, none) of
        {Kernel, Listener} -> Listener;
        _ -> undefined
    end.

%% Reads the kernel setting that replaces -erl_epmd_port. erl_epmd ignores it in older OTP releases.
-spec listen_port() -> {ok, inet:port_number()} | undefined.
listen_port() ->
    case application:get_env(kernel, erl_epmd_node_listen_port) of
        {ok, Port} when is_integer(Port), Port >= 0, Port =< 65535 -> {ok, Port};
        {ok, Other} -> error({bad_port, erl_epmd_node_listen_port, Other});
        undefined -> undefined
    end.

%% Whether -erl_epmd_port can only mean the port of other nodes, because this node does not listen.
-spec dials_fixed_port() -> boolean().
dials_fixed_port() ->
    listener() =:= undefined andalso is_pid(whereis(net_kernel)) andalso
        case {listen_port(), init:get_argument(erl_epmd_port)} of
            {{ok, Port}, _} -> Port > 0;
            {undefined, {ok, [[Text] | _]}} -> Text =/= "0";
            _ -> false
        end.

%% Whether this VM reaches its peer through the forwarded port that EPMESH_VIA names.
-spec is_forwarded() -> boolean().
is_forwarded() ->
    os:getenv("EPMESH_VIA", "") =/= "".

%% Whether the kernel application has finished starting. Before that, processes that a connection
%% needs are missing, and log messages appear twice. Also returns false if the application
%% controller does not answer, so callers should poll.
-spec is_kernel_started() -> boolean().
is_kernel_started() ->
    try
        lists:keymember(kernel, 1, application:which_applications(ms(poll)))
    catch
        %% The controller does not answer while an application stops, and that application may be
        %% waiting for the calling process.
        exit:{timeout, _} -> false;
        %% Newer OTP releases reject the call while the node stops.
        exit:terminating -> false
    end.

%% Calls Log in a new process as soon as log messages no longer appear twice.
-spec after_kernel_start(Log :: fun(() -> ok)) -> ok.
after_kernel_start(Log) ->
    _ = spawn(fun Await() ->
        case is_kernel_started() of
            true ->
                Log();
            false ->
                timer:sleep(ms(boot_poll)),
                Await()
        end
    end),
    ok.

-spec is_stopping() -> boolean().
is_stopping() ->
    element(1, init:get_status()) =:= stopping.

%% Whether this node uses one of the epmd modules that replace the epmdless library's.
-spec is_epmdless() -> boolean().
is_epmdless() ->
    lists:member(net_kernel:epmd_module(), [epmdless_client, epmdless_static]).
