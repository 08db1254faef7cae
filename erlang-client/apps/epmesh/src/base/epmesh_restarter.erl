%% Runs one server of the client, and restarts it after a pause that doubles with each crash.
%%
%% A supervisor cannot do this: it restarts at once, and when it gives up it takes distribution or
%% the application with it, and so the node. A series of crashes is logged once.
-module(epmesh_restarter).

%% OTP 30 deprecates exit/2, but its replacement needs OTP 29.
-compile({nowarn_deprecated_function, {erlang, exit, 2}}).

-behaviour(gen_server).

-export([child_spec/1, start_link/2, server/1, call/3, exit_quietly/1]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1]).

-record(state, {
    module :: module(),
    args :: [term()],
    server :: pid() | undefined,
    %% The last pause; 0 outside of a series of crashes.
    pause_ms = 0 :: non_neg_integer()
}).

-spec child_spec(module()) -> supervisor:child_spec().
child_spec(Module) ->
    #{id => Module, start => {?MODULE, start_link, [Module, []]}}.

%% Returns after the first call of Module:start_link with Args, even if that has failed.
-spec start_link(module(), Args :: [term()]) -> {ok, pid()} | {error, term()}.
start_link(Module, Args) ->
    gen_server:start_link(?MODULE, #state{module = Module, args = Args}, []).

%% The server's pid, or undefined during the pause after a crash.
-spec server(Restarter :: pid()) -> pid() | undefined.
server(Restarter) ->
    gen_server:call(Restarter, server, infinity).

%% Calls a server, and returns IfDown if it does not run or crashes. The crash is logged elsewhere.
-spec call(Server :: pid() | atom(), Request :: term(), IfDown :: term()) -> term().
call(Server, Request, IfDown) ->
    try
        gen_server:call(Server, Request, infinity)
    catch
        exit:_ -> IfDown
    end.

%% Call this from a server's terminate/2. The exit signal kills the server before gen_server and
%% proc_lib log their crash reports, which would otherwise repeat at every crash.
-spec exit_quietly(Reason :: term()) -> true.
exit_quietly(Reason) ->
    exit(self(), Reason).

init(State) ->
    process_flag(trap_exit, true),
    {ok, start(State)}.

handle_call(server, _From, State) ->
    {reply, State#state.server, State};
handle_call(_, _From, State) ->
    {reply, {error, badarg}, State}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({'EXIT', Server, Reason}, #state{server = Server} = State) ->
    {noreply, pause(Reason, State)};
handle_info(start, State) ->
    {noreply, start(State)};
handle_info({stable, Server}, #state{server = Server, pause_ms = Ms} = State) when Ms > 0 ->
    logger:notice("epmesh: ~s has recovered.", [State#state.module]),
    {noreply, State#state{pause_ms = 0}};
handle_info(_, State) ->
    {noreply, State}.

%% Waits for the server to exit, so that its registered name is free for a new server.
terminate(_Reason, #state{server = undefined}) ->
    ok;
terminate(_Reason, #state{server = Server}) ->
    exit(Server, shutdown),
    receive
        {'EXIT', Server, _} -> ok
    end.

start(#state{module = Module, args = Args} = State) ->
    try apply(Module, start_link, Args) of
        {ok, Server} ->
            _ = erlang:send_after(ms(last_restart), self(), {stable, Server}),
            State#state{server = Server};
        {error, Reason} ->
            pause(Reason, State)
    catch
        _:Reason:Stack -> pause({Reason, Stack}, State)
    end.

pause(Reason, #state{pause_ms = 0, module = Module} = State) ->
    logger:error(
        "epmesh: ~s crashed. The node keeps running. Restarts follow, up to ~b s apart, "
        "without further reports.~s Reason: ~0tP",
        [Module, ms(last_restart) div 1000, advice(Reason), Reason, 30]
    ),
    start_after(ms(first_restart), State);
pause(_Reason, #state{pause_ms = Ms} = State) ->
    start_after(min(2 * Ms, ms(last_restart)), State).

advice({undef, _}) -> advice(undef);
advice(undef) -> " A module does not load: compile epmesh with this node's release of OTP.";
advice(_) -> "".

start_after(Ms, State) ->
    _ = erlang:send_after(Ms, self(), start),
    State#state{server = undefined, pause_ms = Ms}.
