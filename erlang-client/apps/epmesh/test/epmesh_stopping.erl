%% Uses the client while an application stops, which blocks the application controller. Runs on the
%% node itself.
-module(epmesh_stopping).

-include("epmesh_test.hrl").

-behaviour(application).
-behaviour(supervisor).

-export([start_application/1, apply_in_stop/1, belongs_in_stop/0, hold/1]).
-export([trap_sigterm/1]).
-export([start/2, stop/1, init/1, handle_event/2]).

%% Starts an application that makes this call in its stop/1.
-spec start_application({module(), atom(), [term()]}) -> ok.
start_application(Call) ->
    ok = application:load({application, ?MODULE, [{mod, {?MODULE, {self(), Call}}}]}),
    ok = application:start(?MODULE).

%% Starts and stops an application that makes this call in its stop/1, and returns the call's
%% result.
-spec apply_in_stop({module(), atom(), [term()]}) -> term().
apply_in_stop(Call) ->
    ok = start_application(Call),
    ok = application:stop(?MODULE),
    receive
        {?MODULE, Result} -> Result
    end.

%% Makes this call at SIGTERM before Erlang's own handler runs, like Elixir's System.trap_signal/2.
-spec trap_sigterm({module(), atom(), [term()]}) -> ok.
trap_sigterm(Call) ->
    gen_event:add_handler(erl_signal_server, ?MODULE, {at_signal, Call}).

handle_event(sigterm, {Module, Function, Args}) ->
    {_, Monitor} = spawn_monitor(Module, Function, Args),
    receive
        {'DOWN', Monitor, process, _, _} -> remove_handler
    end.

%% Asks epmesh_name_status during a stop, right after its first check.
-spec belongs_in_stop() -> boolean().
belongs_in_stop() ->
    ok = application:start(epmesh),
    Server = whereis(epmesh_name_status),
    ok = sys:suspend(Server, ?HANG),
    epmesh_world:until(fun() -> process_info(Server, messages) =:= {messages, [check]} end),
    Ask = fun() ->
        ok = sys:resume(Server, ?HANG),
        epmesh_name_status:belongs()
    end,
    apply_in_stop({erlang, apply, [Ask, []]}).

%% Registers the calling process as Name, and blocks until it receives `go`. Used to delay a stop.
-spec hold(atom()) -> ok.
hold(Name) ->
    true = register(Name, self()),
    receive
        go -> ok
    end.

start(_Type, State) ->
    {ok, Supervisor} = supervisor:start_link(?MODULE, []),
    {ok, Supervisor, State}.

stop({Caller, {Module, Function, Args}}) ->
    Caller ! {?MODULE, apply(Module, Function, Args)}.

init({at_signal, Call}) ->
    {ok, Call};
init([]) ->
    {ok, {#{}, []}}.
