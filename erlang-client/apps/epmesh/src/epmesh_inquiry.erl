%% Finds out what the mesh knows about the other ends of a node's streams. No relay sees the end of
%% a node during an outage, so this is how they learn of it. epmesh_ways draws the conclusions.
-module(epmesh_inquiry).

-export([locate/1, run/1, facts/1]).

-export_type([ends/0, questions/0, facts/0]).

-import(epmesh_times, [ms/1]).

-type ends() :: #{
    role := caller | target,
    own := binary(),
    other := binary(),
    %% That of the other node. Only a target knows it.
    creation => non_neg_integer(),
    %% Where the other node was last registered.
    peer => binary()
}.

%% rules: asked in this order, up to the first pair that no rule resets.
-type questions() :: #{nodes := [ends()], rules := [{Id :: term(), ends()}]}.

%% missing: the node's peer runs, and does not list it. reserved: the same, but the peer has no
%% evidence that the node has ended. creation: that of the only holder of the node's name.
-type facts() :: #{
    patience := non_neg_integer() | infinity,
    nodes := #{binary() => missing | reserved | {creation, non_neg_integer()} | unknown},
    reset := [Id :: term()]
}.

%% Notes where the other node is registered. To be called while the stream flows.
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

%% It takes time, so it runs in a process whose exit reason is the result.
-spec run(questions()) -> no_return().
run(#{nodes := Nodes, rules := Rules}) ->
    Reset = [Id || {Id, _} <- lists:takewhile(fun({_, Ends}) -> is_reset(Ends) end, Rules)],
    exit({facts, #{patience => patience_ms(), nodes => look_for(Nodes), reset => Reset}}).

%% That process has no result if distribution stops while it is asked.
-spec facts(ExitReason :: term()) -> facts().
facts({facts, Facts}) -> Facts;
facts(_Interrupted) -> #{patience => infinity, nodes => #{}, reset => []}.

%% Distribution gives up first. This ends a stream that is too full to see that, or that cannot
%% deliver its end.
patience_ms() ->
    case net_kernel:get_net_ticktime() of
        Seconds when is_integer(Seconds) -> 1500 * Seconds;
        {ongoing_change_to, _} -> infinity;
        ignored -> 0
    end.

is_reset(#{own := Own, other := Other}) ->
    case epmesh_exchange:stream(Own, Other, ask, ms(ask)) of
        {Outcome, Socket, _} -> gen_tcp:close(Socket) =:= ok andalso Outcome =:= ended;
        {error, {unknown_type, _}} -> true;
        {error, _} -> false
    end.

look_for([]) ->
    #{};
look_for(Nodes) ->
    Up = peers_that_are_up(),
    Facts = [{Node, fact(Node, lists:member(Peer, Up))} || #{other := Node, peer := Peer} <- Nodes],
    maps:from_list(Facts).

%% A peer that has not joined knows the other peers from its last run, but not their nodes.
peers_that_are_up() ->
    case epmesh_session:request(peers, ms(ask)) of
        {ok, Peers} ->
            HasJoined = epmesh_session:has_joined(),
            [Id || #{id := Id, state := up, self := IsOwn} <- Peers, IsOwn orelse HasJoined];
        {error, _} ->
            []
    end.

%% The table may keep a name for a while after the peer has dropped it, so the peer is asked. The
%% lookup is repeated after the reservation is read, because the node may have woken up in between.
fact(Node, _IsItsPeerUp = true) ->
    case look_up(Node, missing) of
        missing -> look_up(Node, reservation(Node));
        Fact -> Fact
    end;
fact(Node, false) ->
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
        {error, {unknown_type, _PeerIsOlder}} -> missing;
        {error, _} -> unknown
    end.

listed(#{source := static}, IfUnlisted) ->
    IfUnlisted;
listed(#{source := live, conflicting := false, creation := Its}, _) when is_integer(Its) ->
    {creation, Its};
listed(_Entry, _IfUnlisted) ->
    unknown.
