%% The session with the peer (the epmesh daemon). This server maintains one connection (the link),
%% sends requests, and passes name updates to epmesh_watch. While the peer restarts, hangs or is
%% down, the server keeps reconnecting, and the cached names stay. If EPMESH_PEER lists several
%% peers, each attempt tries them in turn, and fails only if none of them welcomes the node.
%%
%% The socket is in active mode, so reads never block. Code that runs in net_kernel never calls this
%% server.
-module(epmesh_session).

-behaviour(gen_server).

-export([start_link/0, request/2, request_async/2, announce/0, retry/0, reconnect/0, info/0]).
-export([subscribe/1, unsubscribe/1, has_joined/0, check_soon/0, is_responsive/0]).
-export([use_own/1, move_to/1]).
-export([init/1, handle_continue/2, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-export_type([link/0, failure/0]).

-import(epmesh_times, [ms/1]).

%% Erlang's C epmd logs every attempt to open a session. So while it holds the peer's port, the port
%% is only probed with lookups of this node's name. After this many probes that do not find the
%% name, a session is tried anyway. So if a peer replaces the epmd before any probe has found the
%% name, and the node registers only once, the client takes up to five minutes to notice.
-define(MAX_EPMD_PROBES, 30).
%% The maximum number of requests that may wait for answers.
-define(MAX_REQUESTS, 1000).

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

-record(state, {
    link = {down, starting} ::
        {down, term()}
        | {connecting, reference()}
        | {greeting, gen_tcp:socket()}
        | {up, gen_tcp:socket()},
    %% The item of EPMESH_PEER that was dialled last; `any` before that, or if it is malformed.
    peer = any :: epmesh_connector:peer() | any,
    %% How many more peers the current attempt may try.
    untried = 0 :: non_neg_integer(),
    welcome = #{} :: map(),
    %% Why the link was last down; undefined once it is up.
    outage :: term(),
    %% The socket of an attempt that got no welcome in time. It stays open until the next attempt,
    %% because data or a close on it shows that the peer has stopped hanging.
    unanswered :: gen_tcp:socket() | undefined,
    received = <<>> :: binary(),
    %% Depending on the link's state, the timer for the next attempt, the welcome or the next ping.
    timer :: reference() | undefined,
    heard = false :: boolean(),
    retry_ms = ms(first_retry) :: pos_integer(),
    next = 1 :: pos_integer(),
    %% The pending requests. Each has a timer that sends {timeout, _, {request, Number}}. While the
    %% link is not up, none of them has been sent.
    requests = #{} :: #{pos_integer() => request()},
    watch :: epmesh_watch:watch(),
    forget :: reference() | undefined,
    %% The monitor of the running epmesh_epmd_query probe, and the number of probes since the last
    %% attempt to open a session.
    probe :: reference() | undefined,
    probes = 0 :: non_neg_integer()
}).

-type request() :: #{
    %% none: nobody waits for the answer.
    from := gen_server:from() | none,
    request := epmesh_codec:request(),
    timer := reference(),
    parts := [term()]
}.

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

%% Asks the peer. A failure is always an error term. If the client is not started, opens a session
%% for this request, since tools look up names before they are nodes.
-spec request(epmesh_codec:request(), pos_integer()) -> {ok, term()} | {error, failure()}.
request(Request, Timeout) ->
    case whereis(epmesh_sup) of
        undefined -> epmesh_exchange:ask(<<>>, Request, Timeout);
        _ -> call({request, Request, Timeout})
    end.

%% Like request/2, but returns at once. The caller gets a message {Tag, {ok, _} | {error, _}}.
-spec request_async(epmesh_codec:request(), pos_integer()) -> Tag :: reference().
request_async(Request, Timeout) ->
    Tag = make_ref(),
    gen_server:cast(?MODULE, {request, {self(), Tag}, Request, Timeout}),
    Tag.

%% Tells epmesh_registration the state of the link, now and at each change.
-spec announce() -> ok.
announce() ->
    gen_server:cast(?MODULE, announce).

%% Tries to connect at once.
-spec retry() -> ok.
retry() ->
    gen_server:cast(?MODULE, retry).

%% Shortens the ping and retry timers. Called while a node-to-node connection waits for the peer, so
%% that the session quickly notices that the peer is gone or back.
-spec check_soon() -> ok.
check_soon() ->
    gen_server:cast(?MODULE, check_soon).

%% Closes the session and opens a new one. Pending requests fail, and the node registers again.
-spec reconnect() -> ok.
reconnect() ->
    gen_server:cast(?MODULE, reconnect).

%% Restricts the session to these listed peers, which are on this host. Does nothing for [].
-spec use_own([epmesh_connector:peer()]) -> ok.
use_own(Peers) ->
    _ = call({use_own, Peers}),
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

-spec subscribe(pid()) -> {ok, reference()} | {error, no_peer}.
subscribe(Pid) ->
    call({subscribe, Pid}).

-spec unsubscribe(reference()) -> ok.
unsubscribe(Ref) ->
    _ = call({unsubscribe, Ref}),
    ok.

%% No timeout: the server has a timer for each call that waits.
call(Call) ->
    epmesh_restarter:call(?MODULE, Call, {error, no_peer}).

init([]) ->
    ok = epmesh_connector:check_setting(),
    {ok, #state{watch = epmesh_watch:new()}, {continue, connect}}.

%% A listed peer of this host has priority, so names are resolved before any peer is dialled.
handle_continue(connect, State) ->
    case epmesh_connector:unresolved() of
        [] ->
            {noreply, connect(State)};
        Peers ->
            Resolve = fun() -> exit({own, epmesh_exchange:running_on_this_host(Peers)}) end,
            {_Pid, Mon} = spawn_monitor(Resolve),
            {noreply, announce(State#state{link = {connecting, Mon}})}
    end.

handle_call({request, Request, Timeout}, From, State) ->
    {noreply, ask(From, Request, Timeout, State)};
handle_call({use_own, Peers}, _From, State) ->
    ok = remember_own(Peers),
    {reply, ok, follow_list(State)};
handle_call({move_to, Peer}, _From, State) ->
    {ok, Peers} = epmesh_connector:peers(),
    Before = lists:takewhile(fun(Listed) -> Listed =/= Peer end, Peers),
    lists:foreach(fun(_) -> ok = epmesh_shared_state:skip_peer() end, Before),
    {reply, ok, follow_list(State)};
handle_call({subscribe, Pid}, _From, State) ->
    {reply, {ok, epmesh_watch:subscribe(Pid)}, State};
handle_call({unsubscribe, Ref}, _From, State) ->
    {reply, epmesh_watch:unsubscribe(Ref), State};
handle_call(info, _From, #state{welcome = Welcome, watch = Watch} = State) ->
    Info = #{
        link => link_of(State),
        outage => State#state.outage,
        names => epmesh_names:size(),
        watch => epmesh_watch:kind(Watch)
    },
    {reply, maps:merge(Welcome, Info), State}.

handle_cast({request, From, Request, Timeout}, State) ->
    {noreply, ask(From, Request, Timeout, State)};
handle_cast(announce, State) ->
    {noreply, announce(State)};
handle_cast(retry, #state{link = {down, _}} = State) ->
    {noreply, connect(State#state{retry_ms = ms(first_retry)})};
handle_cast(check_soon, #state{link = {down, _}} = State) ->
    {noreply, shorten_timer(ms(urgent_retry), connect, State)};
handle_cast(check_soon, #state{link = {up, _}, heard = true} = State) ->
    {noreply, shorten_timer(ms(urgent_retry), ping, State)};
handle_cast(check_soon, #state{link = {up, _}} = State) ->
    {noreply, shorten_timer(ms(urgent_ping), ping, State)};
handle_cast(reconnect, #state{link = {up, _}} = State) ->
    {noreply, fail(closed, State)};
handle_cast(Cast, State) when Cast =:= retry; Cast =:= check_soon; Cast =:= reconnect ->
    {noreply, State}.

handle_info({tcp, Socket, Data}, #state{link = {_, Socket}, received = Before} = State) ->
    {noreply, frames(State#state{received = <<Before/binary, Data/binary>>, heard = true})};
handle_info({tcp_closed, Socket}, #state{link = {greeting, Socket}, received = <<>>} = State) ->
    %% A close before the welcome normally means a C epmd, which is retried only slowly. But there
    %% are four exceptions, which keep the fast retries: a hanging peer may have been killed; a
    %% forwarded port closes like this while the peer behind it restarts; so may a stopping peer,
    %% which open streams (resumable connections) need back quickly; and another peer may return.
    HasHung = lists:member(State#state.outage, [hangs, {lost, hangs}]),
    IsAwaited = epmesh_situation:peer() =:= forwarded orelse epmesh_streams_api:exist(),
    case HasHung orelse IsAwaited orelse other_peers() > 0 of
        true -> {noreply, fail(closed, State)};
        false -> {noreply, fail(plain_epmd, State)}
    end;
handle_info({tcp_closed, Socket}, #state{link = {_, Socket}} = State) ->
    {noreply, fail(closed, State)};
handle_info({tcp, Socket, _LateWelcome}, #state{unanswered = Socket} = State) ->
    {noreply, connect(State#state{outage = closed})};
handle_info({tcp_closed, Socket}, #state{unanswered = Socket} = State) ->
    {noreply, connect(State#state{outage = closed})};
handle_info({tcp_error, Socket, Reason}, #state{link = {_, Socket}} = State) ->
    {noreply, fail(Reason, State)};
handle_info({'DOWN', Mon, process, _, Result}, #state{link = {connecting, Mon}} = State) ->
    case Result of
        {own, Peers} ->
            ok = remember_own(Peers),
            {noreply, connect(State)};
        {connected, Socket} -> {noreply, greet(Socket, State)};
        {unreachable, Reason} -> {noreply, fail({unreachable, Reason}, State)};
        Crash -> {noreply, fail({unreachable, Crash}, State)}
    end;
handle_info({'DOWN', Mon, process, _, Result}, #state{probe = Mon} = State) ->
    {noreply, plain(Result, State#state{probe = undefined})};
handle_info({'DOWN', _, process, _, {connected, Abandoned}}, State) when is_port(Abandoned) ->
    ok = gen_tcp:close(Abandoned),
    {noreply, State};
handle_info({timeout, Timer, Event}, #state{timer = Timer} = State) ->
    {noreply, timer(Event, State#state{timer = undefined})};
handle_info({timeout, Timer, forget}, #state{forget = Timer, watch = Watch} = State) ->
    {noreply, State#state{forget = undefined, watch = epmesh_watch:forget(Watch)}};
handle_info({timeout, _, {request, Number}}, #state{requests = Requests} = State) ->
    case maps:take(Number, Requests) of
        {Request, Others} ->
            reply(Request, {error, timeout}),
            {noreply, State#state{requests = Others}};
        error ->
            {noreply, State}
    end;
handle_info({timeout, _, {sweep, _} = Sweep}, #state{watch = Watch} = State) ->
    {noreply, State#state{watch = epmesh_watch:sweep(Sweep, Watch)}};
handle_info({'DOWN', _, process, _, _} = Down, State) ->
    epmesh_watch:subscriber_down(Down),
    {noreply, State};
handle_info(_, State) ->
    %% Ignore stale messages from an earlier socket or timer.
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Connecting and disconnecting.

connect(#state{unanswered = Socket} = State) when Socket =/= undefined ->
    ok = gen_tcp:close(Socket),
    connect(State#state{unanswered = undefined});
connect(State) ->
    announce(dial(State#state{untried = other_peers(), probe = undefined, probes = 0})).

dial(State) ->
    Peer = first_peer(),
    {_Pid, Mon} = epmesh_connector:start(inet, Peer),
    stop_timer(State#state{link = {connecting, Mon}, peer = Peer, received = <<>>}).

first_peer() ->
    case epmesh_connector:peers() of
        {ok, [First | _]} -> First;
        {error, _} -> any
    end.

remember_own([]) -> ok;
remember_own(Peers) -> epmesh_shared_state:set_peers_on_host(Peers).

%% Leaves the dialled peer if the list now begins with another, whatever the state of the link.
follow_list(#state{peer = Dialled, link = Link} = State) ->
    case Dialled =:= any orelse Dialled =:= first_peer() orelse Link of
        true ->
            State;
        {up, _} ->
            connect(fail(closed, State));
        {greeting, Socket} ->
            ok = gen_tcp:close(Socket),
            connect(State);
        {connecting, _} ->
            connect(State);
        {down, _} ->
            State
    end.

other_peers() ->
    case epmesh_connector:peers() of
        {ok, [_ | Others]} -> length(Others);
        {error, _} -> 0
    end.

greet(Socket, State) ->
    _ = inet:setopts(Socket, [{active, once}]),
    Greeting = start_timer(ms(welcome), no_welcome, State#state{
        link = {greeting, Socket}, received = <<>>
    }),
    send(epmesh_codec:hello(epmesh_self:name(), <<>>, epmesh_connector:dialled(Socket)), Greeting).

timer(connect, State) ->
    connect(State);
timer(probe_epmd, State) ->
    {_Pid, Mon} = epmesh_epmd_query:start(epmesh_self:name()),
    State#state{probe = Mon};
timer(no_welcome, #state{link = {greeting, Socket}} = State) ->
    fail(hangs, State#state{unanswered = Socket});
timer(ping, #state{heard = false} = State) ->
    fail(hangs, State);
timer(ping, State) ->
    ping(State).

ping(#state{link = {up, _}} = State) ->
    tell(ping, start_timer(ms(ping), ping, State#state{heard = false}));
ping(State) ->
    %% An earlier send has already taken the link down.
    State.

%% Handles the result of probing the port at which a C epmd was found.
plain(epmd, State) ->
    %% Set the counter to its limit, so that the first probe that misses the name tries a session. A
    %% miss then means a new server, with which OTP before 23.3 does not register again.
    start_timer(ms(plain_retry), probe_epmd, State#state{probes = ?MAX_EPMD_PROBES});
plain(unknown, #state{probes = Asked} = State) when Asked < ?MAX_EPMD_PROBES ->
    start_timer(ms(plain_retry), probe_epmd, State#state{probes = Asked + 1});
plain(_, State) ->
    connect(State).

welcome(Welcome, #state{link = {greeting, Socket}, forget = Forget} = State) ->
    _ = is_reference(Forget) andalso erlang:cancel_timer(Forget),
    Features = maps:with([peer, ask_for_routes, through_peer], Welcome),
    StreamAddress = epmesh_streams_api:address(Welcome, Socket),
    ok = epmesh_shared_state:set_peer(Features#{
        address => remote_address(inet:peername(Socket)),
        stream_address => StreamAddress,
        has_other_peers => other_peers() > 0
    }),
    Up = State#state{
        link = {up, Socket},
        welcome = Welcome,
        outage = undefined,
        retry_ms = ms(first_retry),
        forget = undefined
    },
    Watching = begin_watch(epmesh_watch:begin_all(Up#state.watch), Up),
    Sent = maps:fold(
        fun(Number, #{request := Request}, S) ->
            send(epmesh_codec:request(Number, Request), S)
        end,
        Watching,
        Up#state.requests
    ),
    ping(announce(Sent)).

%% Tries the next peer, or takes the link down until the next attempt.
fail(_Reason, #state{link = {down, _}} = State) ->
    State;
fail(Cause, #state{link = {Was, Socket}, untried = Untried} = State) when Was =/= up, Untried > 0 ->
    _ = is_reference(Socket) orelse gen_tcp:close(Socket),
    ok = report_skipped(Cause),
    ok = epmesh_shared_state:skip_peer(),
    dial(State#state{untried = Untried - 1, unanswered = undefined});
fail(Cause, #state{link = {Was, Socket}, requests = Requests, retry_ms = Ms} = State) ->
    %% A peer that has closed the link is tried first again, because it still knows this node.
    _ = (Was =/= up orelse Cause =:= hangs) andalso epmesh_shared_state:skip_peer(),
    %% If the link was up, requests fail with `closed`, because the peer may have executed them.
    {Reason, Failure} =
        case Was of
            up -> {{lost, Cause}, closed};
            _ -> {Cause, failure(Cause)}
        end,
    _ = is_reference(Socket) orelse Socket =:= State#state.unanswered orelse gen_tcp:close(Socket),
    ok = epmesh_watch:interrupted(),
    lists:foreach(
        fun(#{timer := Timer} = Request) ->
            _ = erlang:cancel_timer(Timer),
            reply(Request, {error, Failure})
        end,
        maps:values(Requests)
    ),
    Down = State#state{
        link = {down, Reason}, outage = Reason, requests = #{}, received = <<>>, welcome = #{}
    },
    announce(case Reason of
        plain_epmd -> start_timer(ms(plain_retry), probe_epmd, forget_later(Down));
        _ -> start_timer(retry_in(Ms), connect, Down#state{retry_ms = min(2 * Ms, ms(last_retry))})
    end).

%% A refusal is a missing permission, which would otherwise show only when the other peers fail.
report_skipped({not_allowed, Text}) ->
    Peer = first_peer(),
    case not epmesh_situation:is_tool() andalso epmesh_shared_state:is_first_warning(Peer) of
        true ->
            Format = "epmesh: the peer at ~ts refuses this node, which asks the next one: ~ts",
            Log = fun() -> logger:warning(Format, [epmesh_connector:describe(Peer), Text]) end,
            epmesh_self:after_kernel_start(Log);
        false ->
            ok
    end;
report_skipped(_Outage) ->
    ok.

retry_in(RetryMs) ->
    case epmesh_streams_api:are_waiting() of
        true -> min(RetryMs, ms(urgent_retry));
        false -> RetryMs
    end.

failure(plain_epmd) -> plain_epmd;
failure({unreachable, {bad_peer, _} = Bad}) -> Bad;
failure({not_allowed, _} = Refusal) -> Refusal;
failure(_) -> no_peer.

forget_later(#state{forget = undefined} = State) ->
    State#state{forget = erlang:start_timer(ms(plain_keep), self(), forget)};
forget_later(State) ->
    State.

remote_address({ok, {Address, _Port}}) -> Address;
remote_address({error, _Closed}) -> undefined.

link_of(#state{link = {up, _}}) -> up;
link_of(#state{link = {down, Reason}}) -> {down, Reason};
link_of(_) -> connecting.

announce(State) ->
    ok = epmesh_shared_state:set_outage(State#state.outage),
    gen_server:cast(epmesh_registration, {link, link_of(State)}),
    ok = epmesh_streams_api:linked(link_of(State) =:= up),
    State.

start_timer(Ms, Event, State) ->
    (stop_timer(State))#state{timer = erlang:start_timer(Ms, self(), Event)}.

shorten_timer(Ms, Event, #state{timer = Timer} = State) ->
    case is_reference(Timer) andalso erlang:read_timer(Timer) of
        Left when is_integer(Left), Left > Ms -> start_timer(Ms, Event, State);
        _ -> State
    end.

stop_timer(#state{timer = undefined} = State) ->
    State;
stop_timer(#state{timer = Timer} = State) ->
    _ = erlang:cancel_timer(Timer),
    State#state{timer = undefined}.

send(_Bytes, #state{link = {down, _}} = State) ->
    State;
send(Bytes, #state{link = {_, Socket}} = State) ->
    case gen_tcp:send(Socket, Bytes) of
        ok -> State;
        {error, Reason} -> fail(Reason, State)
    end.

%% Requests.

ask(From, _Request, _Timeout, #state{requests = Requests} = State) when
    map_size(Requests) >= ?MAX_REQUESTS
->
    reply(#{from => From}, {error, busy}),
    State;
ask(From, Request, Timeout, #state{link = {down, Reason}} = State) ->
    case connects_at_once(Request, Reason) of
        true ->
            ask(From, Request, Timeout, connect(State));
        false ->
            reply(#{from => From}, {error, failure(Reason)}),
            State
    end;
ask(From, Request, Timeout, #state{next = Number, requests = Requests} = State) ->
    Waiting = #{
        from => From,
        request => Request,
        timer => erlang:start_timer(Timeout, self(), {request, Number}),
        parts => []
    },
    More = State#state{next = next(Number), requests = Requests#{Number => Waiting}},
    case State#state.link of
        {up, _} -> send(epmesh_codec:request(Number, Request), More);
        _ -> More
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

next(16#ffffffff) -> 1;
next(Number) -> Number + 1.

reply(#{from := none}, _Reply) -> ok;
reply(#{from := From}, Reply) -> gen_server:reply(From, Reply).

tell(Request, State) ->
    ask(none, Request, ms(ping), State).

%% A watch has a request number, but is not in `requests`, because it gets many answers.
begin_watch({Request, Watch}, #state{next = Number} = State) ->
    Begun = epmesh_watch:begun(Number, Watch),
    send(epmesh_codec:request(Number, Request), State#state{next = next(Number), watch = Begun}).

%% Incoming frames.

frames(#state{received = Received, link = {_, Socket}} = State) ->
    case epmesh_codec:split(Received) of
        {ok, Frame, Rest} ->
            case message(epmesh_codec:decode(Frame), State#state{received = Rest}) of
                #state{link = {_, Socket}} = Next -> frames(Next);
                Closed -> Closed
            end;
        more ->
            _ = inet:setopts(Socket, [{active, once}]),
            State;
        {malformed, Text} ->
            fail({malformed, Text}, State)
    end.

message({malformed, Text}, State) ->
    fail({malformed, Text}, State);
message({welcome, Welcome}, #state{link = {greeting, _}} = State) ->
    welcome(Welcome, State);
message({error, 0, Code, Text}, State) ->
    fail({Code, Text}, State);
message(Other, #state{link = {greeting, _}} = State) ->
    fail({malformed, {expected, welcome, Other}}, State);
message({answer, Number, {watched, Kind, More, Version, Nodes, Gone}}, State) ->
    Watched = {watched, Kind, More, Version, from_here(Nodes, State), Gone},
    {Requests, Next} = epmesh_watch:watched(Number, Watched, State#state.watch),
    ok = epmesh_streams_api:listed([Node || {Node, _, _} <- Nodes]),
    lists:foldl(fun tell/2, State#state{watch = Next}, Requests);
message({answer, Number, {found, {Node, _, _} = Found}}, State) ->
    answer(Number, {found, hd(from_here([Found], State))}, found(Node, State));
message({answer, Number, Answer}, State) ->
    answer(Number, Answer, State);
message({error, Number, Code, Text}, #state{watch = Watch} = State) ->
    Failed = State#state{watch = epmesh_watch:failed(Number, Code, Watch)},
    answer(Number, {error, {Code, Text}}, Failed);
message({warning, Text, _Lag}, State) ->
    ok = epmesh_answer:warn(Text),
    State;
message(stop_query, State) ->
    tell({stopping, epmesh_self:is_stopping() orelse epmesh_signal:is_told_to_stop()}, State);
message(Reason, State) when Reason =:= left; Reason =:= shutdown ->
    ok = epmesh_shared_state:set_stop_reason(Reason),
    State;
message(_Unknown, State) ->
    %% A message from a newer peer. The protocol allows clients to ignore unknown types.
    State.

%% Uses host-local addresses for the nodes of the peer's own host, which may listen only there.
%% Other hosts and containers cannot reach those addresses.
from_here(Nodes, #state{welcome = #{peer := Peer}}) ->
    case epmesh_situation:peer() of
        remote -> Nodes;
        _ -> [epmesh_entry_codec:local_endpoint(Node, Peer) || Node <- Nodes]
    end.

%% Unless all names are watched, watches each name that was looked up.
found(Node, #state{watch = Watch} = State) ->
    {Requests, Begin} = epmesh_watch:found(Node, Watch),
    Told = lists:foldl(fun tell/2, State, Requests),
    case Begin of
        none -> Told;
        _ -> begin_watch(Begin, Told)
    end.

answer(Number, Answer, #state{requests = Requests} = State) ->
    case maps:take(Number, Requests) of
        {#{parts := Parts} = Request, Others} ->
            case Answer of
                {part, true, Part} ->
                    More = Request#{parts := [Part | Parts]},
                    State#state{requests = Requests#{Number := More}};
                _ ->
                    #{timer := Timer} = Request,
                    _ = erlang:cancel_timer(Timer),
                    reply(Request, epmesh_answer:result(Answer, Parts)),
                    State#state{requests = Others}
            end;
        error ->
            %% Nobody waits for this answer, for example because the request has timed out.
            State
    end.
