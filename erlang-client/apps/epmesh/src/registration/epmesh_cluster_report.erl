%% Tells the peer how this node stands in its cluster, once for each change and each session. Runs
%% in the process of epmesh_name_status, so that the reports arrive in order.
-module(epmesh_cluster_report).

-export([send/1]).

-export_type([sent/0]).

-import(epmesh_times, [ms/1]).

-define(MAX_LACKS, 8).

%% The last report that needs no repetition, with its session and its outcome.
-type sent() :: none | {{Session :: term(), epmesh_codec:cluster_state()}, outcome()}.
-type outcome() :: ok | {error, epmesh_session:failure()}.

-spec send(sent()) -> {outcome(), sent()}.
send(Sent) ->
    Report = {epmesh_shared_state:session(), state()},
    case {Report, Sent} of
        {_, {Report, Outcome}} -> {Outcome, Sent};
        {{_, none}, none} -> {ok, Sent};
        _ -> send_unless_tool(epmesh_situation:is_tool(), Report)
    end.

send_unless_tool(true, Report) -> {ok, {Report, ok}};
send_unless_tool(false, {_Session, State} = Report) -> sent(ask(State), Report).

ask(State) ->
    case epmesh_session:request({cluster, epmesh_self:name(), State}, ms(request)) of
        {ok, ok} -> ok;
        {error, {unknown_type, _}} -> {error, {version, <<"upgrade the peer for this.">>}};
        {error, _} = Error -> Error
    end.

sent(ok, Report) ->
    {ok, {Report, ok}};
sent({error, {Code, Text}} = Error, Report) when Code =:= not_allowed; Code =:= version ->
    _ = [warn(Text) || epmesh_drained:is_drained(), epmesh_shared_state:is_first_warning(?MODULE)],
    {Error, {Report, Error}};
sent(Error, _Report) ->
    %% The peer may have taken the report, so the next one is sent whatever it says.
    {Error, {{none, none}, Error}}.

warn(Text) ->
    logger:warning("epmesh: other nodes do not learn that this node is drained: ~ts", [Text]).

state() ->
    case is_alive() of
        true -> state(epmesh_drained:is_drained());
        false -> none
    end.

state(_IsDrained = true) ->
    case nodes() of
        [] -> drained;
        _ -> drained_but_connected
    end;
state(false) ->
    merge([View || {_Server, View} <- epmesh_shared_state:cluster_views()]).

%% A node has several views if it has several topologies of libcluster.
-spec merge([epmesh_split:view()]) -> epmesh_codec:cluster_state().
merge(Views) ->
    case lists:usort([Each || {split, Missing} <- Views, Each <- Missing]) of
        [] ->
            hd([State || State <- [whole, alone], lists:member(State, Views)] ++ [none]);
        Missing ->
            Nodes = lists:usort([Node || {Node, _Cause} <- Missing]),
            Causes = [atom_to_binary(Cause, utf8) || {_, Cause} <- Missing, Cause =/= unknown],
            {split, length(Nodes), lists:sublist(Nodes, ?MAX_LACKS), hd(Causes ++ [<<>>])}
    end.
