%% Tracks whether this node holds its name in the mesh, and logs when that changes. Also reports the
%% node's configuration problems and its cluster state to the peer (the epmesh daemon).
%%
%% A node that does not hold its name must not connect automatically. Other nodes would mistake it
%% for a restart of the name's holder, and drop their connections to the holder.
-module(epmesh_name_status).

-behaviour(gen_server).

-export([start_link/0, belongs/0, set_problems/2, report_cluster/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-export_type([status/0]).

-import(epmesh_times, [ms/1, now_ms/0]).

%% - holder: this node holds its name.
%% - taken: another node holds the name at this node's peer.
%% - lost: another host, or a node there, holds the name, as last seen at that monotonic time.
%% - doubtful: this node held the name, but since that time has had to regain it.
%% - published: lookups return this node's mapping, which leads here through a forwarded port.
%% - mapped: lookups return this node's mapping, which leads elsewhere, as checked at that time.
-type status() ::
    unknown
    | holder
    | taken
    | {doubtful | lost, integer()}
    | {refused, term(), binary()}
    | {published, endpoint()}
    | {mapped, endpoint(), integer()}.
-type endpoint() :: {inet:ip_address(), inet:port_number()}.

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

%% Whether this node holds its name. Also true for a node that the client does not register.
-spec belongs() -> boolean().
belongs() ->
    epmesh_restarter:call(?MODULE, belongs, false).

%% Replaces the configuration problems that Owner has reported. They are dropped when Owner exits.
-spec set_problems(Owner :: pid() | undefined, [epmesh_problems:problem()]) -> ok.
set_problems(Owner, Problems) ->
    gen_server:cast(?MODULE, {problems, Owner, Problems}).

%% Sends the node's cluster state now, instead of at the next check.
-spec report_cluster() -> ok | {error, epmesh_session:failure()}.
report_cluster() ->
    epmesh_restarter:call(?MODULE, report_cluster, {error, no_peer}).

init([]) ->
    true = epmesh_drained:claim(),
    _ = erlang:send_after(ms(name_check), self(), check),
    _ = erlang:send_after(ms(connect_again), self(), check_conflict),
    {ok, {booting, none}}.

handle_call(belongs, _From, State) ->
    {reply, check(epmesh_self:listener()), State};
handle_call(report_cluster, _From, {Phase, Before}) ->
    {Outcome, Sent} = epmesh_cluster_report:send(Before),
    {reply, Outcome, {Phase, Sent}}.

handle_cast({problems, Owner, Problems}, State) when is_pid(Owner) ->
    Others = lists:keydelete(Owner, 1, epmesh_shared_state:problems()),
    ok = epmesh_shared_state:set_problems([{Owner, Problems} | Others]),
    {noreply, State};
handle_cast(_, State) ->
    {noreply, State}.

handle_info(check, {Phase, Before} = State) ->
    _ = erlang:send_after(ms(name_check), self(), check),
    case Phase =:= running orelse epmesh_self:is_kernel_started() of
        true ->
            _ = check(epmesh_self:listener()),
            ok = send_problems(epmesh_shared_state:problems()),
            _ = [epmesh_drained:check_setting() || Phase =:= booting],
            {noreply, {running, send_cluster(epmesh_shared_state:outage(), Before)}};
        false ->
            {noreply, State}
    end;
handle_info(check_conflict, State) ->
    _ = erlang:send_after(ms(connect_again), self(), check_conflict),
    ok = check_conflict(epmesh_registration:info(), epmesh_shared_state:name_status()),
    {noreply, State};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

send_cluster(undefined, Before) -> element(2, epmesh_cluster_report:send(Before));
send_cluster(_Outage, Before) -> Before.

%% Sends the problems to the peer at every check, because the peer forgets them when the session
%% ends. The answer is ignored, since the next check sends them again.
send_problems([]) ->
    ok;
send_problems(ByOwner) ->
    Left = [Each || {Owner, [_ | _]} = Each <- ByOwner, is_alive(), is_process_alive(Owner)],
    Problems = lists:ukeysort(1, [Problem || {_, Its} <- Left, Problem <- Its]),
    Request = {problems, atom_to_binary(node(), utf8), Problems},
    _ = epmesh_session:request_async(Request, ms(name_check)),
    epmesh_shared_state:set_problems(Left).

check(undefined) ->
    true;
check(#{node := Node} = Listener) ->
    Before =
        case epmesh_shared_state:name_status() of
            {Listener, Known} -> Known;
            _ -> unknown
        end,
    #{registered := Registered} = epmesh_registration:info(),
    Now = next_status(Registered, epmesh_session:info(), Node, Before),
    ok = epmesh_shared_state:set_name_status({Listener, Now}),
    case Now =:= Before orelse epmesh_situation:is_tool() of
        true -> ok;
        false -> report(Before, Now, Node)
    end,
    holds_name(Now).

%% A node that holds its name may be in conflict with its own mapping. The conflict ends when the
%% peer finds the node at the mapped endpoint.
-spec check_conflict(Registration :: map(), {epmesh_self:listener(), status()} | none) -> ok.
check_conflict(#{registered := mesh}, {#{node := Node}, Status}) ->
    case holds_name(Status) andalso epmesh_directory:lookup_at_peer(Node) of
        {ok, #{conflicting := true}} ->
            _ = check_mapping(),
            ok;
        _ ->
            ok
    end;
check_conflict(_Registration, _Status) ->
    ok.

holds_name({published, _}) -> true;
holds_name(Status) -> Status =:= holder.

-spec next_status(term(), map(), binary(), status()) -> status().
next_status(mesh, #{peer := Peer}, Node, {doubtful, Since} = Before) ->
    %% Ask the peer directly, because the cached names may date from before the outage.
    IsInformed = epmesh_session:has_joined() orelse now_ms() - Since >= ms(doubt),
    case request_if(IsInformed, {lookup, Node}, ms(ask)) of
        {ok, {_, _, Record}} -> by_winner({ok, epmesh_entry_codec:node_info(Record)}, Peer, Before);
        {ok, undefined} -> without_winner(Node, Before);
        _ -> Before
    end;
next_status(mesh, #{peer := Peer}, Node, Before) ->
    case epmesh_directory:lookup_at_peer(Node) of
        {error, not_found} -> without_winner(Node, Before);
        Found -> by_winner(Found, Peer, Before)
    end;
next_status(epmd, _, _, _) -> holder;
next_status(_, #{outage := {not_allowed, Text}}, _, _) -> {refused, not_allowed, Text};
next_status({no, duplicate_name}, _, _, Before) -> taken(Before, now_ms());
next_status({no, {not_allowed, Text}}, #{link := up}, Node, Before) ->
    by_mapping(own_entry(Node), Text, Before);
next_status({no, {Code, Text}}, #{link := up}, _, _) when is_binary(Text) -> {refused, Code, Text};
next_status(_, #{link := up}, _, Before) -> Before;
next_status(_, _, _, Before) -> without_peer(epmesh_situation:relay() =:= required, Before).

%% Lookups do not return a registered node if its name belongs to another host. The peer lists it as
%% conflicting then, though only a moment after it has registered.
without_winner(Node, Before) ->
    case epmesh_session:request({names_here, Node}, ms(ask)) of
        {ok, Records} ->
            case [epmesh_entry_codec:node_info(It) || {Name, _, It} <- Records, Name =:= Node] of
                [#{conflicting := true} | _] -> {lost, now_ms()};
                _ -> Before
            end;
        {error, _} ->
            Before
    end.

%% A tool rarely has a mapping, so it would ask the other listed peers at every check.
own_entry(Node) ->
    case epmesh_situation:is_tool() of
        true -> epmesh_directory:lookup_at_peer(Node);
        false -> epmesh_directory:lookup(Node)
    end.

%% A node that may not register still holds its name if a mapping points to it. A mapping that
%% points elsewhere may belong to another node with the same name.
by_mapping({ok, #{source := mapping, address := Address, port := Port}}, _Refusal, Before) when
    is_tuple(Address)
->
    case {epmesh_this_host:is_own_address(Address), epmesh_self:listener()} of
        {true, #{port := Port}} -> holder;
        _ -> by_peers_check({Address, Port}, Before)
    end;
by_mapping({error, Reason}, _Refusal, Before) when Reason =/= not_found ->
    Before;
by_mapping(_, Refusal, _Before) ->
    {refused, not_allowed, Refusal}.

%% Only the peer can tell whether a port is forwarded here, because such a port is often unreachable
%% from the inside. The check connects to the mapped node, so it is not repeated every time.
by_peers_check(Endpoint, {published, Endpoint} = Before) ->
    Before;
by_peers_check(Endpoint, {mapped, Endpoint, CheckedAt} = Before) ->
    case now_ms() - CheckedAt < ms(connect_again) of
        true -> Before;
        false -> by_peers_check(Endpoint, unknown)
    end;
by_peers_check(Endpoint, Before) ->
    case check_mapping() of
        not_asked -> Before;
        {ok, {leads_here, true}} -> {published, Endpoint};
        _ElsewhereOrUnknown -> {mapped, Endpoint, now_ms()}
    end.

-spec check_mapping() -> not_asked | {ok | error, term()}.
check_mapping() ->
    Request = {check_mapping, epmesh_self:name(), erlang:system_info(creation)},
    request_if(is_alive(), Request, ms(request)).

request_if(true, Request, Timeout) -> epmesh_session:request(Request, Timeout);
request_if(false, _Request, _Timeout) -> not_asked.

%% While the peer is down, a node that depends on its relay is unreachable, so another node may take
%% over the name.
without_peer(_IsRelayed = true, holder) -> {doubtful, now_ms()};
without_peer(_IsRelayed = true, {doubtful, _}) -> {doubtful, now_ms()};
without_peer(_IsRelayed, Before) -> Before.

taken(holder, Now) ->
    {doubtful, Now};
taken({doubtful, Since} = Before, Now) ->
    case Now - Since < ms(doubt) of
        true -> Before;
        false -> taken
    end;
taken(_Before, _Now) ->
    taken.

by_winner({ok, #{peer := Peer, conflicting := true}}, Peer, {lost, At} = Before) ->
    case now_ms() - At < ms(name_conflict) of
        true -> Before;
        false -> holder
    end;
by_winner({ok, #{source := mapping, conflicting := true} = Entry}, _Peer, Before) ->
    #{address := Address, port := Port} = Entry,
    case is_tuple(Address) of
        true -> by_peers_check({Address, Port}, Before);
        false -> {lost, now_ms()}
    end;
by_winner({ok, #{peer := Other, state := State, source := Source} = Entry}, Peer, Before) when
    Other =/= Peer, State =:= up, Source =:= live; Other =/= Peer, map_get(conflicting, Entry)
->
    Creation = erlang:system_info(creation),
    case {Entry, epmesh_self:listener()} of
        %% This node has just moved from that peer, which the others still believe to be up.
        {#{creation := Creation, port := Port}, #{port := Port}} -> holder;
        {#{conflicting := true}, _} -> {lost, now_ms()};
        %% No conflict is listed, so the cache does not have this node's registration yet.
        _ -> Before
    end;
by_winner({error, _}, _Peer, Before) ->
    Before;
by_winner(_, _Peer, {lost, _} = Before) ->
    %% A restarted peer does not know of a duplicate name on another host until it has joined.
    case epmesh_session:has_joined() of
        true -> holder;
        false -> Before
    end;
by_winner(_, _Peer, _Before) ->
    holder.

report(Before, {published, _}, Node) ->
    report(Before, holder, Node);
report({published, _}, holder, _Node) ->
    ok;
report(holder, holder, _Node) ->
    ok;
report(unknown, holder, Node) ->
    ok = report_family(epmesh_self:listener(), epmesh_directory:lookup_at_peer(Node)),
    report_unreachable(Node);
report({doubtful, _}, holder, _Node) ->
    ok;
report(_, {doubtful, _}, _Node) ->
    ok;
report(_, holder, Node) ->
    logger:notice("epmesh: ~ts has joined the mesh.", [Node]);
report({lost, _}, {lost, _}, _Node) ->
    ok;
report(_, {lost, _}, Node) ->
    report_taken(Node, "a node on another host, or belongs to that host");
report(_, taken, Node) ->
    report_taken(Node, ["another node at the peer (", epmesh_connector:describe(), ")"]);
report({mapped, Endpoint, _}, {mapped, Endpoint, _}, _Node) ->
    ok;
report(_, {mapped, {Address, Port}, _}, Node) ->
    logger:notice(
        "epmesh: the mapping of ~ts leads to port ~b of ~s, where the peer does not find this "
        "node, so auto_connect does not apply to it. Correct the mapping with "
        "\"epmesh add-node --member\".",
        [Node, Port, inet:ntoa(Address)]
    );
report(_, {refused, Code, Text}, _Node) ->
    logger:warning(
        "epmesh: the peer at ~ts does not let this node register (~ts). Until it does, no node "
        "finds this one, and it connects to none by itself. ~s",
        [epmesh_connector:describe(), Text, remedy(Code)]
    ).

%% A host that advertises only IPv6 lists its nodes there, whatever they listen on.
report_family(#{family := inet, node := Node}, {ok, #{address := Listed, peer := Peer}}) when
    tuple_size(Listed) =:= 8
->
    IsLocal = epmesh_text:means_loopback(lists:last(binary:split(Node, <<"@">>))),
    case not IsLocal andalso advertises_only_ipv6(epmesh_directory:peer(Peer)) of
        true ->
            logger:warning(
                "epmesh: ~ts listens only on IPv4, but its host advertises only IPv6. Other hosts "
                "can connect to it directly only if its host name resolves to IPv4 for them. "
                "Otherwise start it with \"epmesh env --client --ipv6\".",
                [Node]
            );
        false ->
            ok
    end;
report_family(_Listener, _Entry) ->
    ok.

advertises_only_ipv6({ok, #{advertise := Literals}}) ->
    lists:all(fun(Literal) -> binary:match(Literal, <<":">>) =/= nomatch end, Literals);
advertises_only_ipv6(error) ->
    false.

report_unreachable(Node) ->
    Interface = application:get_env(kernel, inet_dist_use_interface, any),
    IsLoopback = Interface =:= loopback orelse epmesh_this_host:is_loopback(Interface),
    case IsLoopback andalso not epmesh_situation:fact(shares_loopback) of
        true ->
            logger:warning(
                "epmesh: ~ts listens only on its container's loopback, so other nodes cannot "
                "connect to it, and global may disconnect them from each other. Remove "
                "inet_dist_use_interface from its settings.",
                [Node]
            );
        false ->
            ok
    end.

remedy(not_allowed) ->
    "Add this node's network to the peer's setting register-allow. A node with a fixed port needs "
    "only a mapping from \"epmesh add-node --member\".";
remedy(_) ->
    "Run \"epmesh doctor\" at the peer.".

report_taken(Node, Holder) ->
    logger:warning(
        "epmesh: the name ~ts is taken by ~ts. This node connects to no other by itself, and "
        "joins when the name is free. Stop the other node, or give each node its own name.",
        [Node, Holder]
    ).
