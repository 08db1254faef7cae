%% Asks the other peers in EPMESH_PEER for what the session's peer does not know. That peer may run
%% but be cut off from the mesh, and cannot tell: a peer that reaches nobody counts as joined too.
%% Runs in the caller's process.
-module(epmesh_other_peers).

-export([lookup/2, add_names/2, any_knows_mesh/0]).

-import(epmesh_times, [ms/1]).

-type answer() :: {ok, epmesh_codec:node_record() | undefined} | {error, epmesh_session:failure()}.

%% Takes the answer of the session's peer, and returns a better one if another peer has it.
-spec lookup(Node :: binary(), answer()) -> answer().
lookup(Node, {error, Late} = Answer) when Late =:= timeout; Late =:= closed ->
    %% The session needs seconds to notice that its peer hangs or is unplugged, and a failed
    %% connection can make `global` disconnect the node. So all peers are asked now.
    case epmesh_connector:peers() of
        {ok, [_, _ | _] = Peers} ->
            ok = epmesh_session:check_soon(),
            Ask = fun(Peer) ->
                epmesh_exchange:ask_at(Peer, {lookup, Node}, fun any_peer/1, ms(other_peers))
            end,
            element(2, await_best(start(Peers, Ask), {session, Answer}));
        _OneOrMalformed ->
            Answer
    end;
lookup(Node, {ok, _} = Answer) ->
    Peers = [Peer || rank(Answer) =/= up, Peer <- element(1, unreached())],
    Ask = fun(Peer) -> ask(Peer, {lookup, Node}) end,
    case await_best(start(Peers, Ask), {session, Answer}) of
        {session, _} -> Answer;
        {Peer, Better} -> follow(Peer, Node, Better)
    end;
lookup(_Node, Error) ->
    Error.

%% Whether another listed peer has met the rest of its mesh, or expects no others.
-spec any_knows_mesh() -> boolean().
any_knows_mesh() ->
    Others = [Peer || {ok, [_Sessions | Rest]} <- [epmesh_connector:peers()], Peer <- Rest],
    Queries = start(Others, fun(Peer) -> ask(Peer, knows_mesh) end),
    Answers = lists:map(fun epmesh_resolver:await/1, maps:keys(Queries)),
    lists:member({ok, {knows_mesh, true}}, Answers).

%% Adds the running nodes of those listed peers that the session's peer does not reach.
-spec add_names(epmesh_pattern:patterns(), [epmesh_codec:node_info()]) ->
    [epmesh_codec:node_info()].
add_names(Patterns, Entries) ->
    case unreached() of
        {[], _} ->
            Entries;
        {Others, Reached} ->
            Queries = start(Others, fun(Peer) -> names_if_apart(Peer, Patterns, Reached) end),
            Found = [Entry || Monitor <- maps:keys(Queries), Entry <- await_names(Monitor)],
            %% Of several entries for a node, the last one stays.
            Ordered = [It || #{state := orphaned} = It <- Entries] ++ running(Found ++ Entries),
            maps:values(maps:from_list([{Node, It} || #{node := Node} = It <- Ordered]))
    end.

names_if_apart(Peer, Patterns, Reached) ->
    case is_apart(ask(Peer, peers), Reached) of
        true -> epmesh_answer:entries(Patterns, ask(Peer, {names, Patterns, undefined}));
        false -> []
    end.

await_names(Monitor) ->
    case epmesh_resolver:await(Monitor) of
        {error, _Silent} -> [];
        Entries -> Entries
    end.

running(Entries) -> [Entry || #{state := up} = Entry <- Entries].

%% The other listed peers, except those that the session's peer evidently reaches, because they know
%% the same. Also returns the ids of all peers that it reaches.
unreached() ->
    case epmesh_connector:peers() of
        {ok, [_Sessions | [_ | _] = Others]} ->
            Answer = epmesh_session:request(peers, ms(ask)),
            Up = [It || {ok, All} <- [Answer], #{state := up, self := false} = It <- All],
            IsUp = fun({[Host | _], _Port}) -> lists:any(fun(It) -> is_at(Host, It) end, Up) end,
            {[Peer || Peer <- Others, not IsUp(Peer)], reached(Answer)};
        _OneOrMalformed ->
            {[], []}
    end.

is_at(Address, Peer) when is_tuple(Address) ->
    epmesh_entry_codec:has_address(Peer, Address);
is_at(Name, #{hosts := Hosts}) ->
    [Short | _] = string:split(Name, "."),
    [It || It <- [Name, Short], lists:member(unicode:characters_to_binary(It), Hosts)] =/= [].

%% Returns the best answer and its source, as soon as none can be better.
await_best(Queries, {_, Answer} = Best) ->
    case map_size(Queries) =:= 0 orelse rank(Answer) =:= up of
        true ->
            _ = [demonitor(Monitor, [flush]) || Monitor <- maps:keys(Queries)],
            Best;
        false ->
            receive
                {'DOWN', Monitor, process, _, Its} when is_map_key(Monitor, Queries) ->
                    {Peer, Pending} = maps:take(Monitor, Queries),
                    await_best(Pending, better({Peer, Its}, Best))
            end
    end.

better({_, Answer} = New, {_, Before} = Old) ->
    Order = #{failed => 0, unknown => 1, orphaned => 2, up => 3},
    case map_get(rank(Answer), Order) > map_get(rank(Before), Order) of
        true -> New;
        false -> Old
    end.

rank({ok, {_, _, Record}}) -> map_get(state, epmesh_entry_codec:node_info(Record));
rank({ok, undefined}) -> unknown;
rank(_Error) -> failed.

start(Peers, Ask) ->
    maps:from_list([
        {element(2, spawn_monitor(fun() -> exit(Ask(Peer)) end)), Peer} || Peer <- Peers
    ]).

ask(Peer, Request) ->
    ask(Peer, Request, fun any_peer/1).

%% A peer that hangs delays only the first request. The limit includes connecting to it.
ask(Peer, Request, Check) ->
    Limit = 2 * ms(other_peers),
    Ask = fun() -> epmesh_exchange:ask_at(Peer, Request, Check, 2 * Limit) end,
    epmesh_resolver:unless_slow(Peer, ms(silent_peer), fun() ->
        epmesh_resolver:within(Limit, Ask)
    end).

any_peer(_Welcome) -> ok.

%% Peer knows a node better than the session's peer does. The session moves there if it should,
%% because the node's registration, its subscriptions and its relayed connections depend on it.
follow(Peer, Node, Answer) ->
    case is_pid(whereis(epmesh_sup)) andalso should_move(Peer) of
        true ->
            ok = epmesh_session:move_to(Peer),
            %% Waits for the new session, which says whether connections must use the relay.
            case epmesh_session:request({lookup, Node}, ms(ask)) of
                {ok, {_, _, _}} = Confirmed -> Confirmed;
                _ -> Answer
            end;
        false ->
            Answer
    end.

%% Peers that reach each other differ only while an update spreads. Otherwise the larger part of the
%% mesh wins. Between equal parts, a node stays once it is connected, so it does not keep moving.
should_move(Peer) ->
    Here = reached(epmesh_session:request(peers, ms(ask))),
    Its = ask(Peer, peers, fun(Welcome) -> keeps_registration(Peer, Welcome) end),
    There = reached(Its),
    Here =/= [] andalso is_apart(Its, Here) andalso
        (length(There) > length(Here) orelse length(There) =:= length(Here) andalso nodes() =:= []).

%% A registered node must not move to a peer that would refuse it. Of another host's peers, only one
%% that relays for the node says in its welcome that the node may register.
keeps_registration(Peer, #{through_peer := IsRelayed}) ->
    IsKept = IsRelayed orelse epmesh_connector:is_on_this_host(Peer),
    case IsKept orelse not epmesh_shared_state:may_register() of
        true -> ok;
        false -> {error, no_peer}
    end.

%% Whether the peer that sent this list of peers is not among those with the ids Reached.
is_apart({ok, Peers}, Reached) ->
    [Id || #{id := Id, self := true} <- Peers] -- Reached =/= [];
is_apart({error, _}, _Reached) ->
    false.

reached({ok, Peers}) -> [Id || #{id := Id, state := up} <- Peers];
reached({error, _}) -> [].
