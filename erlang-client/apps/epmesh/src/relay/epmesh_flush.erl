%% Delays init:stop/0 until the carriers (the node's proxy processes for relayed connections) have
%% delivered what the node has sent. On a direct connection, the operating system does that after
%% the node has exited. epmesh_flush_wait decides how long to wait.
%%
%% This server is a child of kernel_safe_sup, which stops after all applications. Under
%% distribution's supervisor it would get only two seconds.
%%
%% Elixir's scripts and Mix tasks end with halt(), so they wait in a hook of System.at_exit/1.
-module(epmesh_flush).

-behaviour(gen_server).

-export([watch/1, start_link/0, at_exit/1, after_hooks/1]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1, now_ms/0]).

%% How often to poll for Elixir's start (two minutes in all). A node may connect during its boot,
%% before the exit hook can be installed.
-define(ELIXIR_POLLS, 12000).

%% Registers a carrier for flushing. Call this before the carrier forwards any data, so that a
%% shutdown cannot miss it. While the kernel application starts, the registration is asynchronous,
%% because that start may need the connection (sync_nodes_mandatory).
-spec watch(Carrier :: pid()) -> ok.
watch(Carrier) ->
    case whereis(kernel_safe_sup) of
        undefined ->
            _ = spawn(fun() -> add_after_kernel(Carrier) end),
            ok;
        _ ->
            add_carrier(Carrier)
    end.

add_after_kernel(Carrier) ->
    case unless_stopping(fun() -> supervisor:count_children(kernel_sup) end) of
        true -> add_carrier(Carrier);
        false -> ok
    end.

add_carrier(Carrier) ->
    Child = #{
        id => ?MODULE,
        start => {?MODULE, start_link, []},
        restart => temporary,
        shutdown => 2 * ms(flush)
    },
    %% The result is ignored, because another carrier may have started the server first.
    Start = fun() -> supervisor:start_child(kernel_safe_sup, Child) end,
    case whereis(?MODULE) of
        undefined -> unless_stopping(Start);
        _Running -> true
    end,
    gen_server:cast(?MODULE, {watch, Carrier}).

unless_stopping(CallOfSupervisor) ->
    try CallOfSupervisor() of
        _ -> true
    catch
        exit:_ -> false
    end.

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

init([]) ->
    process_flag(trap_exit, true),
    ok = epmesh_signal:watch(),
    hook(?ELIXIR_POLLS),
    {ok, #{}}.

hook(Polls) ->
    case is_pid(whereis(elixir_config)) of
        true ->
            add_hook(fun ?MODULE:at_exit/1);
        false ->
            hook_later(may_start_elixir(Polls), Polls)
    end.

hook_later(_MayStartElixir = true, Polls) ->
    _ = erlang:send_after(ms(flush_poll), self(), {hook, Polls}),
    ok;
hook_later(false, _Polls) ->
    ok.

may_start_elixir(?ELIXIR_POLLS) -> is_booting() andalso code:which(elixir) =/= non_existing;
may_start_elixir(Polls) -> Polls > 0 andalso is_booting().

is_booting() ->
    element(1, init:get_status()) =:= starting.

add_hook(Hook) ->
    {module, System} = code:ensure_loaded('Elixir.System'),
    System:at_exit(Hook).

%% The script's own exit hooks may still send messages. So this hook only adds a second hook, which
%% Elixir runs after all the others.
-spec at_exit(Status :: integer()) -> ok.
at_exit(_Status) ->
    add_hook(fun ?MODULE:after_hooks/1).

%% If the node is already stopping, terminate/2 flushes.
-spec after_hooks(Status :: integer()) -> ok.
after_hooks(_Status) ->
    epmesh_restarter:call(?MODULE, flush, ok).

handle_call(flush, _From, Carriers) ->
    {reply, flush_all(Carriers), Carriers};
handle_call(_, _From, Carriers) ->
    {reply, {error, badarg}, Carriers}.

handle_cast({watch, Carrier}, Carriers) ->
    {noreply, Carriers#{erlang:monitor(process, Carrier) => Carrier}}.

handle_info({'DOWN', Monitor, process, _, _}, Carriers) ->
    {noreply, maps:remove(Monitor, Carriers)};
handle_info({hook, Polls}, Carriers) ->
    hook(Polls - 1),
    {noreply, Carriers};
handle_info(_, Carriers) ->
    {noreply, Carriers}.

terminate(_Reason, Carriers) ->
    flush_all(Carriers).

flush_all(Carriers) ->
    Flushes = [spawn_monitor(fun() -> flush(Carrier) end) || Carrier <- maps:values(Carriers)],
    lists:foreach(fun({_Pid, Monitor}) -> epmesh_resolver:await(Monitor) end, Flushes).

flush(Carrier) ->
    case epmesh_carrier:progress(Carrier) of
        ended -> ended;
        First -> flush(Carrier, epmesh_flush_wait:new(First, now_ms(), fun awaits_restart/2))
    end.

flush(_Carrier, delivered) ->
    delivered;
flush(Carrier, give_up) ->
    epmesh_carrier:abandon(Carrier);
flush(Carrier, {Actions, Before}) ->
    lists:foreach(fun start_action/1, Actions),
    Wait =
        receive
            {answer, Answer} -> epmesh_flush_wait:answered(Answer, now_ms(), Before)
        after ms(flush_poll) -> Before
        end,
    case epmesh_carrier:progress(Carrier) of
        ended -> ended;
        Next -> flush(Carrier, epmesh_flush_wait:step(Next, now_ms(), Wait))
    end.

start_action(Action) ->
    Flush = self(),
    spawn(fun() ->
        _ = [Flush ! {answer, shutting_down} || is_host_shutting_down()],
        Flush ! {answer, run(Action)}
    end).

run({ask_other_end, Ends, Key}) ->
    epmesh_redial:ask_other_end(Ends, Key);
run({check_peer, Ends}) ->
    case epmesh_liveness:is_peer_reachable(Ends) of
        true -> reachable;
        false -> failed
    end.

%% A peer that has left the mesh rarely comes back. But with leave-on-stop, each restart leaves it.
awaits_restart(Peer, WaitedMs) ->
    not is_host_shutting_down() andalso
        (WaitedMs < ms(flush_left) orelse
            not (epmesh_shared_state:stop_reason() =:= left orelse has_left(Peer))).

%% Whether the other node's peer has left the mesh.
has_left(Peer) when is_binary(Peer) ->
    case epmesh_directory:peer(Peer) of
        {ok, #{state := State}} -> State =:= left;
        error -> false
    end;
has_left(_Unknown) ->
    false.

%% During a shutdown of the host, the relay will not come back. systemd and sysvinit create
%% /run/nologin when a shutdown begins. A container cannot see that file, and relies on its peer.
is_host_shutting_down() ->
    case epmesh_situation:fact(shares_loopback) of
        false -> epmesh_shared_state:stop_reason() =:= shutdown;
        true -> element(1, file:read_file_info("/run/nologin", [raw])) =:= ok
    end.
