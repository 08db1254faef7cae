%% The application: starts epmesh_sup, unless distribution already has, and auto_connect.
-module(epmesh_app).

-behaviour(application).
-behaviour(supervisor).

-export([start/2, stop/1, init/1, auto_connect/0]).

start(_Type, _Args) ->
    supervisor:start_link({local, ?MODULE}, ?MODULE, []).

stop(_State) ->
    _ = is_still_needed() andalso hand_over(),
    ok.

is_still_needed() ->
    whereis(epmesh_sup) =:= undefined andalso epmesh_own:listener() =/= undefined andalso
        not epmesh_own:is_stopping().

%% Distribution started after the application, and has used its epmesh_sup. Now it starts its own.
hand_over() ->
    {ok, _} = supervisor:restart_child(net_sup, net_kernel:epmd_module()),
    epmesh_boot:resume().

init([]) ->
    Client = #{id => epmesh_sup, start => {epmesh_sup, start_link, []}, type => supervisor},
    Connect = #{id => epmesh_autoconnect, start => {?MODULE, auto_connect, []}},
    {ok, {#{strategy => one_for_one}, [Client, Connect]}}.

%% Starts as the setting auto_connect says: false, true, a pattern or a list of patterns.
-spec auto_connect() -> {ok, pid()} | ignore | {error, term()}.
auto_connect() ->
    case {epmesh_auto_variable:applies(), application:get_env(epmesh, auto_connect, false)} of
        {true, _} ->
            _ = epmesh_autoconnect:await(epmesh_boot:resume()),
            ignore;
        {false, false} ->
            ignore;
        {false, true} ->
            epmesh_autoconnect:await(epmesh_autoconnect:start("*"));
        {false, Patterns} ->
            epmesh_autoconnect:await(epmesh_autoconnect:start(Patterns))
    end.
