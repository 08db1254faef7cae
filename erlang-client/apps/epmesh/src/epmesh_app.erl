%% The application: starts epmesh_sup, unless distribution already has, and auto_connect.
-module(epmesh_app).

-behaviour(application).
-behaviour(supervisor).

-export([start/2, stop/1, init/1]).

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
    Connect = #{id => epmesh_autoconnect, start => {epmesh_autoconnect, start_configured, []}},
    {ok, {#{strategy => one_for_one}, [Client, Connect]}}.
