%% Decides how long a starting node waits for its cluster, and reports a wait that has run out.
%%
%% The default wait is short, and ends when the peer (the epmesh daemon) has joined the mesh. But a
%% peer that reaches nobody joins by itself after some seconds, in order to serve its host. A user
%% who sets the wait needs more than that, so such a wait ends early only when the node knows
%% whether other nodes run.
-module(epmesh_wait).

-export([start/0, longest_ms/0, is_set/1, wanted/1, has_run_out/1]).
-export([names/2, names_of_all_hosts/1, retry_session/0, report/2]).

-export_type([wait/0, obstacle/0]).

-import(epmesh_times, [ms/1, now_ms/0]).

-define(DEFAULT_SECONDS, 5).
-define(MAX_SECONDS, 86400).

-opaque wait() ::
    {default | set, Seconds :: non_neg_integer(), Deadline :: integer(), N :: non_neg_integer()}.

%% What a node waits for.
-type obstacle() ::
    {no_answer, epmesh_session:failure()}
    | other_peers
    | own_name
    | {nodes, Connected :: non_neg_integer(), Wanted :: pos_integer()}
    | {hosts, [binary(), ...]}
    | {connection, [node(), ...]}.

%% Begins the wait, and logs an invalid setting.
-spec start() -> wait().
start() ->
    case setting() of
        {{invalid, Setting, Given}, Seconds} ->
            logger:error("epmesh: ~s: ~0tp (expected: 0..~b). This start waits up to ~b s.", [
                Setting, Given, ?MAX_SECONDS, Seconds
            ]),
            {set, Seconds, now_ms() + 1000 * Seconds, wanted_nodes()};
        {Kind, Seconds} ->
            {Kind, Seconds, now_ms() + 1000 * Seconds, wanted_nodes()}
    end.

wanted_nodes() ->
    case given("EPMESH_WAIT_NODES", wait_nodes) of
        undefined ->
            0;
        {_Setting, N} when is_integer(N), N >= 0 ->
            N;
        {Setting, Given} ->
            logger:error("epmesh: ~s: ~0tp (expected: a number). This start ignores it.", [
                Setting, Given
            ]),
            0
    end.

%% How many other nodes must be connected.
-spec wanted(wait()) -> non_neg_integer().
wanted({_Kind, _Seconds, _Deadline, Nodes}) -> Nodes.

-spec longest_ms() -> non_neg_integer().
longest_ms() -> 1000 * element(2, setting()).

%% Whether the user has set the wait.
-spec is_set(wait()) -> boolean().
is_set({Kind, _Seconds, _Deadline, _Nodes}) -> Kind =:= set.

%% If Erlang's own epmd holds the host's port, the host may have no peer at all. But erl also
%% launches that epmd while the peer is stopped, so a wait that the user has set still applies.
-spec has_run_out(wait()) -> boolean().
has_run_out({Kind, _Seconds, Deadline, _Nodes}) ->
    now_ms() >= Deadline orelse (Kind =:= default andalso is_at_local_epmd()).

setting() ->
    case given("EPMESH_WAIT_SECONDS", wait_seconds) of
        undefined -> {default, ?DEFAULT_SECONDS};
        {Setting, Given} -> seconds(Setting, Given)
    end.

%% The value of a variable, or else of the application's setting, with the name of its source.
given(Variable, Key) ->
    Text = os:getenv(Variable, ""),
    case {Text, string:to_integer(Text), application:get_env(epmesh, Key)} of
        {"", _, undefined} -> undefined;
        {"", _, {ok, Given}} -> {atom_to_list(Key), Given};
        {_, {Number, ""}, _} -> {Variable, Number};
        _ -> {Variable, Text}
    end.

seconds(_Setting, N) when is_integer(N), N >= 0, N =< ?MAX_SECONDS -> {set, N};
seconds(Setting, Given) -> {{invalid, Setting, Given}, ?DEFAULT_SECONDS}.

%% The matching entries, once the node may rely on them. The source is `peer` if the session's
%% peer vouches for them, and `others` if they must be completed by the other listed peers.
-spec names(epmesh_pattern:patterns(), wait()) ->
    {peer | others, [epmesh:entry()]} | {waiting, obstacle()}.
names(Patterns, {Kind, _Seconds, _Deadline, _Nodes}) ->
    case ask_peer(Kind) of
        {ok, {_, true}} ->
            list(peer, Patterns);
        {ok, {_, false}} ->
            case Kind =:= set andalso epmesh_other_peers:any_knows_mesh() of
                true -> list(others, Patterns);
                false -> {waiting, other_peers}
            end;
        {error, Reason} ->
            {waiting, {no_answer, Reason}}
    end.

%% The matching entries, unless a host's peer does not answer, and so its nodes are unknown.
-spec names_of_all_hosts(epmesh_pattern:patterns()) ->
    {peer, [epmesh:entry()]} | {waiting, obstacle()}.
names_of_all_hosts(Patterns) ->
    case epmesh_session:request(peers, ms(request)) of
        {ok, Peers} ->
            case [Host || #{state := orphaned, hosts := [Host | _]} <- Peers] of
                [] -> list(peer, Patterns);
                Hosts -> {waiting, {hosts, Hosts}}
            end;
        {error, Reason} ->
            {waiting, {no_answer, Reason}}
    end.

ask_peer(default) ->
    epmesh_session:request(readiness, ms(ask));
ask_peer(set) ->
    case epmesh_session:request(knows_mesh, ms(ask)) of
        %% COMPAT(0.10.0): its peers can only say whether they have joined.
        {error, {unknown_type, _}} -> ask_peer(default);
        Answer -> Answer
    end.

%% Bypasses the cache, which may not have the names that the peer has just received.
list(Source, Patterns) ->
    case epmesh_name_status:belongs() andalso epmesh_directory:names_at_peer(Patterns) of
        false -> {waiting, own_name};
        {error, Reason} -> {waiting, {no_answer, Reason}};
        Entries -> {Source, Entries}
    end.

%% Erlang's epmd logs each attempt. The session notices by itself when a peer replaces that epmd.
-spec retry_session() -> ok.
retry_session() ->
    case is_at_local_epmd() of
        true -> ok;
        false -> epmesh_session:retry()
    end.

%% In a container, a port that the container engine forwards looks like that epmd until the peer
%% listens.
is_at_local_epmd() ->
    epmesh_shared_state:outage() =:= plain_epmd andalso not epmesh_situation:fact(has_own_epmd).

%% Logs that the node starts although the obstacle remains.
-spec report(obstacle(), wait()) -> ok.
report(own_name, {default, _Seconds, _Deadline, _Nodes}) ->
    %% epmesh_name_status logs the reason.
    ok;
report(Obstacle, {Kind, Seconds, Deadline, _Nodes}) ->
    Waited = Seconds - max(0, ceil((Deadline - now_ms()) / 1000)),
    Advice = [" To wait longer, set EPMESH_WAIT_SECONDS." || Kind =/= set],
    logger:warning("epmesh: this node starts ~s after waiting ~b s: ~ts~s", [
        outcome(Obstacle), Waited, explain(Obstacle), Advice
    ]).

outcome({nodes, _Connected, _Wanted}) -> "with too few other nodes";
outcome(_Obstacle) -> "without the nodes of other hosts".

explain({no_answer, Failure}) ->
    epmesh_outage:explain(Failure);
explain(other_peers) ->
    [
        ["the peer at ", epmesh_connector:describe(), " has not met the other peers of its mesh. "],
        "\"epmesh status\" says why."
    ];
explain(own_name) ->
    [
        ["the peer at ", epmesh_connector:describe(), " does not list it under its name. "],
        "\"epmesh doctor\" on that peer's host says why."
    ];
explain({nodes, Connected, Wanted}) ->
    io_lib:format("~b of ~b are connected.", [Connected, Wanted]);
explain({hosts, Hosts}) ->
    ["no peer answers on ", first_of(Hosts), ". Run \"epmesh forget\" for a host that is gone."];
explain({connection, Nodes}) ->
    [
        ["the mesh lists ", first_of([atom_to_binary(Node, utf8) || Node <- Nodes])],
        ", but no connection succeeded. epmesh:diagnose/1 says why."
    ].

first_of([Only]) -> Only;
first_of([First | Others]) -> [First, " and ", integer_to_list(length(Others)), " more"].
