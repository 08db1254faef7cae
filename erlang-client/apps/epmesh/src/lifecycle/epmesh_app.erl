%% The application: attaches to epmesh_owner, and runs auto_connect.
-module(epmesh_app).

-behaviour(application).
-behaviour(supervisor).

-export([start/2, stop/1, init/1, auto_connect/0]).

start(_Type, _Args) ->
    ok = epmesh_sup:load_whole(),
    supervisor:start_link({local, ?MODULE}, ?MODULE, []).

stop(_State) ->
    ok.

init([]) ->
    Client = #{id => epmesh_attachment, start => {epmesh_attachment, start_link, [application]}},
    Connect = #{id => epmesh_autoconnect, start => {?MODULE, auto_connect, []}},
    {ok, {#{strategy => one_for_one}, [Client, Connect]}}.

%% Starts as the setting auto_connect says: false, true, a pattern or a list of patterns.
-spec auto_connect() -> {ok, pid()} | ignore | {error, term()}.
auto_connect() ->
    %% Others may have connected before the setting drained was loaded.
    _ = [epmesh_drain:drain() || epmesh_drained:is_drained(), nodes() =/= []],
    case {epmesh_auto_variable:applies(), application:get_env(epmesh, auto_connect, false)} of
        {true, _} ->
            _ = epmesh_autoconnect:await(epmesh_boot:ensure_connecting()),
            ignore;
        {false, false} ->
            ignore;
        {false, true} ->
            epmesh_autoconnect:await(epmesh_autoconnect:start("*"));
        {false, Patterns} ->
            epmesh_autoconnect:await(epmesh_autoconnect:start(Patterns))
    end.
