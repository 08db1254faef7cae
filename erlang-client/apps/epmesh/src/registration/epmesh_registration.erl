%% Registers this node's name with the peer (the epmesh daemon): in the mesh session if there is
%% one, otherwise over plain EPMD, and again after either connection breaks. A plain registration
%% has neither the full name nor a port for streams (resumable connections), so it moves into the
%% session as soon as there is one. The peer makes that move atomically.
%%
%% net_kernel calls register/4 while the node starts, and gets its answer within two seconds.
%% Without a peer the node starts with a random creation, and registers when a peer appears.
-module(epmesh_registration).

-behaviour(gen_server).

-export([start_link/0, register/4, forget/0, info/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1]).

-record(state, {
    own :: epmesh_codec:registration() | undefined,
    family = inet :: inet | inet6,
    phase = none :: phase(),
    link = connecting :: epmesh_session:link(),
    %% Monitor of the session's process, which cannot announce its own crash.
    session :: reference() | undefined,
    %% The caller that waits for the first result.
    from :: gen_server:from() | undefined,
    mode = fail :: mode(),
    refusal :: term(),
    %% Whether a peer has said that another node has the name.
    is_duplicate = false :: boolean(),
    retry :: reference() | undefined,
    %% The secret with which a session can take over the last plain EPMD registration.
    secret :: binary() | undefined
}).

%% How the registration affects the node's start. fail: a duplicate name fails the start. start: the
%% node starts anyway. background: the start does not wait for the answer at all.
-type mode() :: fail | start | background.

%% The progress of the registration. `session` and `epmd` are the two registered states.
-type phase() ::
    none
    | {asking, Tag :: reference()}
    | session
    | {connecting, Monitor :: reference()}
    | {sent, gen_tcp:socket(), Received :: binary(), Timer :: reference()}
    | {epmd, gen_tcp:socket()}
    | {replacing, Tag :: reference(), gen_tcp:socket()}.

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

%% Creation -1 means that the node is not registered yet, and must choose its own creation.
-spec register(binary(), inet:port_number(), inet | inet6, mode()) ->
    {ok, Creation :: integer()} | {error, already_registered | duplicate_name | no_peer}.
register(Node, Port, Family, Mode) ->
    Own = own(Node, Port),
    try
        gen_server:call(?MODULE, {register, Own, Family, Mode}, infinity)
    catch
        exit:_ -> register_later(whereis(epmesh_sup), Own, Family)
    end.

own(Node, Port) ->
    #{
        node => Node, port => Port, highest => 6, lowest => 5, creation => undefined,
        resume => undefined
    }.

%% The server has crashed. The node starts anyway, and the next server registers it.
register_later(undefined, _Own, _Family) ->
    {error, no_peer};
register_later(_Supervisor, Own, Family) ->
    ok = epmesh_shared_state:set_registration({Own, Family}),
    {ok, -1}.

%% Clears the saved registration, so that a restarted server does not register the node again.
-spec forget() -> ok.
forget() ->
    epmesh_shared_state:set_registration({undefined, inet}).

-spec info() -> map().
info() ->
    epmesh_restarter:call(?MODULE, info, #{registered => no}).

init([]) ->
    ok = epmesh_session:announce(),
    %% Restore the registration if this server has been restarted.
    {Own, Family} = epmesh_shared_state:registration(),
    {ok, monitor_session(#state{own = Own, family = Family})}.

monitor_session(#state{session = undefined} = State) ->
    State#state{session = erlang:monitor(process, epmesh_session)};
monitor_session(State) ->
    State.

handle_call({register, Own, Family, Mode}, From, #state{phase = none, from = undefined} = State) ->
    ok = epmesh_shared_state:set_registration({Own, Family}),
    _ = erlang:start_timer(boot_ms(Mode), self(), {boot, From}),
    Wanted = State#state{
        own = Own, family = Family, from = From, mode = Mode, is_duplicate = false
    },
    {noreply, try_now(Wanted)};
handle_call({register, _, _, _}, _From, State) ->
    {reply, {error, already_registered}, State};
handle_call(info, _From, #state{own = undefined} = State) ->
    {reply, #{registered => no}, State};
handle_call(info, _From, #state{own = #{node := Node, port := Port}} = State) ->
    Info = #{registered => registered(State), as => Node, listens => Port},
    {reply, Info, State}.

boot_ms(background) -> 0;
boot_ms(_) -> ms(boot).

registered(#state{phase = session}) -> mesh;
registered(#state{phase = {epmd, _}}) -> epmd;
registered(#state{phase = {replacing, _, _}}) -> epmd;
registered(#state{refusal = undefined}) -> no;
registered(#state{refusal = Refusal}) -> {no, Refusal}.

handle_cast({link, Link}, #state{phase = Phase} = State) ->
    Now = monitor_session(State#state{link = Link}),
    case Link of
        {down, _} when Phase =:= session -> {noreply, try_now(Now#state{phase = none})};
        up when Phase =:= none, Now#state.is_duplicate ->
            {noreply, retry_after(ms(holder), duplicate_name, Now)};
        _ when Phase =:= none -> {noreply, try_now(Now)};
        _ -> {noreply, replace(Now)}
    end.

handle_info({Tag, Answer}, #state{phase = {asking, Tag}} = State) ->
    {noreply, asked(Answer, State#state{phase = none})};
handle_info({Tag, {ok, _} = Answer}, #state{phase = {replacing, Tag, Socket}} = State) ->
    ok = gen_tcp:close(Socket),
    {noreply, asked(Answer, State)};
handle_info({Tag, {error, Reason}}, #state{phase = {replacing, Tag, Socket}} = State) ->
    {noreply, retry_later(Reason, State#state{phase = {epmd, Socket}})};
handle_info({tcp_closed, Socket}, #state{phase = {replacing, Tag, Socket}} = State) ->
    {noreply, State#state{phase = {asking, Tag}}};
handle_info({'DOWN', Mon, process, _, Result}, #state{phase = {connecting, Mon}} = State) ->
    {noreply, connected(Result, State#state{phase = none})};
handle_info({'DOWN', Mon, process, _, _}, #state{session = Mon, phase = Phase} = State) ->
    Now = State#state{session = undefined, link = {down, crashed}},
    case Phase of
        {replacing, _, Socket} -> {noreply, Now#state{phase = {epmd, Socket}}};
        {asking, _} -> {noreply, try_now(Now#state{phase = none})};
        _ when Phase =:= session; Phase =:= none -> {noreply, try_now(Now#state{phase = none})};
        _ -> {noreply, Now}
    end;
handle_info({tcp, Socket, Data}, #state{phase = {sent, Socket, Before, Timer}} = State) ->
    Received = <<Before/binary, Data/binary>>,
    {noreply, epmd_reply(epmesh_alive:reply(Received), Socket, Received, Timer, State)};
handle_info({tcp_closed, Socket}, #state{phase = {sent, Socket, _, _}} = State) ->
    {noreply, retry_later(epmd_close, State#state{phase = none})};
handle_info({tcp_closed, Socket}, #state{phase = {epmd, Socket}} = State) ->
    %% The epmd has stopped. A peer may be replacing it, so try to open a session now.
    ok = epmesh_session:retry(),
    {noreply, retry_later(epmd_close, State#state{phase = none})};
handle_info({tcp_error, Socket, Reason}, #state{phase = {sent, Socket, _, _}} = State) ->
    {noreply, retry_later(Reason, State#state{phase = none})};
handle_info({timeout, Timer, no_reply}, #state{phase = {sent, Socket, _, Timer}} = State) ->
    ok = gen_tcp:close(Socket),
    {noreply, retry_later(no_reg_reply_from_epmd, State#state{phase = none})};
handle_info({timeout, Timer, retry}, #state{retry = Timer, phase = none} = State) ->
    {noreply, try_now(State#state{retry = undefined})};
handle_info({timeout, Timer, retry}, #state{retry = Timer} = State) ->
    {noreply, replace(State#state{retry = undefined})};
handle_info({timeout, _, {boot, From}}, #state{from = From} = State) ->
    {noreply, answer({ok, -1}, State)};
handle_info(_, State) ->
    %% Ignore stale messages from an earlier socket, timer or request.
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Starts to register if the session's state allows it. No registration may be active or under way.
try_now(#state{own = undefined} = State) ->
    State;
try_now(#state{link = up, own = Own} = State) ->
    State#state{phase = {asking, ask(Own)}};
try_now(#state{link = connecting} = State) ->
    State;
try_now(#state{link = {down, starting}} = State) ->
    State;
try_now(#state{link = {down, {lost, _}}} = State) ->
    %% The session has just been lost. Wait for the result of the next attempt to reconnect.
    State;
try_now(#state{link = {down, hangs}, own = #{resume := Resume}} = State) when
    is_binary(Resume); State#state.is_duplicate
->
    %% The peer is slow to restart. Wait, since a plain EPMD request would be answered no sooner.
    State;
try_now(#state{link = {down, {unreachable, _} = Reason}} = State) ->
    %% Nothing listens, so let the node start. The next change of the session triggers a retry.
    answer({ok, -1}, State#state{refusal = Reason});
try_now(#state{link = {down, _}, family = Family} = State) ->
    %% A node with open streams waits for a session: a plain registration has no port for streams.
    case epmesh_observer:has_connections() of
        true ->
            State;
        false ->
            {_, Mon} = epmesh_connector:start(Family),
            State#state{phase = {connecting, Mon}}
    end.

replace(#state{phase = {epmd, Socket}, own = Own, secret = Secret} = State) ->
    case State#state.link =:= up andalso is_binary(Secret) of
        true -> State#state{phase = {replacing, ask(Own#{resume := Secret}), Socket}};
        false -> State
    end;
replace(State) ->
    State.

ask(Own) ->
    Streams = epmesh_observer:port(),
    Register = {register, Own#{creation := creation(Own), streams => Streams}},
    epmesh_session:request_async(Register, ms(register)).

creation(#{creation := Given}) ->
    case {is_alive(), epmesh_self:listener()} of
        {true, _} -> erlang:system_info(creation);
        {false, _} when is_integer(Given) -> Given;
        {false, #{creation := Chosen}} -> Chosen;
        {false, _} -> undefined
    end.

asked({ok, {registered, Creation, Resume}}, #state{own = Own} = State) ->
    ok = epmesh_shared_state:set_may_register(true),
    succeeded(Own#{resume := Resume}, session, Creation, State);
asked({error, {taken, _}}, State) ->
    ok = epmesh_shared_state:set_may_register(true),
    taken(State#state{is_duplicate = true});
asked({error, {not_allowed, _} = Reason}, State) ->
    ok = epmesh_shared_state:set_may_register(false),
    retry_later(Reason, answer({ok, -1}, State));
asked({error, Reason}, State) ->
    retry_later(Reason, State).

connected({connected, Socket}, #state{own = Own} = State) ->
    {Request, Secret} = epmesh_alive:replaceable(Own),
    case gen_tcp:send(Socket, Request) of
        ok ->
            _ = inet:setopts(Socket, [{active, true}]),
            Timer = erlang:start_timer(ms(register), self(), no_reply),
            State#state{phase = {sent, Socket, <<>>, Timer}, secret = Secret};
        {error, Reason} ->
            ok = gen_tcp:close(Socket),
            retry_later(Reason, State)
    end;
connected(UnreachableOrCrash, State) ->
    retry_later(UnreachableOrCrash, answer({ok, -1}, State)).

epmd_reply(more, Socket, Received, Timer, State) ->
    State#state{phase = {sent, Socket, Received, Timer}};
epmd_reply({ok, Creation}, Socket, _, Timer, State) ->
    _ = erlang:cancel_timer(Timer),
    case may_be_a_peer(State) of
        true -> epmesh_session:retry();
        false -> ok
    end,
    replace(succeeded(starting_with(Creation, State), {epmd, Socket}, Creation, State));
epmd_reply(Refusal, Socket, _, Timer, State) ->
    _ = erlang:cancel_timer(Timer),
    ok = gen_tcp:close(Socket),
    case {Refusal, State#state.link =:= up} of
        %% The conflict may be with another container's short name. A session uses full names, so
        %% try again there.
        {taken, true} -> try_now(State#state{phase = none});
        {taken, false} -> taken(State#state{phase = none});
        {{error, Reason}, _} -> retry_later(Reason, State#state{phase = none})
    end.

%% Whether the server that accepted the plain registration may be a peer, so that a session is worth
%% another try. Erlang's epmd closes each session attempt, and logs it. A port that is forwarded to
%% a starting peer closes the attempt too, but unlike epmd it also closed the previous registration.
may_be_a_peer(#state{link = {down, plain_epmd}, refusal = Before}) -> Before =:= epmd_close;
may_be_a_peer(_State) -> true.

%% If the starting node still waits for the answer, it takes the creation that epmd assigned.
starting_with(_Creation, #state{own = Own, from = undefined}) -> Own;
starting_with(Creation, #state{own = Own}) -> Own#{creation := Creation}.

succeeded(Own, Phase, Creation, #state{family = Family} = State) ->
    ok = epmesh_shared_state:set_registration({Own, Family}),
    Kept = State#state{own = Own, phase = Phase, refusal = undefined, is_duplicate = false},
    answer({ok, Creation}, Kept).

%% In the mode `fail`, a duplicate name fails the node's start, as with erl_epmd. In other modes, or
%% once the node runs, the registration is retried.
taken(#state{from = From, mode = fail} = State) when From =/= undefined ->
    ok = forget(),
    answer({error, duplicate_name}, State#state{own = undefined, refusal = duplicate_name});
taken(State) ->
    retry_later(duplicate_name, answer({ok, -1}, State)).

retry_later(Reason, State) ->
    retry_after(ms(register_again), Reason, State).

retry_after(Ms, Reason, State) ->
    Timer = erlang:start_timer(Ms, self(), retry),
    State#state{retry = Timer, refusal = Reason}.

answer(_Answer, #state{from = undefined} = State) ->
    State;
answer(Answer, #state{from = From} = State) ->
    gen_server:reply(From, Answer),
    State#state{from = undefined}.
