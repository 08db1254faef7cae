%% Applies this node's changes to mappings, and shares them with the mesh through the local peer
%% (the epmesh daemon). This server is the only writer of the table epmdless_changes. It sends one
%% write at a time, so a node's changes arrive in order.
%%
%% A change that the peer does not accept stays pending, and is sent later with its original
%% timestamp, so that it does not overwrite a newer mapping. Once a change is shared, the mesh has
%% authority: when the mapping is removed or replaced there, the node drops its local copy. Only a
%% mapping that the mesh has lost becomes pending again (see epmdless_history).
-module(epmdless_sharing).

-behaviour(gen_server).

-export([change/2, mappings/0, start_child/0, start_link/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-import(epmesh_times, [ms/1]).

-record(state, {
    %% Whether this node's mappings must be compared with the mesh's at the next timeout.
    needs_sync = true :: boolean(),
    poll_ms = ms(share_again) :: pos_integer(),
    timer :: reference() | undefined
}).

%% Returns once the change applies on this node, and also in the mesh if the peer accepts it. A
%% mapping whose host this node could not resolve fails unless the peer accepts it.
-spec change(Node :: binary(), epmdless_changes:target() | removed) -> ok | {error, nxdomain}.
change(Node, To) ->
    _ =
        case whereis(?MODULE) of
            undefined -> start();
            _Running -> ok
        end,
    gen_server:call(?MODULE, {change, Node, To}, infinity).

start() ->
    Child = #{id => ?MODULE, start => {?MODULE, start_child, []}},
    case supervisor:start_child(epmesh_sup, Child) of
        {ok, _} -> ok;
        {error, {already_started, _}} -> ok
    end.

%% Runs in the process of epmesh_sup, so that the tables survive a crash of this server.
-spec start_child() -> {ok, pid()} | {error, term()}.
start_child() ->
    lists:foreach(fun ensure_table/1, [epmdless_changes, epmdless_history]),
    epmesh_restarter:start_link(?MODULE, []).

ensure_table(Name) ->
    case ets:whereis(Name) of
        undefined -> ets:new(Name, [named_table, public]);
        _Exists -> Name
    end.

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

%% Lists the mappings of the mesh. Fails at once if the peer is known to be down.
-spec mappings() -> {ok, [epmesh:mapping()]} | {error, term()}.
mappings() ->
    with_peer(fun() -> epmesh_session:request(mappings, ms(request)) end).

with_peer(Ask) ->
    case epmesh_session:info() of
        #{outage := undefined} -> Ask();
        #{outage := {not_allowed, _} = Refusal} -> {error, Refusal};
        _ -> {error, no_peer}
    end.

init([]) ->
    {ok, _} = epmesh_session:follow([<<"*">>]),
    {ok, schedule(#state{})}.

handle_call({change, Node, To}, _From, State) ->
    Reply = make(Node, To, epmdless_changes:get(Node)),
    {reply, Reply, schedule(State)}.

handle_cast(_, State) ->
    {noreply, State}.

handle_info({epmesh, _, {Event, #{node := Node} = Entry}}, State) ->
    case confirms(Event, Entry, epmdless_changes:get(Node)) of
        true -> {noreply, State};
        false -> {noreply, start_timer(0, State#state{needs_sync = true})}
    end;
handle_info({timeout, Timer, retry}, #state{timer = Timer, needs_sync = NeedsSync} = State) ->
    Snapshot = snapshot(),
    {Shared, Failures} = share(waiting(), Snapshot, 0, []),
    IsNewFailure = lists:any(fun({Node, Reason}) -> is_new_failure(Node, Reason) end, Failures),
    MustCompare = NeedsSync orelse Shared > 0 orelse IsNewFailure orelse is_new_peer(Snapshot),
    SyncFailed = MustCompare andalso not compare(Snapshot),
    lists:foreach(fun({Node, Reason}) -> log(Node, Reason) end, Failures),
    ok = epmdless_history:keep_only(marks()),
    Next = State#state{needs_sync = SyncFailed, poll_ms = poll_ms(Snapshot)},
    {noreply, schedule(Next#state{timer = undefined})};
handle_info(_, State) ->
    %% Ignore the message of a cancelled timer.
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Whether a mesh event agrees with this node's change for that name, if it has one. Otherwise the
%% mappings must be compared.
confirms(_Event, _Entry, undefined) ->
    true;
confirms(Event, #{source := mapping, address := Address, port := Port}, Change) ->
    case Change of
        #{shared := {_, _}, to := #{address := Address, port := Port}} -> Event =/= down;
        _ -> false
    end;
confirms(_Event, _Entry, _Change) ->
    false.

%% Schedules the next retry or poll. No event reports that a peer has joined, so a node with shared
%% mappings keeps polling the list of peers.
schedule(#state{timer = Timer, needs_sync = NeedsSync, poll_ms = PollMs} = State) ->
    Left = is_reference(Timer) andalso erlang:read_timer(Timer),
    Soon = ms(share_again),
    HasWork = NeedsSync orelse waiting() =/= [],
    case HasWork of
        true when Timer =:= undefined; is_integer(Left), Left > Soon ->
            start_timer(Soon, State);
        false when Timer =:= undefined ->
            case marks() of
                [] -> State;
                _ -> start_timer(PollMs, State)
            end;
        _ ->
            State
    end.

poll_ms({ok, #{others := Others}}) -> max(ms(share_again), ms(look_per_peer) * length(Others));
poll_ms({error, _}) -> ms(share_again).

start_timer(Ms, #state{timer = undefined} = State) ->
    State#state{timer = erlang:start_timer(Ms, self(), retry)};
start_timer(Ms, #state{timer = Timer} = State) ->
    _ = erlang:cancel_timer(Timer),
    start_timer(Ms, State#state{timer = undefined}).

waiting() ->
    [Own || {_, #{shared := false}} = Own <- epmdless_changes:all()].

marks() ->
    [Mark || {_, #{shared := {_, _} = Mark}} <- epmdless_changes:all()].

snapshot() ->
    case with_peer(fun() -> epmesh_session:request(peers, ms(request)) end) of
        {ok, Peers} -> epmdless_history:snapshot(Peers);
        {error, _} = Error -> Error
    end.

is_new_peer({ok, #{self := #{id := Id}}}) -> lists:any(fun({It, _}) -> It =/= Id end, marks());
is_new_peer({error, _}) -> false.

%% Applying a new change.

make(Node, To, Old) ->
    Change = #{
        to => To,
        made => os:system_time(millisecond),
        shared => false,
        logged => logged(To, Old),
        before => before(Node, To, Old)
    },
    case {write(Node, To, now, snapshot()), To} of
        {{ok, Written, Snapshot}, _} -> keep_shared(Node, Change#{to := Written}, Snapshot);
        {{error, _}, #{address := undefined}} -> {error, nxdomain};
        {{error, Reason}, _} -> keep_unshared(Node, Change, Old, Reason)
    end.

%% The mesh's entry before this change. Repeating a shared mapping replaces nothing, so the entry
%% that was recorded the first time is kept.
before(_Node, To, #{to := To, shared := {_, _}, before := Before}) -> Before;
before(Node, _To, _Old) -> epmesh_names:info(Node).

logged(To, #{to := To, logged := Logged}) -> Logged;
logged(_To, _Old) -> [].

keep_shared(Node, #{to := removed}, _Snapshot) -> epmdless_changes:delete(Node);
keep_shared(_Node, #{shared := {Id, _}}, #{self := #{id := Id}}) -> ok;
keep_shared(Node, Change, Snapshot) ->
    epmdless_changes:put(Node, Change#{shared := epmdless_history:mark(Snapshot)}).

%% Records a change that the peer did not accept. A repeat of an already shared mapping is dropped,
%% because sending it later could undo a removal in the mesh.
keep_unshared(_Node, #{to := To}, #{to := To, shared := {_, _}}, _Reason) ->
    ok;
keep_unshared(Node, #{to := To} = Change, Old, Reason) ->
    case To =:= removed andalso remedy(Reason) =:= peer andalso not was_in_mesh(Node, Old) of
        true ->
            epmdless_changes:delete(Node);
        false ->
            ok = epmdless_changes:put(Node, Change),
            %% Compare before warning, because the mesh may already match the change.
            case remedy(Reason) =/= peer andalso is_new_failure(Node, Reason) of
                true -> compare(snapshot());
                false -> ok
            end,
            log(Node, Reason)
    end.

%% Whether the mesh is known to have had a mapping for this node. While the peer is down, only such
%% removals stay pending, which bounds their number.
was_in_mesh(_Node, #{shared := {_, _}}) ->
    true;
was_in_mesh(_Node, #{to := removed}) ->
    true;
was_in_mesh(Node, _Old) ->
    case epmesh_names:info(Node) of
        #{source := mapping} -> true;
        _ -> false
    end.

%% Writing to the mesh.

%% Returns how many changes were shared, and why the others were not.
share([], _Snapshot, Shared, Failures) ->
    {Shared, Failures};
share(
    [{Node, #{to := To, made := Made} = Change} | Others] = Changes, Snapshot, Shared, Failures
) ->
    case write(Node, To, Made, Snapshot) of
        {ok, Written, Seen} ->
            ok = keep_shared(Node, Change#{to := Written}, Seen),
            share(Others, Snapshot, Shared + 1, Failures);
        {error, Reason} ->
            case remedy(Reason) of
                mapping -> share(Others, Snapshot, Shared, [{Node, Reason} | Failures]);
                _OfAll -> {Shared, [{Other, Reason} || {Other, _} <- Changes] ++ Failures}
            end
    end.

write(_Node, _To, _Made, {error, _} = NoSnapshot) ->
    NoSnapshot;
write(Node, To, Made, {ok, Seen} = Snapshot) ->
    Write = fun() -> epmesh_operator:write(request(Node, To, Made), ms(request)) end,
    case {with_peer(Write), To} of
        {{ok, ok}, _} ->
            {ok, To, Seen};
        {{error, {refused, <<"nxdomain", _/bits>>}} = Error, #{host := Host, address := Address}} ->
            %% The peer cannot resolve the host, so retry with the address that this node resolved.
            case for_other_hosts(Address) of
                {ok, Text} when Text =/= Host -> write(Node, To#{host := Text}, Made, Snapshot);
                _ -> Error
            end;
        {{error, _} = Error, _} ->
            Error
    end.

for_other_hosts(undefined) -> error;
for_other_hosts({127, _, _, _}) -> error;
for_other_hosts({0, 0, 0, 0, 0, 0, 0, 1}) -> error;
for_other_hosts(Address) -> {ok, list_to_binary(inet:ntoa(Address))}.

request(Node, removed, now) -> {remove_mapping, Node};
request(Node, removed, Made) -> {remove_late, Node, Made};
request(Node, #{host := Host, port := Port}, now) -> {add_mapping, Node, Host, Port};
request(Node, #{host := Host, port := Port}, Made) -> {add_late, Node, Host, Port, Made}.

%% Reconciles this node's changes with the mesh's mappings. Returns false if the peer does not
%% answer.

compare(Snapshot) ->
    case {epmdless_changes:all(), Snapshot} of
        {[], _} -> true;
        {Own, {ok, Seen}} -> compare(Own, Seen);
        {_, {error, _}} -> false
    end.

compare(Own, #{self := #{id := Id, hosts := Here}} = Snapshot) ->
    IsSamePeer = fun
        (#{peer := Peer}) when Peer =:= Id -> ok;
        (_) -> {error, no_peer}
    end,
    case epmesh_exchange:ask_with_lag(mappings, IsSamePeer, ms(request)) of
        {ok, Mappings, Lag} ->
            %% Loopback names such as x@localhost are per host, so ignore those written on other
            %% hosts.
            ByNode = maps:from_list([
                {Node, Mapping}
             || #{node := Node, writer := Writer} = Mapping <- Mappings,
                epmesh_lookup:loopback_host(Node) =:= error orelse lists:member(Writer, Here)
            ]),
            Reconcile = fun({Node, Change}) ->
                Relation = relation(Change, maps:get(Node, ByNode, none)),
                reconcile(Node, Change, Relation, Snapshot, Lag)
            end,
            lists:foreach(Reconcile, Own),
            true;
        {error, _} ->
            false
    end.

%% Compares the mesh's mapping with this node's change: the mesh has the `same`, has a `newer`
%% mapping, or is `lacking` the change.
relation(#{to := To, shared := Shared, made := Made}, Mapping) ->
    case {To, Mapping} of
        {#{port := P, address := At}, #{port := P, address := At}} ->
            same;
        {#{port := P, host := H}, #{port := P, host := H, since := Since}} when
            Shared =/= false; Since > Made
        ->
            same;
        {removed, none} ->
            same;
        {_, #{since := Since}} when Since > Made ->
            newer;
        _ ->
            lacking
    end.

reconcile(Node, Change, same, Snapshot, _Lag) ->
    keep_shared(Node, Change, Snapshot);
reconcile(Node, _Change, newer, _Snapshot, _Lag) ->
    epmdless_changes:delete(Node);
reconcile(_Node, #{shared := false}, lacking, _Snapshot, _Lag) ->
    ok;
reconcile(Node, #{shared := Mark} = Change, lacking, Snapshot, Lag) ->
    case epmdless_history:classify_missing(Mark, Snapshot, Lag) of
        removed -> epmdless_changes:delete(Node);
        lost -> epmdless_changes:put(Node, Change#{shared := false, logged := []});
        unknown -> log(Node, new_peer)
    end.

%% Logging.

%% Whether a change still applies only on this node, and this kind of failure is not logged yet.
is_new_failure(Node, Reason) ->
    case epmdless_changes:get(Node) of
        #{shared := Shared, logged := Logged} when Shared =:= false; Reason =:= new_peer ->
            not lists:member(remedy(Reason), Logged);
        _ ->
            false
    end.

log(Node, Reason) ->
    case is_new_failure(Node, Reason) of
        true ->
            #{to := To, logged := Logged} = Change = epmdless_changes:get(Node),
            ok = warn(remedy(Reason), Reason, Node, To),
            epmdless_changes:put(Node, Change#{logged := [remedy(Reason) | Logged]});
        false ->
            ok
    end.

%% A missing permission concerns all of this node's changes, so it is logged only once.
warn(permission, {not_allowed, Text}, _Node, _To) ->
    case epmesh_shared_state:is_first_warning({?MODULE, Text}) of
        true ->
            logger:warning(
                "epmesh: this node's mappings are not shared, because the peer refuses them: ~ts",
                [Text]
            );
        false ->
            ok
    end;
warn(Remedy, Reason, Node, To) ->
    logger:warning("epmesh: the ~s of ~ts holds only on this node: ~ts", [
        noun(To), Node, advice(Remedy, Reason, command(Node, To))
    ]).

remedy(new_peer) -> history;
remedy({not_allowed, <<"not allowed without the operator's token", _/bits>>}) -> token;
remedy({not_allowed, <<"not allowed from another host", _/bits>>}) -> token;
remedy({not_allowed, _}) -> permission;
remedy({version, _}) -> mapping;
remedy({operator_file, _, _}) -> file;
remedy({Code, _}) when Code =:= refused; Code =:= bad_argument -> mapping;
remedy(_) -> peer.

noun(removed) -> "removal";
noun(_) -> "mapping".

advice(peer, _Reason, _Command) ->
    ["no peer answers at ", epmesh_connector:describe(), ". The node will share it when one does."];
advice(history, _Reason, Command) ->
    [
        "the peer is new, and has not caught up with the peers that would know of a removal. ",
        ["Start those, or if they are gone for good, run ", Command, "."]
    ];
advice(token, _Reason, Command) ->
    [
        "the peer takes changes only from its operator. On the peer's host, let the node read the ",
        ["peer's token, or name a copy in EPMESH_OPERATOR_FILE, or run ", Command, "."]
    ];
advice(file, {_, File, Reason}, _Command) ->
    io_lib:format(
        "the operator token cannot be read from ~tp (~p). Let the node's user read it, and the "
        "node will share the change.",
        [File, Reason]
    );
advice(mapping, {_, Text}, _Command) ->
    ["the peer refuses it (", Text, "). The node keeps trying."].

command(Node, removed) ->
    epmesh_shell_line:advice("epmesh remove-node", [Node]);
command(Node, #{host := Host, port := Port}) ->
    epmesh_shell_line:advice("epmesh add-node", [Node, [before_port(Host), integer_to_list(Port)]]).

before_port(undefined) ->
    "";
before_port(Host) ->
    case binary:match(Host, <<":">>) of
        nomatch -> [Host, ":"];
        _ -> ["[", Host, "]:"]
    end.
