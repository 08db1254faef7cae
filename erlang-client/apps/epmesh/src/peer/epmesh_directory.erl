%% The entries of the mesh: from this node's table if that has the answer, otherwise from the peer.
-module(epmesh_directory).

-export([names/1, names_at_once/1, names_of_host/2, names_at_peer/1]).
-export([lookup/1, lookup_at_peer/1, confirmed/1, ask/2, peer/1, peers/1]).

-import(epmesh_times, [ms/1]).

-type listing() :: [epmesh_codec:node_info()] | {error, epmesh_session:failure()}.

-spec names(epmesh_pattern:patterns()) -> listing().
names(Patterns) ->
    case epmesh_session:has_cached(Patterns) of
        true -> epmesh_names:entries(Patterns);
        false -> names_at_peer(Patterns)
    end.

%% Like names/1, for a connection that is being set up. If the peer is late, the cache answers.
-spec names_at_once(epmesh_pattern:patterns()) -> [epmesh_codec:node_info()].
names_at_once(Patterns) ->
    Ask = fun() -> epmesh_session:request({names, Patterns, undefined}, ms(current_port)) end,
    case epmesh_session:has_cached(Patterns) orelse epmesh_answer:entries(Patterns, Ask()) of
        Entries when is_list(Entries) -> Entries;
        _CachedOrLate -> epmesh_names:entries(Patterns)
    end.

%% Like names/1, but always asks the peer.
-spec names_at_peer(epmesh_pattern:patterns()) -> listing().
names_at_peer(Patterns) ->
    Answer = epmesh_session:request({names, Patterns, undefined}, ms(request)),
    epmesh_answer:entries(Patterns, Answer).

%% At least the entries that have one of these host parts, or are registered at that peer.
-spec names_of_host(Hosts :: [binary()], Peer :: binary() | undefined) -> listing().
names_of_host(Hosts, Peer) ->
    case epmesh_session:has_cached([<<"*">>]) of
        true ->
            epmesh_names:entries([<<"*">>]);
        false ->
            Patterns = [<<"*@", Host/binary>> || Host <- Hosts],
            Answer = epmesh_session:request({names, Patterns, Peer}, ms(request)),
            epmesh_answer:entries([<<"*">>], Answer)
    end.

-spec lookup(Node :: binary()) ->
    {ok, epmesh_codec:node_info()} | {error, not_found | epmesh_session:failure()}.
lookup(Node) ->
    case confirmed(Node) of
        undefined -> found(ask(Node, ms(request)));
        Cached -> found({ok, Cached})
    end.

%% Like lookup/1, but does not ask the other listed peers for a name that the peer lacks.
-spec lookup_at_peer(Node :: binary()) ->
    {ok, epmesh_codec:node_info()} | {error, not_found | epmesh_session:failure()}.
lookup_at_peer(Node) ->
    case confirmed(Node) of
        undefined -> found(epmesh_session:request({lookup, Node}, ms(request)));
        Cached -> found({ok, Cached})
    end.

found({ok, undefined}) -> {error, not_found};
found({ok, {_, _, Record}}) -> {ok, epmesh_entry_codec:node_info(Record)};
found({error, _} = Error) -> Error.

%% The cached entry for a node. If the cache has missed updates, a mapping may have been replaced or
%% removed while its old target still answers. So such a mapping is first confirmed with the peer.
%% That is skipped if the peer hangs, and in net_kernel, which does not connect and must not block.
-spec confirmed(Node :: binary()) -> epmesh_codec:node_record() | undefined.
confirmed(Node) ->
    IsTrusted =
        epmesh_watch:is_current(Node) orelse self() =:= whereis(net_kernel) orelse
            not epmesh_session:is_responsive(),
    case not IsTrusted andalso is_mapping(epmesh_names:info(Node)) of
        true -> confirm_mapping(Node);
        false -> confirm_orphan(epmesh_names:find(Node))
    end.

is_mapping(#{source := mapping}) -> true;
is_mapping(_Entry) -> false.

%% A peer that is cut off from the mesh keeps the other hosts' entries, and misses their restarts.
confirm_orphan(undefined) ->
    undefined;
confirm_orphan({Node, _, _} = Cached) ->
    case epmesh_shared_state:has_other_peers() andalso self() =/= whereis(net_kernel) of
        true -> element(2, epmesh_other_peers:lookup(Node, {ok, Cached}));
        false -> Cached
    end.

%% A peer that has not joined the mesh may have lost its data, so its "not found" proves nothing.
confirm_mapping(Node) ->
    case epmesh_session:request({lookup, Node}, ms(current_port)) of
        {ok, {_, _, _} = Current} ->
            Current;
        {ok, undefined} ->
            case epmesh_session:has_joined() of
                true -> undefined;
                false -> epmesh_names:find(Node)
            end;
        {error, _} ->
            epmesh_names:find(Node)
    end.

%% Asks for a node that is not cached. If the peer is late or does not know the node, the other
%% peers in EPMESH_PEER are asked.
-spec ask(Node :: binary(), Timeout :: pos_integer()) ->
    {ok, epmesh_codec:node_record() | undefined} | {error, epmesh_session:failure()}.
ask(Node, Timeout) ->
    epmesh_other_peers:lookup(Node, epmesh_session:request({lookup, Node}, Timeout)).

%% Asks for a peer of the mesh by its id.
-spec peer(Id :: binary()) -> {ok, epmesh_codec:peer()} | error.
peer(Id) ->
    case [Peer || #{id := Its} = Peer <- peers(ms(request)), Its =:= Id] of
        [Peer | _] -> {ok, Peer};
        [] -> error
    end.

%% Asks for the peers of the mesh. Returns [] if the request fails.
-spec peers(Timeout :: pos_integer()) -> [epmesh_codec:peer()].
peers(Timeout) ->
    case epmesh_session:request(peers, Timeout) of
        {ok, Peers} -> Peers;
        {error, _} -> []
    end.
