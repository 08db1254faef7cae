%% @doc The mesh's API for programs.
%%
%% Node names go in as atoms, strings or binaries, and come out as binaries. As atoms, names that
%% others register anywhere in the mesh could fill this node's atom table.
-module(epmesh).

-export([add_node/2, add_node/3, remove_node/1, list_nodes/0]).
-export([names/0, lookup/1, subscribe/0, unsubscribe/1, info/0, diagnose/1]).
-export([cut_cables/2, cut_cables/3, slow_cables/3, fix_cables/2, fix_cables/0, cables/0]).

-export_type([name/0, entry/0, mapping/0, event/0, reason/0]).
-export_type([side/0, cut_options/0, slow_options/0]).

-define(ASK_MS, 5000).

%% A full node name.
-type name() :: node() | string() | binary().
-type entry() :: epmesh_codec:node_info().
-type mapping() :: epmesh_codec:mapping().
-type event() :: {epmesh, Subscription :: reference(), {up | down | changed, entry()}}.

%% A side of a cut: a full name, a pattern such as '*@h1', a host name, or a list of these.
%% "*" alone is all nodes that are not on the other side.
-type side() :: atom() | binary() | [name()].
-type cut_options() ::
    #{one_way => boolean(), treatment => stall | reset, for => duration()} | proplists:proplist().
%% Latency and jitter are in milliseconds.
-type slow_options() ::
    #{latency => 0..60000, jitter => 0..60000, one_way => boolean(), for => duration()}
    | proplists:proplist().
%% Milliseconds, 10 minutes by default; or until the calling process ends.
-type duration() :: pos_integer() | ever | caller.

-type reason() ::
    {bad_name, term()}
    | {bad_option, term()}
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
    add(Node, {ok, undefined}, Port).

%% @doc The same for a node whose host or address differs from its name.
-spec add_node(name(), Host :: inet:ip_address() | epmesh_text:text(), inet:port_number()) ->
    ok | {error, reason()}.
add_node(Node, Host, Port) when is_tuple(Host) ->
    case inet:ntoa(Host) of
        {error, einval} -> {error, {bad_host, Host}};
        Text -> add(Node, {ok, list_to_binary(Text)}, Port)
    end;
add_node(Node, Host, Port) ->
    case text(Host) of
        {ok, <<>>} -> {error, {bad_host, Host}};
        {ok, Text} -> add(Node, {ok, Text}, Port);
        error -> {error, {bad_host, Host}}
    end.

add(_Node, _Host, Port) when not is_integer(Port); Port < 1; Port > 65535 ->
    {error, {bad_port, Port}};
add(Node, {ok, Host}, Port) ->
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
    case epmesh_session:info() of
        #{watch := all} -> epmesh_names:all();
        #{link := {down, _}, names := Known} when Known > 0 -> epmesh_names:all();
        _ -> listed(ask_list(names))
    end.

listed({error, _} = Error) -> Error;
listed(Records) -> [epmesh_codec:node_info(Record) || {_, _, Record} <- Records].

%% @doc Looks up a node.
-spec lookup(name()) -> {ok, entry()} | {error, not_found | reason()}.
lookup(Node) ->
    with_name(Node, fun(Name) ->
        case epmesh_names:info(Name) of
            undefined -> ask_for(Name);
            Entry -> {ok, Entry}
        end
    end).

ask_for(Name) ->
    case epmesh_session:request({lookup, Name}, ?ASK_MS) of
        {ok, undefined} -> {error, not_found};
        {ok, {_, _, Record}} -> {ok, epmesh_codec:node_info(Record)};
        {error, _} = Error -> Error
    end.

%% @doc Sends the caller an event() for each change, until it exits or unsubscribes. Call names/0
%% after this to miss nothing.
-spec subscribe() -> {ok, reference()} | {error, no_peer}.
subscribe() ->
    epmesh_session:subscribe(self()).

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

%% @doc Cuts the cables between the nodes of two sides for ten minutes. Remarks name what is not
%% cut; an empty list means that everything is.
-spec cut_cables(side(), side()) -> {ok, [epmesh_codec:remark()]} | {error, reason()}.
cut_cables(Left, Right) ->
    cut_cables(Left, Right, #{}).

-spec cut_cables(side(), side(), cut_options()) ->
    {ok, [epmesh_codec:remark()]} | {error, reason()}.
cut_cables(Left, Right, Options) ->
    with_options(Options, #{treatment => stall}, fun(All) ->
        #{one_way := OneWay, treatment := Treatment, for := For} = All,
        with_sides(Left, Right, fun(Sides) ->
            order(Sides, For, {cut, Sides, OneWay, Treatment, millis(For)})
        end)
    end).

%% @doc Delays what the nodes of two sides send to each other, in each direction.
-spec slow_cables(side(), side(), slow_options()) ->
    {ok, [epmesh_codec:remark()]} | {error, reason()}.
slow_cables(Left, Right, Options) ->
    with_options(Options, #{latency => 0, jitter => 0}, fun
        (#{latency := 0, jitter := 0}) ->
            {error, {bad_option, Options}};
        (#{one_way := OneWay, latency := Latency, jitter := Jitter, for := For}) ->
            with_sides(Left, Right, fun(Sides) ->
                order(Sides, For, {cut, Sides, OneWay, {slow, Latency, Jitter}, millis(For)})
            end)
    end).

with_options(Options, Defaults, Do) ->
    case options(Options, Defaults#{one_way => false, for => 600000}) of
        {ok, All} -> Do(All);
        error -> {error, {bad_option, Options}}
    end.

%% The first of two values counts, as usual in keyword lists.
options(Options, Defaults) when is_map(Options) ->
    options(maps:to_list(Options), Defaults);
options([], Defaults) ->
    {ok, Defaults};
options([Flag | Rest], Defaults) when is_atom(Flag) ->
    options([{Flag, true} | Rest], Defaults);
options([{Key, Value} | Rest], Defaults) when is_map_key(Key, Defaults) ->
    case is_valid(Key, Value) andalso options(Rest, Defaults) of
        {ok, All} -> {ok, All#{Key := Value}};
        _ -> error
    end;
options(_Other, _Defaults) ->
    error.

is_valid(one_way, Value) -> is_boolean(Value);
is_valid(treatment, Value) -> Value =:= stall orelse Value =:= reset;
is_valid(for, Value) when is_integer(Value) -> Value > 0 andalso Value < 1 bsl 63;
is_valid(for, Value) -> Value =:= ever orelse Value =:= caller;
is_valid(_Delay, Value) -> is_integer(Value) andalso Value >= 0 andalso Value =< 60000.

millis(ever) -> undefined;
millis(caller) -> 0;
millis(Millis) -> Millis.

%% @doc Fixes what was cut or slowed between two sides. It cannot fix a part of a larger cut.
-spec fix_cables(side(), side()) -> ok | {error, reason()}.
fix_cables(Left, Right) ->
    with_sides(Left, Right, fun(Sides) -> fix(Sides) end).

%% @doc Fixes everything that was cut or slowed.
-spec fix_cables() -> ok | {error, reason()}.
fix_cables() ->
    fix(undefined).

%% @doc Lists what is cut or slowed, and the cables of the mesh.
-spec cables() -> [epmesh_codec:row()] | {error, reason()}.
cables() ->
    ask_list(cables).

fix(Sides) ->
    case order({fix, Sides}) of
        {ok, _} -> epmesh_held:release(Sides);
        {error, _} = Error -> Error
    end.

with_sides(Left, Right, Do) ->
    case {side(Left), side(Right)} of
        {{ok, Ours}, {ok, Theirs}} -> Do({Ours, Theirs});
        {{error, _} = Error, _} -> Error;
        {_, Error} -> Error
    end.

%% A string is one name, any other list is several.
side([Char | _] = Name) when is_integer(Char) -> side([Name]);
side(Name) when not is_list(Name) -> side([Name]);
side(Names) -> side(Names, []).

side([], Texts) ->
    {ok, lists:reverse(Texts)};
side([Name | Names], Texts) ->
    case text(Name) of
        {ok, Text} -> side(Names, [Text | Texts]);
        error -> {error, {bad_name, Name}}
    end;
side(Other, _Texts) ->
    {error, {bad_name, Other}}.

order(Sides, caller, Request) -> outcome(epmesh_held:order(Sides, Request, ?ASK_MS));
order(_Sides, _For, Request) -> order(Request).

order(Request) -> outcome(epmesh_operator:write(Request, ?ASK_MS)).

%% @doc The state of the client: link, peer, registration.
-spec info() -> #{atom() => term()}.
info() ->
    Peer =
        case epmesh_connector:peer() of
            {ok, {[Host | _], Port}} -> {Host, Port};
            {error, Reason} -> Reason
        end,
    maps:merge(
        (epmesh_session:info())#{asks => Peer}, #{registration => epmesh_registration:info()}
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
    case text(Node) of
        {ok, Name} ->
            case binary:split(Name, <<"@">>, [global]) of
                [Short, Host] when Short =/= <<>>, Host =/= <<>> -> Do(Name);
                _ -> {error, {bad_name, Node}}
            end;
        error ->
            {error, {bad_name, Node}}
    end.

text(Text) -> epmesh_text:to_binary(Text).

write(Request) ->
    case outcome(epmesh_operator:write(Request, ?ASK_MS)) of
        {ok, ok} -> ok;
        {error, {refused, <<"nxdomain", _/bits>>}} -> {error, nxdomain};
        {error, _} = Error -> Error
    end.

outcome({error, timeout}) -> {error, {outcome_unknown, <<"the peer did not answer in time">>}};
outcome({error, closed}) -> {error, {outcome_unknown, <<"the peer closed the session">>}};
outcome(Outcome) -> Outcome.

ask_list(Request) ->
    case epmesh_session:request(Request, ?ASK_MS) of
        {ok, List} -> List;
        {error, _} = Error -> Error
    end.
