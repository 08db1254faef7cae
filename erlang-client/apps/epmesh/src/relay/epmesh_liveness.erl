%% Checks whether the remote nodes of interrupted streams (resumable connections) are still alive,
%% by asking the mesh. While a relay is down, nothing else tells a stream that its remote node has
%% stopped. epmesh_redial_schedule uses the results to decide which streams give up.
-module(epmesh_liveness).

-export([locate/1, run/1, results/1, is_peer_reachable/1]).

-export_type([ends/0, request/0, results/0]).

-import(epmesh_times, [ms/1]).

-type ends() :: #{
    role := caller | target,
    own := binary(),
    other := binary(),
    %% The remote node's creation. Only the accepting end (role `target`) knows it.
    creation => non_neg_integer(),
    %% The id of the peer with which the remote node was last registered.
    peer => binary()
}.

%% What to check. `nodes`: the streams whose remote nodes are looked up. `rules`: the streams to
%% check for a rule that resets them, in this order, stopping at the first that is not reset.
-type request() :: #{nodes := [ends()], rules := [{Id :: term(), ends()}]}.

%% The results: how long a stream may wait, each node's status, and the streams that a rule resets.
%% - missing: the node's peer is up, and does not list the node.
%% - reserved: as missing, but the peer has no evidence that the node has stopped.
%% - creation: exactly one node has the name, with this creation.
-type results() :: #{
    timeout := non_neg_integer() | infinity,
    nodes := #{binary() => missing | reserved | {creation, non_neg_integer()} | unknown},
    reset := [Id :: term()]
}.

%% Records the peer with which the remote node is registered. Call this while the stream is healthy.
-spec locate(ends()) -> ends().
locate(#{other := Other} = Ends) ->
    case epmesh_names:info(Other) of
        #{source := live, peer := Peer, creation := Creation} when is_binary(Peer) ->
            case maps:get(creation, Ends, Creation) of
                Creation -> Ends#{peer => Peer};
                _ -> maps:remove(peer, Ends)
            end;
        _ ->
            Ends
    end.

%% Runs the checks. They block, so this runs in its own process, whose exit reason is the result.
-spec run(request()) -> no_return().
run(#{nodes := Nodes, rules := Rules}) ->
    Reset = [Id || {Id, _} <- lists:takewhile(fun({_, Ends}) -> is_reset(Ends) end, Rules)],
    exit({results, #{timeout => timeout_ms(), nodes => check_nodes(Nodes), reset => Reset}}).

%% Extracts the results from the exit reason of run/1. There are none if distribution stopped during
%% the call to net_kernel.
-spec results(ExitReason :: term()) -> results().
results({results, Results}) -> Results;
results(_Interrupted) -> #{timeout => infinity, nodes => #{}, reset => []}.

%% Whether the remote node's peer answers the local one now. The state of a peer would show a cut
%% only after several seconds. But before a peer lists names, it polls the others for up to a
%% second, and it reports those that have not answered.
-spec is_peer_reachable(ends()) -> boolean().
is_peer_reachable(#{other := Other} = Ends) ->
    case epmesh_exchange:ask_with_lag({names, Other}, fun(_) -> ok end, ms(request)) of
        {ok, _Names, #{unreached := []}} -> true;
        {ok, _Names, #{unreached := Hosts}} -> is_elsewhere(Ends, Hosts);
        {error, _} -> false
    end.

is_elsewhere(#{peer := Peer}, Unreached) ->
    case epmesh_directory:peer(Peer) of
        {ok, #{state := up, hosts := Hosts}} -> Hosts -- Unreached =:= Hosts;
        _ -> false
    end;
is_elsewhere(_PeerIsUnknown, _Unreached) ->
    false.

%% How long a stream may wait: 1.5 times net_ticktime, so distribution normally closes it first.
%% This timeout ends a stream whose buffers are too full to read that close, or that cannot deliver
%% the close to the remote node.
timeout_ms() ->
    case net_kernel:get_net_ticktime() of
        Seconds when is_integer(Seconds) -> 1500 * Seconds;
        {ongoing_change_to, _} -> infinity;
        ignored -> 0
    end.

is_reset(#{own := Own, other := Other}) ->
    case epmesh_streams_api:dial(Own, Other, ask, ms(ask)) of
        {Outcome, Socket, _} -> gen_tcp:close(Socket) =:= ok andalso Outcome =:= ended;
        {error, _} -> false
    end.

%% Asks the peer only about nodes that the cache cannot confirm. After a restart, a request for each
%% waiting stream would compete with the streams' attempts to resume.
check_nodes(Nodes) ->
    Confirmed = maps:from_list([
        {Node, Status}
     || #{other := Node} <- Nodes,
        epmesh_watch:is_current(Node),
        {creation, _} = Status <- [listed(epmesh_names:info(Node), unknown)]
    ]),
    Others = [Ends || #{other := Node} = Ends <- Nodes, not is_map_key(Node, Confirmed)],
    maps:merge(Confirmed, ask_peer(Others)).

ask_peer([]) ->
    #{};
ask_peer(Nodes) ->
    Up = peers_that_are_up(),
    Results = [
        {Node, node_status(Node, lists:member(Peer, Up))} || #{other := Node, peer := Peer} <- Nodes
    ],
    maps:from_list(Results).

%% Until the local peer has joined the mesh, it remembers the other peers from before its restart
%% but does not know their nodes. So remote peers count only after it has joined.
peers_that_are_up() ->
    case epmesh_session:request(peers, ms(ask)) of
        {ok, Peers} ->
            HasJoined = epmesh_session:has_joined(),
            [Id || #{id := Id, state := up, self := IsOwn} <- Peers, IsOwn orelse HasJoined];
        {error, _} ->
            []
    end.

%% Asks the peer, because the local cache may keep a name for a while after the peer has dropped it.
%% The lookup is repeated after the reservation is read, because a paused node may have registered
%% again in between.
node_status(Node, _IsItsPeerUp = true) ->
    case look_up(Node, missing) of
        missing -> look_up(Node, reservation(Node));
        Status -> Status
    end;
node_status(Node, false) ->
    listed(epmesh_names:info(Node), unknown).

look_up(Node, IfUnlisted) ->
    case epmesh_session:request({lookup, Node}, ms(ask)) of
        {ok, {_, _, Record}} -> listed(epmesh_entry_codec:node_info(Record), IfUnlisted);
        {ok, undefined} -> IfUnlisted;
        {error, _} -> unknown
    end.

reservation(Node) ->
    case epmesh_session:request({reservation, Node}, ms(ask)) of
        {ok, {reserved, true}} -> reserved;
        {ok, {reserved, false}} -> missing;
        {error, _} -> unknown
    end.

listed(#{source := static}, IfUnlisted) ->
    IfUnlisted;
listed(#{source := live, conflicting := false, creation := Its}, _) when is_integer(Its) ->
    {creation, Its};
listed(_Entry, _IfUnlisted) ->
    unknown.
