%% What this node is: its name and port, whether it is only a tool, and whether it is stopping.
-module(epmesh_own).

-export([remember/1, listener/0, is_stopping/0, is_tool/0, is_epmdless/0]).

-export_type([listener/0]).

-type listener() :: #{
    node := binary(),
    port := inet:port_number(),
    family := inet | inet6,
    %% The node starts with it, unless a plain registration gives it another.
    creation := pos_integer()
}.

%% Called by net_kernel, which tells its port only once. The client's processes and tables may end
%% before it, if they belong to the application.
-spec remember(listener()) -> ok.
remember(Listener) ->
    persistent_term:put(?MODULE, {self(), Listener}).

%% undefined unless distribution runs, listens, and uses the client.
-spec listener() -> listener() | undefined.
listener() ->
    Kernel = whereis(net_kernel),
    case persistent_term:get(?MODULE, none) of
        {Kernel, Listener} -> Listener;
        _ -> undefined
    end.

-spec is_stopping() -> boolean().
is_stopping() ->
    element(1, init:get_status()) =:= stopping.

%% Whether the epmd module is one of the replacement library for epmdless.
-spec is_epmdless() -> boolean().
is_epmdless() ->
    lists:member(net_kernel:epmd_module(), [epmdless_client, epmdless_static]).

%% Whether this VM serves a command such as rpc or rabbitmqctl. It inherits the variables that are
%% meant for the application's node, and scripts read its output.
-spec is_tool() -> boolean().
is_tool() ->
    Plain = init:get_plain_arguments(),
    has_flag(hidden, []) orelse has_flag(hidden, ["true"]) orelse
        has_flag(dist_listen, ["false"]) orelse init:get_argument(remsh) =/= error orelse
        lists:any(fun(Argument) -> lists:member(Argument, Plain) end, [
            "--remsh", "--rpc-eval", os:getenv("ESCRIPT_NAME")
        ]) orelse is_helper_of_rabbitmq(listener()).

has_flag(Flag, Values) ->
    lists:member({Flag, Values}, init:get_arguments()).

%% These differ from an application's node only in their names.
is_helper_of_rabbitmq(#{node := <<"epmd-starter-", _/bits>>}) -> true;
is_helper_of_rabbitmq(#{node := <<"rabbit_prelaunch_", _/bits>>}) -> true;
is_helper_of_rabbitmq(_) -> false.
