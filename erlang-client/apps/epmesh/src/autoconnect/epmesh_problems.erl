%% Finds the configuration problems that keep epmesh_autoconnect from connecting. Each cause is
%% logged once, and epmesh_name_status reports it to the peer for as long as it lasts.
%%
%% Outages do not count as problems: they end by themselves, and the peer sees them too.
-module(epmesh_problems).

-export([new/1, listed/2, changed/2, gone/2, diagnosed/3, review/3, report_loopback_name/0]).
-export([mismatched/2, cause_of_refusal/1]).

-export_type([search/0, problem/0, target/0]).

%% Limits the diagnoses of one node, because each connects to that node, which may log it.
-define(MAX_DIAGNOSES, 3).
%% The maximum length that the peer accepts for a problem's text or advice.
-define(MAX_CHARACTERS, 500).

-type problem() :: {Cause :: atom(), Text :: binary(), Advice :: binary()}.
-type target() :: {[node(), ...], epmesh:entry(), Refusals :: non_neg_integer()}.
%% A node that refuses connections. Its mesh entry distinguishes the node's incarnations.
-type refuser() :: {node(), epmesh:entry()}.

-record(search, {
    patterns :: epmesh_pattern:patterns(),
    %% Once any node has matched, the patterns count as correct, even if that node has stopped.
    has_matched = false :: boolean(),
    %% Matching nodes that have long names while this node has a short name, or the reverse.
    mismatched = #{} :: #{binary() => true},
    %% The running diagnosis or its result. Only one node is diagnosed at a time, because with a
    %% wrong cookie every node of the cluster refuses.
    diagnosis = none :: none | {refuser(), reference() | problem()},
    diagnosed = [] :: [{refuser(), Refusals :: pos_integer()}],
    found = [] :: [problem()],
    logged = [] :: [atom()]
}).

-opaque search() :: #search{}.

-spec new(epmesh_pattern:patterns()) -> search().
new(Patterns) ->
    #search{patterns = Patterns}.

%% Updates the search from a full listing of the mesh.
-spec listed([epmesh:entry()], search()) -> search().
listed(Entries, Search) ->
    lists:foldl(fun changed/2, Search#search{mismatched = #{}}, Entries).

-spec changed(epmesh:entry(), search()) -> search().
changed(#{node := Node} = Entry, #search{patterns = Patterns} = Search) ->
    case epmesh_pattern:matches(Node, Patterns) of
        true -> matched(Node, is_mismatched(Entry), Search#search{has_matched = true});
        false -> Search
    end.

matched(Node, _IsMismatched = true, #search{mismatched = Mismatched} = Search) ->
    Search#search{mismatched = Mismatched#{Node => true}};
matched(Node, false, Search) ->
    gone(Node, Search).

is_mismatched(#{drained := true}) ->
    false;
is_mismatched(#{node := Node, type := normal, state := up} = Entry) ->
    is_alive() andalso not epmesh_auto_variable:skips(Node) andalso
        epmesh_candidates:is_other_kind(Entry);
is_mismatched(_Entry) ->
    false.

-spec gone(Node :: binary(), search()) -> search().
gone(Node, #search{mismatched = Mismatched} = Search) ->
    Search#search{mismatched = maps:remove(Node, Mismatched)}.

%% Handles a 'DOWN' message: records the result of the running diagnosis, and ignores other
%% monitors.
-spec diagnosed(reference(), term(), search()) -> search().
diagnosed(Monitor, Reason, #search{diagnosis = {Refuser, Monitor}} = Search) ->
    case Reason of
        {result, {pang, #{cause := Cause} = Finding}} when
            Cause =:= cookie; Cause =:= name_kind; Cause =:= tls_mismatch; Cause =:= tls_failed
        ->
            Search#search{diagnosis = {Refuser, from_finding(Finding)}};
        _ ->
            Search#search{diagnosis = none}
    end;
diagnosed(_Monitor, _Reason, Search) ->
    Search.

%% Re-evaluates the problems and reports them. A tool VM, such as a remote shell or an rpc command,
%% reports nothing, because scripts parse its output.
-spec review([target()], Connected :: [node()], search()) -> search().
review(Targets, Connected, #search{has_matched = HasMatched} = Before) ->
    case is_alive() andalso not epmesh_situation:is_tool() of
        true ->
            Refusing = [
                {{hd(Names), Entry}, min(Refusals, ?MAX_DIAGNOSES)}
             || {Names, Entry, Refusals} <- Targets, Refusals > 0, Names -- Connected =:= Names
            ],
            Now = diagnose(Refusing, Before#search{has_matched = HasMatched orelse Targets =/= []}),
            report(by_pattern(Now) ++ by_name(Connected, Now) ++ by_refusal(Now), Now);
        false ->
            report([], Before)
    end.

diagnose(Refusing, #search{diagnosis = {Refuser, _}} = Search) ->
    case lists:keymember(Refuser, 1, Refusing) of
        true -> Search;
        false -> diagnose(Refusing, Search#search{diagnosis = none})
    end;
diagnose(Refusing, #search{diagnosed = Diagnosed} = Search) ->
    case Refusing -- Diagnosed of
        [] ->
            Search#search{diagnosed = Refusing};
        [{{Node, _} = Refuser, _} | Later] ->
            Monitor = epmesh_diagnosis:start(atom_to_binary(Node, utf8)),
            Search#search{diagnosis = {Refuser, Monitor}, diagnosed = Refusing -- Later}
    end.

by_refusal(#search{diagnosis = {_, {_, _, _} = Problem}}) -> [Problem];
by_refusal(_Search) -> [].

%% Reports patterns that have never matched. Two cases are excused: the patterns match this node,
%% which may be the first of its cluster, or the peer has not joined the mesh and so lacks names.
by_pattern(#search{has_matched = true}) ->
    [];
by_pattern(#search{patterns = Patterns}) ->
    Own = epmesh_self:name(),
    [Short | _] = binary:split(Own, <<"@">>),
    [
        problem(
            pattern,
            [Own, " finds no node to connect to: ", unmatched(Patterns)],
            [
                ["Unless those nodes start later, correct the pattern, for example to ", Short],
                "@*. 'epmesh names' lists the names."
            ]
        )
     || Patterns =/= [] orelse epmesh_auto_variable:applies(),
        not epmesh_pattern:matches(Own, Patterns),
        epmesh_session:has_joined()
    ].

unmatched([]) -> "EPMESH_AUTO_CONNECT has no valid pattern";
unmatched(Texts) -> ["no name matches ", lists:join(",", Texts), ", not even its own"].

by_name(Connected, Search) ->
    [
        from_finding(epmesh_causes:with_text(Facts#{node => Node}))
     || Node <- lists:sublist(mismatched(Connected, Search), 1),
        Facts <- [#{cause => name_kind, own => epmesh_diagnosis:own_name_kind()}]
    ].

%% The matching nodes that this node cannot dial, because their names are of the other kind.
-spec mismatched(Connected :: [node()], search()) -> [binary()].
mismatched(_Connected, #search{mismatched = Mismatched}) when map_size(Mismatched) =:= 0 ->
    [];
mismatched(Connected, #search{mismatched = Mismatched}) ->
    Own = [atom_to_binary(Node, utf8) || Node <- [node() | Connected]],
    maps:keys(maps:without(Own, Mismatched)).

-spec cause_of_refusal(search()) -> atom().
cause_of_refusal(Search) ->
    hd([Cause || {Cause, _Text, _Advice} <- by_refusal(Search)] ++ [refused]).

from_finding(#{cause := Cause, node := Node, text := Text}) ->
    problem(Cause, [epmesh_self:name(), " cannot connect to ", Node], [
        Text, " If it belongs to another cluster, narrow the pattern."
    ]).

%% Reports that EPMESH_AUTO_CONNECT ignores this node because of its loopback name. The problem
%% stays reported until distribution stops.
-spec report_loopback_name() -> ok.
report_loopback_name() ->
    Problem = problem(
        loopback_name,
        [
            epmesh_self:name(),
            " has a loopback name, which other hosts cannot find, so EPMESH_AUTO_CONNECT leaves it"
            " out"
        ],
        "Start it with -sname and only the part before the @. For a Mix release, set"
        " RELEASE_DISTRIBUTION=sname, and RELEASE_NODE to that part."
    ),
    ok = log(Problem),
    epmesh_name_status:set_problems(whereis(net_kernel), [Problem]).

problem(Cause, Text, Advice) ->
    {Cause, shortened(Text), shortened(Advice)}.

shortened(Text) ->
    <<<<C/utf8>> || C <- lists:sublist(unicode:characters_to_list(Text), ?MAX_CHARACTERS)>>.

report([], #search{found = []} = Search) ->
    Search;
report(All, #search{logged = Logged} = Search) ->
    Found = lists:ukeysort(1, All),
    New = [Problem || {Cause, _, _} = Problem <- Found, not lists:member(Cause, Logged)],
    lists:foreach(fun log/1, New),
    ok = epmesh_name_status:set_problems(self(), Found),
    Search#search{found = Found, logged = [Cause || {Cause, _, _} <- New] ++ Logged}.

log({_Cause, Text, Advice}) ->
    logger:warning("epmesh: ~ts. ~ts", [Text, Advice]).
