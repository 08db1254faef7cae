%% Keeps a node in a container, or on a host without a peer, registered with the epmd on its
%% loopback, so that local tools find it. If there is no epmd, this node serves as one
%% (epmesh_local_epmd). If a peer (the epmesh daemon) takes that port, the host has its own peer
%% after all, and the session moves there.
-module(epmesh_local_registration).

-behaviour(gen_server).

-export([start_link/0, register/1]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1, now_ms/0]).

-record(state, {
    socket :: gen_tcp:socket() | undefined,
    retry :: reference() | undefined,
    %% Whether the last registration was with Erlang's own epmd, and not with one inside a node.
    had_erlangs_epmd = false :: boolean(),
    %% When this node's epmd gave its port to a starting peer, or the host's peer left the mesh.
    released_at :: integer() | undefined,
    closed_at :: integer() | undefined
}).

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

%% Registers this node's name and port. With `wait`, returns only after the first attempt. If
%% the server crashes, its successor registers the node.
-spec register(wait | background) -> ok.
register(background) ->
    gen_server:cast(?MODULE, register);
register(wait) ->
    epmesh_restarter:call(?MODULE, register, ok).

init([]) ->
    ok = register(background),
    {ok, #state{}}.

handle_call(register, _From, State) ->
    {reply, ok, begin_registration(State)}.

handle_cast(register, State) ->
    {noreply, begin_registration(State)};
%% Erlang's epmd may be about to replace the peer.
handle_cast(own_peer_left, State) ->
    {noreply, retry_after(ms(local_again), State#state{released_at = now_ms()})}.

handle_info({tcp_closed, Socket}, #state{socket = Socket} = State) ->
    {noreply, retry_after(ms(local_again), State#state{closed_at = now_ms()})};
handle_info({epmesh_local_epmd, released}, State) ->
    {noreply, State#state{released_at = now_ms()}};
handle_info({timeout, Timer, retry}, #state{retry = Timer} = State) ->
    {noreply, attempt(epmesh_self:listener(), may_replace_epmd(State), State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

begin_registration(#state{socket = undefined, retry = undefined} = State) ->
    case epmesh_self:listener() of
        undefined ->
            State;
        Listener ->
            {ok, Peers} = epmesh_connector:peers(),
            %% If EPMESH_PEER names this host, the node must never bind the EPMD port, not even
            %% while the peer is down.
            case epmesh_connector:resolving_to_this_host(Peers) of
                [] -> attempt(Listener, true, State);
                Own -> use_own(Own)
            end
    end;
begin_registration(State) ->
    State.

%% Whether this node takes the port of an epmd that has ended. A host restarts its epmd, which then
%% needs the port, and which unlike this node answers other hosts. A host in the peer's
%% register-allow cannot be told from a container, where nothing restarts an epmd. So Erlang's epmd
%% is replaced only if it has stayed away.
may_replace_epmd(#state{had_erlangs_epmd = HadErlangs, closed_at = ClosedAt} = State) ->
    MayReturn = HadErlangs andalso is_recent(ClosedAt),
    IsContainer = epmesh_situation:fact(has_own_epmd) andalso epmesh_shared_state:may_register(),
    HasNoEpmd = lists:member({start_epmd, ["false"]}, init:get_arguments()),
    not is_recent(State#state.released_at) andalso
        ((IsContainer andalso not MayReturn) orelse HasNoEpmd).

is_recent(Time) -> is_integer(Time) andalso now_ms() - Time < ms(epmd_restart).

attempt(undefined, _MayServe, _State) ->
    #state{};
attempt(#{node := Node} = Listener, MayServe, State) ->
    case connect(Node, MayServe) of
        %% Registering with a peer would give this node a second entry in the mesh. The probe comes
        %% after the connection, so that a peer cannot take the port between the two.
        {ok, Socket} ->
            Holder = epmesh_own_peer:probe(epmesh_connector:epmd_port()),
            register_at(Holder, Socket, Listener, State);
        %% The next tool starts an epmd, and must find this node there.
        {error, econnrefused} when not MayServe ->
            retry_after(ms(poll), State);
        {error, _} ->
            retry_after(ms(register_again), State)
    end.

register_at(Holder, Socket, #{node := Node, port := Port} = Listener, State) when
    Holder =:= other; Holder =:= standalone
->
    Own = #{node => Node, port => Port, highest => 6, lowest => 5},
    _ = gen_tcp:send(Socket, epmesh_alive:request(Own, epmesh_container:extra(Node))),
    case is_granted(Socket, <<>>) andalso inet:setopts(Socket, [{active, true}]) =:= ok of
        true ->
            #state{socket = Socket, had_erlangs_epmd = epmesh_container:has_erlangs_epmd()};
        false ->
            register_at(unknown, Socket, Listener, State)
    end;
register_at(peer, Socket, _Listener, _State) ->
    ok = gen_tcp:close(Socket),
    use_own([epmesh_connector:default()]);
register_at(unknown, Socket, _Listener, State) ->
    ok = gen_tcp:close(Socket),
    retry_after(ms(register_again), State).

use_own(Peers) ->
    ok = epmesh_peer_choice:use_own(Peers),
    ok = epmesh_session:follow_choice(),
    #state{}.

connect(Node, MayServe) ->
    case epmesh_container:connect() of
        {error, econnrefused} when MayServe ->
            Host = lists:last(binary:split(Node, <<"@">>)),
            %% This fails if another node has just started an epmd, which this node then uses.
            _ = epmesh_local_epmd:start_link(Host, epmesh_connector:epmd_port()),
            epmesh_container:connect();
        Result ->
            Result
    end.

is_granted(Socket, Received) ->
    case epmesh_alive:reply(Received) of
        {ok, _Creation} ->
            true;
        more ->
            case gen_tcp:recv(Socket, 0, ms(local_answer)) of
                {ok, Data} -> is_granted(Socket, <<Received/binary, Data/binary>>);
                {error, _} -> false
            end;
        _ ->
            false
    end.

retry_after(Ms, State) ->
    State#state{socket = undefined, retry = erlang:start_timer(Ms, self(), retry)}.
