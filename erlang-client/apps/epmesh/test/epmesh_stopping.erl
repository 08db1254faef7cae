%% Uses the client while an application stops, which blocks the application controller. Runs on the
%% node itself.
-module(epmesh_stopping).

-behaviour(application).
-behaviour(supervisor).

-export([apply_in_stop/1, stop_in_auto_connect/1]).
-export([start/2, stop/1, init/1]).

%% Returns the result of a call that an application makes in its stop/1.
-spec apply_in_stop({module(), atom(), [term()]}) -> term().
apply_in_stop(Call) ->
    ok = application:load({application, ?MODULE, [{mod, {?MODULE, {self(), Call}}}]}),
    ok = application:start(?MODULE),
    ok = application:stop(?MODULE),
    receive
        {?MODULE, Result} -> Result
    end.

%% Stops the client while EPMESH_AUTO_CONNECT starts, and waits behind epmesh_standing's first
%% check.
-spec stop_in_auto_connect(node()) -> ok | {error, term()}.
stop_in_auto_connect(Name) ->
    ok = application:start(epmesh),
    ok = sys:suspend(epmesh_standing),
    await_messages(epmesh_standing, 1),
    {ok, _} = net_kernel:start([Name, shortnames]),
    await_messages(epmesh_standing, 2),
    Stop = erpc:send_request(node(), application, stop, [epmesh]),
    await_messages(epmesh_sup, 1),
    ok = sys:resume(epmesh_standing),
    erpc:receive_response(Stop).

await_messages(Name, Count) ->
    epmesh_world:until(fun() ->
        process_info(whereis(Name), message_queue_len) =:= {message_queue_len, Count}
    end).

start(_Type, State) ->
    {ok, Supervisor} = supervisor:start_link(?MODULE, []),
    {ok, Supervisor, State}.

stop({Caller, {Module, Function, Args}}) ->
    Caller ! {?MODULE, apply(Module, Function, Args)}.

init([]) ->
    {ok, {#{}, []}}.
