%% Finds the mistakes that keep epmesh_autoconnect from connecting. Each cause is logged once, and
%% epmesh_name_status tells the peer for as long as it lasts.
%%
%% Outages are not among them: they end by themselves, and the peer sees them too.
-module(epmesh_mistakes).

-export([new/1, listed/2, changed/2, gone/2, diagnosed/3, review/3, report_loopback_name/0]).

-export_type([search/0, mistake/0, target/0]).

%% A diagnosis connects to the other node, which may log that.
-define(MOST_DIAGNOSES, 3).
%% The peer's limit for a text.
-define(MOST_CHARACTERS, 500).

-type mistake() :: {Cause :: atom(), Text :: binary(), Advice :: binary()}.
-type target() :: {[node(), ...], epmesh:entry(), Refusals :: non_neg_integer()}.
%% The entry tells the runs of a node apart.
-type refuser() :: {node(), epmesh:entry()}.

-record(search, {
    patterns :: epmesh_pattern:patterns(),
    %% Patterns that have matched once are right, even if their nodes have stopped since.
    has_matched = false :: boolean(),
    %% Nodes that match, but have the other kind of name.
    unfit = #{} :: #{binary() => true},
    %% One node at a time: with a wrong cookie, all of a cluster refuse.
    diagnosis = none :: none | {refuser(), reference() | mistake()},
    diagnosed = [] :: [{refuser(), Refusals :: pos_integer()}],
    found = [] :: [mistake()],
    logged = [] :: [atom()]
}).

-opaque search() :: #search{}.

-spec new(epmesh_pattern:patterns()) -> search().
new(Patterns) ->
    #search{patterns = Patterns}.

%% Takes all entries of the mesh.
-spec listed([epmesh:entry()], search()) -> search().
listed(Entries, Search) ->
    lists:foldl(fun changed/2, Search#search{unfit = #{}}, Entries).

-spec changed(epmesh:entry(), search()) -> search().
changed(#{node := Node} = Entry, #search{patterns = Patterns, unfit = Unfit} = Search) ->
    case epmesh_pattern:matches(Node, Patterns) andalso {matches, is_unfit(Entry)} of
        {matches, true} -> Search#search{has_matched = true, unfit = Unfit#{Node => true}};
        {matches, false} -> gone(Node, Search#search{has_matched = true});
        false -> Search
    end.

is_unfit(#{node := Node, type := normal, state := up} = Entry) ->
    is_alive() andalso not epmesh_auto_variable:skips(Node) andalso
        epmesh_candidates:is_other_kind(Entry);
is_unfit(_Entry) ->
    false.

-spec gone(Node :: binary(), search()) -> search().
gone(Node, #search{unfit = Unfit} = Search) ->
    Search#search{unfit = maps:remove(Node, Unfit)}.

%% Takes the exit reason of any process that the caller monitors.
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

%% Reports what has changed. Scripts read the output of tools, so those report nothing.
-spec review([target()], Connected :: [node()], search()) -> search().
review(Targets, Connected, #search{has_matched = HasMatched} = Before) ->
    case is_alive() andalso not epmesh_self:is_tool() of
        true ->
            Refusing = [
                {{hd(Names), Entry}, min(Refusals, ?MOST_DIAGNOSES)}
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

by_refusal(#search{diagnosis = {_, {_, _, _} = Mistake}}) -> [Mistake];
by_refusal(_Search) -> [].

%% The first node of a cluster matches its own pattern. A peer that has not joined lacks names.
by_pattern(#search{has_matched = true}) ->
    [];
by_pattern(#search{patterns = Patterns}) ->
    Own = epmesh_self:name(),
    Texts = epmesh_pattern:texts(Patterns),
    [Short | _] = binary:split(Own, <<"@">>),
    [
        mistake(
            pattern,
            [Own, " finds no node to connect to: ", unmatched(Texts)],
            [
                ["Unless those nodes start later, correct the pattern, for example to ", Short],
                "@*. 'epmesh names' lists the names."
            ]
        )
     || Texts =/= [] orelse epmesh_auto_variable:applies(),
        not epmesh_pattern:matches(Own, Patterns),
        epmesh_session:has_joined()
    ].

unmatched([]) -> "EPMESH_AUTO_CONNECT has no valid pattern";
unmatched(Texts) -> ["no name matches ", lists:join(",", Texts), ", not even its own"].

by_name(_Connected, #search{unfit = Unfit}) when map_size(Unfit) =:= 0 ->
    [];
by_name(Connected, #search{unfit = Unfit}) ->
    Apart = maps:without([atom_to_binary(Node, utf8) || Node <- [node() | Connected]], Unfit),
    Facts = #{cause => name_kind, own => epmesh_diagnosis:own_name_kind()},
    [
        from_finding(epmesh_causes:with_text(Facts#{node => Node}))
     || Node <- lists:sublist(maps:keys(Apart), 1)
    ].

from_finding(#{cause := Cause, node := Node, text := Text}) ->
    mistake(Cause, [epmesh_self:name(), " cannot connect to ", Node], [
        Text, " If it belongs to another cluster, narrow the pattern."
    ]).

%% For a node that EPMESH_AUTO_CONNECT leaves out. That lasts as long as its distribution.
-spec report_loopback_name() -> ok.
report_loopback_name() ->
    Mistake = mistake(
        loopback_name,
        [
            epmesh_self:name(),
            " has a loopback name, which other hosts cannot find, so EPMESH_AUTO_CONNECT leaves it"
            " out"
        ],
        "Start it with -sname and only the part before the @. For a Mix release, set"
        " RELEASE_DISTRIBUTION=sname, and RELEASE_NODE to that part."
    ),
    ok = log(Mistake),
    epmesh_name_status:set_mistakes(whereis(net_kernel), [Mistake]).

mistake(Cause, Text, Advice) ->
    {Cause, shortened(Text), shortened(Advice)}.

shortened(Text) ->
    <<<<C/utf8>> || C <- lists:sublist(unicode:characters_to_list(Text), ?MOST_CHARACTERS)>>.

report([], #search{found = []} = Search) ->
    Search;
report(All, #search{logged = Logged} = Search) ->
    Found = lists:ukeysort(1, All),
    New = [Mistake || {Cause, _, _} = Mistake <- Found, not lists:member(Cause, Logged)],
    lists:foreach(fun log/1, New),
    ok = epmesh_name_status:set_mistakes(self(), Found),
    Search#search{found = Found, logged = [Cause || {Cause, _, _} <- New] ++ Logged}.

log({_Cause, Text, Advice}) ->
    logger:warning("epmesh: ~ts. ~ts", [Text, Advice]).
