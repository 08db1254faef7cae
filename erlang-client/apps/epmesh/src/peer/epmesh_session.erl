%% The session with the peer (the epmesh daemon). This state machine maintains one connection, the
%% link. epmesh_peer_choice says which peer it dials, and epmesh_requests what it sends.
%%
%%     down --> connecting --> greeting --> up
%%
%% A failure leads back to `connecting` while the attempt has other peers to try, and otherwise to
%% `down`. The cached names stay in all states. Code in net_kernel never calls this server.
-module(epmesh_session).

-behaviour(gen_statem).

-export([start_link/0, request/2, request_async/2, announce/0, retry/0, reconnect/0, info/0]).
-export([subscribe/1, follow/1, unsubscribe/1, has_cached/1, has_joined/0, check_soon/0]).
-export([is_responsive/0, follow_choice/0, move_to/1]).
-export([callback_mode/0, init/1, handle_event/4, terminate/3]).

-export_type([link/0, failure/0]).

-import(epmesh_times, [ms/1]).

%% Erlang's C epmd logs every attempt to open a session. So while it holds the peer's port, the port
%% is only probed with lookups of this node's name. After this many probes that do not find the
%% name, a session is tried anyway. So if a peer replaces the epmd before any probe has found the
%% name, and the node registers only once, the client takes up to five minutes to notice.
-define(MAX_EPMD_PROBES, 30).

-type link() :: up | connecting | {down, Reason :: term()}.

%% Why a request got no answer, or the peer's error.
-type failure() ::
    no_peer
    | plain_epmd
    | timeout
    | closed
    | busy
    | {bad_peer, string()}
    | {Code :: atom() | integer(), Text :: binary()}.

%% Each state but `connecting` has a timeout: for the next attempt, the welcome or the next ping.
-type state() ::
    {down, Reason :: term()}
    | {connecting, Connector :: reference()}
    | {greeting | up, gen_tcp:socket()}.

-record(data, {
    choice = epmesh_peer_choice:none() :: epmesh_peer_choice:choice(),
    requests :: epmesh_requests:requests(),
    welcome = #{} :: map(),
    %% Why the link was last down; undefined once it is up.
    outage :: term(),
    %% When the state timeout ends, in monotonic milliseconds.
    deadline :: integer() | undefined,
    retry_ms = ms(first_retry) :: pos_integer(),
    %% The bytes of an incomplete frame, and whether any have arrived since the last ping.
    received = <<>> :: binary(),
    heard = false :: boolean(),
    %% The socket of an attempt that got no welcome in time. It stays open until the next attempt,
    %% because data or a close on it shows that the peer has stopped hanging.
    unanswered :: gen_tcp:socket() | undefined,
    %% The socket of the last session whose peer hung; see close_or_leave_open/3.
    left_open :: gen_tcp:socket() | undefined,
    %% Whether the peer has confirmed this node's registration in this session.
    is_registered = false :: boolean(),
    %% The monitor of the running epmesh_epmd_query probe, and the number of probes since the last
    %% attempt to open a session.
    probe :: reference() | undefined,
    probes = 0 :: non_neg_integer()
}).

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_statem:start_link({local, ?MODULE}, ?MODULE, [], []).

%% Asks the peer. A failure is always an error term. If the client is not started, opens a session
%% for this request, since tools look up names before they are nodes.
-spec request(epmesh_codec:request(), pos_integer()) -> {ok, term()} | {error, failure()}.
request(Request, Timeout) ->
    case whereis(epmesh_sup) of
        undefined -> epmesh_exchange:ask(Request, Timeout);
        _ -> call({request, Request, Timeout})
    end.

%% Like request/2, but returns at once. The caller gets a message {Tag, {ok, _} | {error, _}}.
-spec request_async(epmesh_codec:request(), pos_integer()) -> Tag :: reference().
request_async(Request, Timeout) ->
    Tag = make_ref(),
    gen_statem:cast(?MODULE, {request, {self(), Tag}, Request, Timeout}),
    Tag.

%% Tells epmesh_registration the state of the link, now and at each change.
-spec announce() -> ok.
announce() ->
    gen_statem:cast(?MODULE, announce).

%% Tries to connect at once.
-spec retry() -> ok.
retry() ->
    gen_statem:cast(?MODULE, retry).

%% Shortens the ping and retry timers. Called while a node-to-node connection waits for the peer, so
%% that the session quickly notices that the peer is gone or back.
-spec check_soon() -> ok.
check_soon() ->
    gen_statem:cast(?MODULE, check_soon).

%% Closes the session and opens a new one. Pending requests fail, and the node registers again.
-spec reconnect() -> ok.
reconnect() ->
    gen_statem:cast(?MODULE, reconnect).

%% Leaves the session's peer if epmesh_peer_choice now prefers another.
-spec follow_choice() -> ok.
follow_choice() ->
    _ = call(follow_choice),
    ok.

%% Moves the session to another listed peer. Later requests and connections go to that peer.
-spec move_to(epmesh_connector:peer()) -> ok.
move_to(Peer) ->
    _ = call({move_to, Peer}),
    ok.

-spec info() -> map().
info() ->
    case call(info) of
        {error, no_peer} -> #{link => {down, not_started}, names => 0};
        Info -> Info
    end.

%% Whether the peer answers and has joined the mesh.
-spec has_joined() -> boolean().
has_joined() ->
    case request(readiness, ms(ask)) of
        {ok, {joined, Joined}} -> Joined;
        {error, _} -> false
    end.

%% Whether a lookup at the peer can be expected to succeed or fail at once.
-spec is_responsive() -> boolean().
is_responsive() ->
    Outage = epmesh_shared_state:outage(),
    Outage =:= undefined orelse is_cheap_to_retry(Outage).

%% Sends the caller an event for each later change of a matching name. Returns when the cache has
%% those names, or the link is down.
-spec subscribe(epmesh_pattern:patterns()) -> {ok, reference()} | {error, no_peer}.
subscribe(Patterns) ->
    call({subscribe, Patterns}).

%% Like subscribe/1, but returns at once. The caller then also gets the names that fill the cache.
-spec follow(epmesh_pattern:patterns()) -> {ok, reference()} | {error, no_peer}.
follow(Patterns) ->
    call({follow, Patterns}).

%% Whether the cache should answer a listing of these names. While the peer is down, the names of a
%% small mesh are better than none, even if some are missing.
-spec has_cached(epmesh_pattern:patterns()) -> boolean().
has_cached(Patterns) ->
    call({has_cached, Patterns}) =:= true.

-spec unsubscribe(reference()) -> ok.
unsubscribe(Ref) ->
    _ = call({unsubscribe, Ref}),
    ok.

%% No timeout: the server has a timer for each call that waits.
call(Call) ->
    epmesh_restarter:call(?MODULE, Call, {error, no_peer}).

-spec callback_mode() -> handle_event_function.
callback_mode() ->
    handle_event_function.

-spec init([]) -> gen_statem:init_result(state()).
init([]) ->
    ok = epmesh_connector:check_setting(),
    ok = epmesh_subscribers:monitor_all(),
    Data = #data{requests = epmesh_requests:new()},
    {ok, {down, starting}, Data, {next_event, internal, start}}.

%% gen_statem does not give terminate/3 the stack of a crash, which epmesh_restarter logs.
-spec handle_event(gen_statem:event_type(), term(), state(), #data{}) ->
    gen_statem:event_handler_result(state()).
handle_event(Type, Event, State, Data) ->
    try
        handle(Type, Event, State, Data)
    catch
        error:Reason:Stack -> exit({Reason, Stack})
    end.

-spec terminate(term(), state(), #data{}) -> true.
terminate(Reason, _State, _Data) ->
    epmesh_restarter:exit_quietly(Reason).

%% The events that mean the same in every state.

handle({call, From}, {request, Request, Timeout}, State, Data) ->
    ask(From, Request, Timeout, State, Data);
handle(cast, {request, From, Request, Timeout}, State, Data) ->
    ask(From, Request, Timeout, State, Data);
handle({call, From}, follow_choice, State, Data) ->
    follow_choice(From, State, Data);
handle({call, From}, {move_to, Peer}, State, Data) ->
    ok = epmesh_peer_choice:move_to(Peer),
    follow_choice(From, State, Data);
handle({call, From}, {subscribe, Patterns}, State, Data) ->
    send(epmesh_requests:subscribe(From, Patterns, Data#data.requests), State, Data);
handle({call, {Pid, _} = From}, {follow, Patterns}, State, Data) ->
    ok = gen_statem:reply(From, {ok, epmesh_subscribers:add(Pid, Patterns)}),
    handle(internal, subscribers_changed, State, Data);
handle({call, From}, {unsubscribe, Ref}, State, Data) ->
    ok = gen_statem:reply(From, epmesh_subscribers:remove(Ref)),
    handle(internal, subscribers_changed, State, Data);
handle(internal, subscribers_changed, State, Data) ->
    send(epmesh_requests:update(Data#data.requests), State, Data);
handle({call, From}, {has_cached, Patterns}, {Link, _}, Data) ->
    Watches = epmesh_requests:watches(Data#data.requests),
    IsBest = Link =:= down andalso epmesh_watch:kind(Watches) =:= none,
    Has = epmesh_watch:is_complete(Patterns, Watches) orelse IsBest andalso epmesh_names:size() > 0,
    {keep_state_and_data, {reply, From, Has}};
handle({call, From}, info, State, #data{welcome = Welcome} = Data) ->
    Info = (maps:remove(large_mesh, Welcome))#{
        link => link_of(State),
        outage => Data#data.outage,
        names => epmesh_names:size(),
        watch => epmesh_watch:kind(epmesh_requests:watches(Data#data.requests))
    },
    {keep_state_and_data, {reply, From, Info}};
handle(cast, announce, State, Data) ->
    ok = announce(State, Data),
    keep_state_and_data;
handle(info, {timeout, Timer, Event}, State, Data) ->
    send(epmesh_requests:timeout(Timer, Event, Data#data.requests), State, Data);
handle(Type, Event, {down, _} = State, Data) ->
    down(Type, Event, State, Data);
handle(Type, Event, {connecting, _} = State, Data) ->
    connecting(Type, Event, State, Data);
handle(Type, Event, {greeting, _} = State, Data) ->
    greeting(Type, Event, State, Data);
handle(Type, Event, {up, _} = State, Data) ->
    up(Type, Event, State, Data).

%% The states.

%% A listed peer of this host has priority, so names are resolved before any peer is dialled.
down(internal, start, _State, Data) ->
    case epmesh_connector:unresolved() of
        [] ->
            connect(Data);
        Peers ->
            Resolve = fun() -> exit({own, epmesh_own_peer:running_on_this_host(Peers)}) end,
            {_Pid, Monitor} = spawn_monitor(Resolve),
            ok = announce({connecting, Monitor}, Data),
            {next_state, {connecting, Monitor}, Data}
    end;
down(state_timeout, connect, _State, Data) ->
    connect(Data);
down(cast, retry, _State, Data) ->
    connect(Data#data{retry_ms = ms(first_retry)});
down(cast, check_soon, State, Data) ->
    wait_at_most(ms(urgent_retry), connect, State, Data);
down(info, {tcp, Socket, _LateWelcome}, _State, #data{unanswered = Socket} = Data) ->
    connect(Data#data{outage = closed});
down(info, {tcp_closed, Socket}, _State, #data{unanswered = Socket} = Data) ->
    connect(Data#data{outage = closed});
down(state_timeout, probe_epmd, _State, Data) ->
    {_Pid, Monitor} = epmesh_epmd_query:start(epmesh_self:name()),
    {keep_state, Data#data{probe = Monitor}};
down(info, {'DOWN', Monitor, process, _, Result}, State, #data{probe = Monitor} = Data) ->
    probed(Result, State, Data#data{probe = undefined});
down(Type, Event, _State, _Data) ->
    other(Type, Event).

connecting(info, {'DOWN', Monitor, process, _, Result}, {_, Monitor} = State, Data) ->
    case Result of
        {own, Peers} ->
            ok = epmesh_peer_choice:use_own(Peers),
            connect(Data);
        {connected, Socket} -> greet(Socket, Data);
        {unreachable, Reason} -> fail({unreachable, Reason}, State, Data);
        Crash -> fail({unreachable, Crash}, State, Data)
    end;
connecting(Type, Event, _State, _Data) ->
    other(Type, Event).

greeting(internal, {message, {welcome, Welcome}}, {_, Socket}, Data) ->
    welcome(Welcome, Socket, Data);
greeting(internal, {message, Other}, State, Data) ->
    fail({malformed, {expected, welcome, Other}}, State, Data);
greeting(state_timeout, no_welcome, {_, Socket} = State, Data) ->
    fail(hangs, State, Data#data{unanswered = Socket});
greeting(info, {tcp_closed, Socket}, {_, Socket} = State, #data{received = <<>>} = Data) ->
    fail(cause_of_silent_close(Data), State, Data);
greeting(Type, Event, State, Data) ->
    socket_event(Type, Event, State, Data).

up(internal, {message, Message}, State, #data{welcome = #{peer := Peer}} = Before) ->
    Data = note_registration(Message, Before),
    send(epmesh_requests:received(Message, Peer, Data#data.requests), State, Data);
up(state_timeout, ping, State, #data{heard = false} = Data) ->
    fail(hangs, State, Data);
up(state_timeout, ping, State, Data) ->
    ping(State, Data);
up(cast, check_soon, State, #data{heard = true} = Data) ->
    wait_at_most(ms(urgent_retry), ping, State, Data);
up(cast, check_soon, State, Data) ->
    wait_at_most(ms(urgent_ping), ping, State, Data);
up(cast, reconnect, State, Data) ->
    fail(closed, State, Data);
up(Type, Event, State, Data) ->
    socket_event(Type, Event, State, Data).

%% The socket is in active mode, so reads never block. Each frame becomes an event of its own,
%% because it may change the state.
socket_event(info, {tcp, Socket, Bytes}, {_, Socket}, #data{received = Before} = Data) ->
    Received = Data#data{received = <<Before/binary, Bytes/binary>>, heard = true},
    {keep_state, Received, {next_event, internal, {read, Socket}}};
socket_event(internal, {read, Socket}, {_, Socket} = State, Data) ->
    case epmesh_codec:split(Data#data.received) of
        {ok, Frame, Rest} ->
            decoded(epmesh_codec:decode(Frame), State, Data#data{received = Rest});
        more ->
            _ = inet:setopts(Socket, [{active, once}]),
            keep_state_and_data;
        {malformed, _} = Cause ->
            fail(Cause, State, Data)
    end;
socket_event(info, {tcp_closed, Socket}, {_, Socket} = State, Data) ->
    fail(closed, State, Data);
socket_event(info, {tcp_error, Socket, Reason}, {_, Socket} = State, Data) ->
    fail(Reason, State, Data);
socket_event(Type, Event, _State, _Data) ->
    other(Type, Event).

decoded({malformed, _} = Cause, State, Data) ->
    fail(Cause, State, Data);
decoded({error, 0, Code, Text}, State, Data) ->
    fail({Code, Text}, State, Data);
decoded(Message, {_, Socket}, Data) ->
    Events = [{next_event, internal, {message, Message}}, {next_event, internal, {read, Socket}}],
    {keep_state, Data, Events}.

other(info, {'DOWN', _, process, _, {connected, Abandoned}}) when is_port(Abandoned) ->
    ok = gen_tcp:close(Abandoned),
    keep_state_and_data;
other(info, {'DOWN', _, process, Pid, _}) ->
    ok = epmesh_subscribers:remove_process(Pid),
    {keep_state_and_data, {next_event, internal, subscribers_changed}};
%% The event belongs to an earlier socket, or asks for something that this state does not need.
other(_Type, _Event) ->
    keep_state_and_data.

%% The transitions.

connect(#data{unanswered = undefined} = Data) ->
    Attempt = Data#data{choice = epmesh_peer_choice:first(), probe = undefined, probes = 0},
    {next_state, State, _} = Dialling = dial(Attempt),
    ok = announce(State, Data),
    Dialling;
connect(#data{unanswered = Socket} = Data) ->
    ok = gen_tcp:close(Socket),
    connect(Data#data{unanswered = undefined}).

dial(#data{choice = Choice} = Data) ->
    {_Pid, Monitor} = epmesh_connector:start(inet, epmesh_peer_choice:peer(Choice)),
    {next_state, {connecting, Monitor}, Data#data{received = <<>>}}.

greet(Socket, Data) ->
    _ = inet:setopts(Socket, [{active, once}]),
    Hello = epmesh_codec:hello(epmesh_self:name(), epmesh_connector:dialled(Socket)),
    case gen_tcp:send(Socket, Hello) of
        ok -> wait(ms(welcome), no_welcome, {greeting, Socket}, Data);
        {error, Reason} -> fail(Reason, {greeting, Socket}, Data)
    end.

welcome(Welcome, Socket, Data) ->
    Features = maps:with([peer, ask_for_routes, through_peer], Welcome),
    ok = epmesh_shared_state:set_peer(Features#{
        session => make_ref(),
        address => address(inet:peername(Socket)),
        own_address => address(inet:sockname(Socket)),
        has_other_peers => epmesh_peer_choice:has_others()
    }),
    {Opening, Opened} = epmesh_requests:opened(map_get(large_mesh, Welcome), Data#data.requests),
    %% This precedes the registration, so that the peer never lists a drained node without its mark.
    Drained = [{cluster, <<>>, drained} || epmesh_drained:is_drained()],
    {First, Requests} = epmesh_requests:tell(Drained, Opened),
    Up = Data#data{
        requests = Requests, welcome = Welcome, outage = undefined, retry_ms = ms(first_retry)
    },
    case gen_tcp:send(Socket, First ++ Opening) of
        ok ->
            ok = announce({up, Socket}, Up),
            ping({up, Socket}, Up);
        {error, Reason} ->
            fail(Reason, {up, Socket}, Up)
    end.

address({ok, {Address, _Port}}) -> Address;
address({error, _Closed}) -> undefined.

ping(State, Data) ->
    case send(epmesh_requests:tell([ping], Data#data.requests), State, Data) of
        {keep_state, Sent} -> wait(ms(ping), ping, State, Sent#data{heard = false});
        Failed -> Failed
    end.

%% If the link was up, requests fail with `closed`, because the peer may have executed them.
fail(Cause, {up, Socket}, Before) ->
    Data = close_or_leave_open(Cause, Socket, Before),
    ok = epmesh_peer_choice:lost(Cause),
    go_down({lost, Cause}, closed, Data);
fail(Cause, State, #data{unanswered = Unanswered} = Data) ->
    case epmesh_peer_choice:next(Cause, Data#data.choice) of
        {ok, Choice} ->
            ok = close(State),
            dial(Data#data{choice = Choice, unanswered = undefined});
        none when Unanswered =/= undefined ->
            go_down(Cause, failure(Cause), Data);
        none ->
            ok = close(State),
            go_down(Cause, failure(Cause), Data)
    end.

go_down(Reason, Failure, #data{retry_ms = Ms} = Data) ->
    Requests = epmesh_requests:closed(Failure, Data#data.requests),
    Down = Data#data{outage = Reason, requests = Requests, received = <<>>, welcome = #{}},
    State = {down, Reason},
    ok = announce(State, Down),
    case Reason of
        plain_epmd ->
            Forgetting = Down#data{requests = epmesh_requests:forget_later(Requests)},
            wait(ms(plain_retry), probe_epmd, State, Forgetting);
        _ ->
            wait(retry_in(Ms), connect, State, Down#data{retry_ms = min(2 * Ms, ms(last_retry))})
    end.

%% When a frozen peer continues, it takes a closed session for the end of the node. So the session
%% stays open until the next one has taken the registration over. With other peers to move to, it
%% would keep the node registered twice.
close_or_leave_open(Cause, Socket, #data{is_registered = IsRegistered} = Data) ->
    case Cause =:= hangs andalso IsRegistered andalso not epmesh_peer_choice:has_others() of
        true ->
            _ = inet:setopts(Socket, [{active, true}]),
            (close_left_open(Data))#data{left_open = Socket, is_registered = false};
        false ->
            ok = gen_tcp:close(Socket),
            Data#data{is_registered = false}
    end.

%% If the name is taken, the session that was left open may hold it with a secret that never
%% arrived here.
note_registration({answer, _, {registered, _, _}}, Data) ->
    (close_left_open(Data))#data{is_registered = true};
note_registration({error, _, taken, _}, Data) ->
    close_left_open(Data);
note_registration(_Message, Data) ->
    Data.

close_left_open(#data{left_open = Socket} = Data) ->
    _ = [gen_tcp:close(Socket) || Socket =/= undefined],
    Data#data{left_open = undefined}.

close({connecting, _Connector}) -> ok;
close({_, Socket}) -> gen_tcp:close(Socket).

%% A close before the welcome normally means a C epmd, which is retried only slowly. But there are
%% four exceptions, which keep the fast retries: a hanging peer may have been killed; a forwarded
%% port closes like this while the peer behind it restarts; so may a stopping peer, which open
%% streams (resumable connections) need back quickly; and another peer may return.
cause_of_silent_close(#data{outage = Outage}) ->
    HasHung = lists:member(Outage, [hangs, {lost, hangs}]),
    IsAwaited = not epmesh_situation:fact(dials_directly) orelse epmesh_observer:has_connections(),
    case HasHung orelse IsAwaited orelse epmesh_peer_choice:has_others() of
        true -> closed;
        false -> plain_epmd
    end.

%% Once a probe has found this node's name, the first one that misses it tries a session. A miss
%% then means a new server, with which OTP before 23.3 does not register again.
probed(epmd, State, Data) ->
    wait(ms(plain_retry), probe_epmd, State, Data#data{probes = ?MAX_EPMD_PROBES});
probed(unknown, State, #data{probes = Probes} = Data) when Probes < ?MAX_EPMD_PROBES ->
    wait(ms(plain_retry), probe_epmd, State, Data#data{probes = Probes + 1});
probed(_Result, _State, Data) ->
    connect(Data).

%% Leaves the dialled peer if another one is now the first choice. The caller gets its answer
%% afterwards, so that it finds the link's new state.
follow_choice(From, State, Data) ->
    Next =
        case epmesh_peer_choice:is_outdated(Data#data.choice) of
            true -> leave(State, Data);
            false -> keep_state_and_data
        end,
    ok = gen_statem:reply(From, ok),
    Next.

leave({down, _}, _Data) ->
    keep_state_and_data;
leave({up, _} = State, Data) ->
    {next_state, {down, _}, Down, _Timeout} = fail(closed, State, Data),
    connect(Down);
leave(State, Data) ->
    ok = close(State),
    connect(Data).

%% Requests.

ask(From, Request, Timeout, State, Data) ->
    Add = fun() -> epmesh_requests:add(From, Request, Timeout, Data#data.requests) end,
    case State of
        {up, _} ->
            send(Add(), State, Data);
        {down, Reason} ->
            case connects_at_once(Request, Reason) of
                true -> connect(hold(Add(), Data));
                false -> {keep_state_and_data, {reply, From, {error, failure(Reason)}}}
            end;
        _ ->
            {keep_state, hold(Add(), Data)}
    end.

%% The request is sent after the welcome.
hold({_Frames, Requests}, Data) ->
    Data#data{requests = Requests}.

send({[], Requests}, _State, Data) ->
    {keep_state, Data#data{requests = Requests}};
send({Frames, Requests}, {up, Socket} = State, Data) ->
    case gen_tcp:send(Socket, Frames) of
        ok -> {keep_state, Data#data{requests = Requests}};
        {error, Reason} -> fail(Reason, State, Data#data{requests = Requests})
    end.

%% A lookup triggers a reconnect at once, because the peer may have returned since the last attempt.
connects_at_once({lookup, _}, Reason) -> is_cheap_to_retry(Reason);
connects_at_once(_Request, _Reason) -> false.

%% Whether another attempt to connect would be fast and harmless. After a timeout it would probably
%% block again, and a peer or epmd that has refused the session would log another refusal. A host
%% without IPv6 reports a closed port with errors other than econnrefused.
is_cheap_to_retry({unreachable, Error}) ->
    lists:member(Error, [econnrefused, eaddrnotavail, eafnosupport, enetunreach]);
is_cheap_to_retry(Reason) ->
    Reason =:= closed orelse Reason =:= {lost, closed}.

failure(plain_epmd) -> plain_epmd;
failure({unreachable, {bad_peer, _} = Bad}) -> Bad;
failure({not_allowed, _} = Refusal) -> Refusal;
failure(_) -> no_peer.

%% Timeouts, and what other processes learn of the link.

wait(Ms, Event, State, Data) ->
    Deadline = erlang:monotonic_time(millisecond) + Ms,
    {next_state, State, Data#data{deadline = Deadline}, {state_timeout, Ms, Event}}.

wait_at_most(Ms, Event, State, #data{deadline = Deadline} = Data) ->
    case is_integer(Deadline) andalso Deadline - erlang:monotonic_time(millisecond) > Ms of
        true -> wait(Ms, Event, State, Data);
        false -> keep_state_and_data
    end.

retry_in(RetryMs) ->
    case epmesh_observer:is_waiting() of
        true -> min(RetryMs, ms(urgent_retry));
        false -> RetryMs
    end.

announce(State, #data{outage = Outage}) ->
    ok = epmesh_shared_state:set_outage(Outage),
    gen_server:cast(epmesh_registration, {link, link_of(State)}),
    epmesh_observer:linked(link_of(State) =:= up).

link_of({up, _}) -> up;
link_of({down, Reason}) -> {down, Reason};
link_of(_) -> connecting.
