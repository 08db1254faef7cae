%% @doc The mesh's API for programs.
%%
%% Node names go in as atoms, strings or binaries, and come out as binaries. As atoms, names that
%% others register anywhere in the mesh could fill this node's atom table.
-module(epmesh).

-export([add_node/2, add_node/3, remove_node/1, list_nodes/0]).
-export([names/0, lookup/1, subscribe/0, unsubscribe/1, info/0, diagnose/1]).
-export([drain/0, undrain/0]).
-export([cut_cables/2, cut_cables/3, partition/1, partition/2, slow_cables/2, slow_cables/3]).
-export([fix_rule/1, fix_cables/2, fix_cables/0, cables/0]).

-export_type([name/0, entry/0, mapping/0, event/0, reason/0]).
-export_type([side/0, cut_options/0, slow_options/0, rule_id/0, rule_result/0]).

-import(epmesh_times, [ms/1]).

%% A full node name.
-type name() :: node() | string() | binary().
-type entry() :: epmesh_codec:node_info().
-type mapping() :: epmesh_codec:mapping().
-type event() :: {epmesh, Subscription :: reference(), {up | down | changed, entry()}}.

%% A side of a cut: a full name, a pattern such as '*@h1', a host name, or a list of these.
%% "*" alone is all nodes that are not on the other side.
-type side() :: atom() | binary() | [name()].
-type cut_options() ::
    #{one_way => boolean(), treatment => stall | reset, for => duration(), with_id => boolean()}
    | proplists:proplist().
%% Latency and jitter are in milliseconds, and the bandwidth is in bytes per second.
-type slow_options() ::
    #{
        latency => 0..60000,
        jitter => 0..60000,
        bandwidth => 100..1000000000,
        one_way => boolean(),
        for => duration(),
        with_id => boolean()
    }
    | proplists:proplist().
%% How long a rule lasts: milliseconds (at least 100, by default 10 minutes), "ever" for no limit,
%% or "caller" for as long as the calling process lives.
-type duration() :: pos_integer() | ever | caller.

%% none is the id of a partition that separates no nodes, and so makes no rule.
-type rule_id() :: binary() | none.
%% The result of adding a rule. It includes the rule's id if the option with_id is true.
-type rule_result() ::
    {ok, [epmesh_codec:remark()]} | {ok, rule_id(), [epmesh_codec:remark()]} | {error, reason()}.

-type reason() ::
    {bad_name, term()}
    | {bad_option, term()}
    | {bad_rule, term()}
    | {bad_port, term()}
    | {bad_host, term()}
    %% The peer cannot resolve the node's host.
    | nxdomain
    %% The write may have happened.
    | {outcome_unknown, binary()}
    | epmesh_operator:failure()
    | epmesh_session:failure().

%% @doc Adds a mapping, so that all nodes find a node that its own host's epmd does not know.
-spec add_node(name(), inet:port_number()) -> ok | {error, reason()}.
add_node(Node, Port) ->
    add(Node, undefined, Port).

%% @doc Like add_node/2, for a node whose host or address differs from the host in its name.
-spec add_node(name(), Host :: inet:ip_address() | epmesh_text:text(), inet:port_number()) ->
    ok | {error, reason()}.
add_node(Node, Host, Port) ->
    case epmesh_text:parse_host(Host) of
        {ok, Text} -> add(Node, Text, Port);
        {error, _} = Error -> Error
    end.

add(_Node, _Host, Port) when not is_integer(Port); Port < 1; Port > 65535 ->
    {error, {bad_port, Port}};
add(Node, Host, Port) ->
    with_name(Node, fun(Name) -> write({add_mapping, Name, Host, Port}) end).

%% @doc Removes a node's mapping, if there is one. A registered node stays.
-spec remove_node(name()) -> ok | {error, reason()}.
remove_node(Node) ->
    with_name(Node, fun(Name) -> write({remove_mapping, Name}) end).

%% @doc The mappings of the mesh.
-spec list_nodes() -> [mapping()] | {error, reason()}.
list_nodes() ->
    ask_list(mappings).

%% @doc All names of the mesh.
-spec names() -> [entry()] | {error, reason()}.
names() ->
    epmesh_directory:names([<<"*">>]).

%% @doc Looks up a node.
-spec lookup(name()) -> {ok, entry()} | {error, not_found | reason()}.
lookup(Node) ->
    with_name(Node, fun epmesh_directory:lookup/1).

%% @doc Sends the caller an event() for each change, until it exits or unsubscribes. Call names/0
%% after this to miss nothing.
-spec subscribe() -> {ok, reference()} | {error, no_peer}.
subscribe() ->
    epmesh_session:subscribe([<<"*">>]).

%% @doc Ends a subscription. No more events arrive after it returns.
-spec unsubscribe(reference()) -> ok.
unsubscribe(Ref) ->
    ok = epmesh_session:unsubscribe(Ref),
    flush(Ref).

flush(Ref) ->
    receive
        {epmesh, Ref, _} -> flush(Ref)
    after 0 -> ok
    end.

%% @doc Cuts the cables (relayed connections) between the nodes of two sides for ten minutes.
%%   Returns warnings about what is not cut; an empty list means that everything is.
-spec cut_cables(side(), side()) -> {ok, [epmesh_codec:remark()]} | {error, reason()}.
cut_cables(Left, Right) ->
    cut_cables(Left, Right, #{}).

-spec cut_cables(side(), side(), cut_options()) -> rule_result().
cut_cables(Left, Right, Options) ->
    outcome(epmesh_rules:cut(Left, Right, Options)).

%% @doc Cuts the cables between all listed nodes that share no group, for ten minutes. It replaces
%% the last partition of these nodes. Unlisted nodes keep their connections.
-spec partition([side()]) -> {ok, [epmesh_codec:remark()]} | {error, reason()}.
partition(Groups) ->
    partition(Groups, #{}).

-spec partition([side()], cut_options()) -> rule_result().
partition(Groups, Options) ->
    outcome(epmesh_rules:partition(Groups, Options)).

%% @doc Slows all cables within a group of nodes, or with "*" those of all nodes.
-spec slow_cables(side(), slow_options()) -> rule_result().
slow_cables(Group, Options) ->
    slow_cables(Group, Group, Options).

%% @doc Delays or limits what the nodes of two sides send to each other, in each direction.
-spec slow_cables(side(), side(), slow_options()) -> rule_result().
slow_cables(Left, Right, Options) ->
    outcome(epmesh_rules:slow(Left, Right, Options)).

%% @doc Ends one rule and no other. It is not an error if the rule has ended already.
-spec fix_rule(rule_id() | string()) -> ok | {error, reason()}.
fix_rule(Id) ->
    outcome(epmesh_rules:fix_rule(Id)).

%% @doc Ends the rules between two sides, and logs the wider rules that remain.
-spec fix_cables(side(), side()) -> ok | {error, reason()}.
fix_cables(Left, Right) ->
    outcome(epmesh_rules:fix(Left, Right)).

%% @doc Ends all rules, including those of other callers.
-spec fix_cables() -> ok | {error, reason()}.
fix_cables() ->
    outcome(epmesh_rules:fix_all()).

%% @doc Lists what is cut or slowed, and the cables of the mesh.
-spec cables() -> [epmesh_codec:row()] | {error, reason()}.
cables() ->
    ask_list(cables).

%% @doc Takes this node out of its cluster. It stays registered, and accepts connections.
-spec drain() -> ok | {error, reason()}.
drain() ->
    epmesh_drain:drain().

%% @doc Ends a drain, and returns when the other nodes have been tried.
-spec undrain() -> ok | {error, reason()}.
undrain() ->
    epmesh_drain:undrain().

%% @doc The state of the client: link, peer, registration, streams.
-spec info() -> #{atom() => term()}.
info() ->
    Peer =
        case epmesh_connector:peers() of
            {ok, [{[Host | _], Port} | _]} -> {Host, Port};
            {error, Reason} -> Reason
        end,
    maps:merge(
        (epmesh_session:info())#{asks => Peer},
        (epmesh_streams_api:info())#{registration => epmesh_registration:info()}
    ).

%% @doc Finds out why this node cannot connect to another, without connecting the two. The finding
%% has the cause as an atom, and as a text that says what to do.
-spec diagnose(name()) -> epmesh_diagnosis:result() | {error, {bad_name, term()}}.
diagnose(Node) ->
    with_name(Node, fun(Name) ->
        case unicode:characters_to_binary(Name) of
            Name -> epmesh_diagnosis:run(Name);
            _NotUtf8 -> {error, {bad_name, Node}}
        end
    end).

with_name(Node, Do) ->
    case epmesh_text:parse_node(Node) of
        {ok, Name, _Short, _Host} -> Do(Name);
        error -> {error, {bad_name, Node}}
    end.

write(Request) ->
    case outcome(epmesh_operator:write(Request, ms(request))) of
        {ok, ok} -> ok;
        {error, {refused, <<"nxdomain", _/bits>>}} -> {error, nxdomain};
        {error, _} = Error -> Error
    end.

outcome({error, timeout}) -> {error, {outcome_unknown, <<"the peer did not answer in time">>}};
outcome({error, closed}) -> {error, {outcome_unknown, <<"the peer closed the session">>}};
outcome(Outcome) -> Outcome.

ask_list(Request) ->
    case epmesh_session:request(Request, ms(request)) of
        {ok, List} -> List;
        {error, _} = Error -> Error
    end.
