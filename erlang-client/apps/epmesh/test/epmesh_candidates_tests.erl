-module(epmesh_candidates_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ASSUMED, #{host_is => assumed}).

names_test_() ->
    [
        {Own ++ " dials " ++ Listed, ?_assertEqual(Expected, names(Own, Listed, Entry))}
     || {Own, Listed, Entry, Expected} <- [
            {"a@h1", "b@h2", #{}, ["b@h2"]},
            {"a@h1", "a@h1", #{}, []},
            {"a@h1", "b@10.0.0.2", #{}, []},
            {"a@10.0.0.1", "b@h2", #{}, []},
            {"a@10.0.0.1", "b@h2.lan", #{}, ["b@h2.lan"]},
            {"a@h1", "a@h2", ?ASSUMED, ["a@h2"]},
            {"a@h1", "a@h2.lan", ?ASSUMED, ["a@h2"]},
            {"a@h1", "a@10.0.0.2", ?ASSUMED, []},
            {"a@10.0.0.1", "a@h2", ?ASSUMED, ["a@10.0.0.2"]},
            {"a@10.0.0.1", "a@h2.lan", ?ASSUMED, ["a@10.0.0.2", "a@h2.lan"]},
            {"a@h1.lan", "a@h2", ?ASSUMED, ["a@h2.lan"]},
            {"a@h1.west", "a@h2", ?ASSUMED, ["a@h2.west", "a@h2.lan"]},
            {"a@10.0.0.1", "a@h2", #{host_is => assumed, source => mapping}, []},
            %% The peer lists a@localhost as a@h1 until it knows the host part.
            {"a@localhost", "a@h1", #{host_is => assumed, peer => <<"p1">>}, []},
            {"a@localhost", "a@h1", #{peer => <<"p1">>}, ["a@h1"]}
        ]
    ].

%% Any EPMD client can register a name that is too long for an atom. Such a name must not crash the
%% nodes that have auto_connect.
names_tooLongForAnAtom_none_test() ->
    Longest = lists:duplicate(252, $ä) ++ "@h2",
    ?assertEqual([Longest], names("a@h1", Longest, #{})),
    ?assertEqual([], names("a@h1", [$ä | Longest], #{})).

names(Own, Listed, Differences) ->
    Entry = #{
        node => unicode:characters_to_binary(Listed),
        address => {10, 0, 0, 2},
        host_is => verified,
        source => live,
        peer => <<"p2">>
    },
    Caller = #{
        node => list_to_binary(Own),
        longnames => lists:member($., Own),
        peer => <<"p1">>,
        hosts => #{<<"p2">> => [<<"h2">>, <<"h2.lan">>, <<"10.0.0.2">>]}
    },
    Names = epmesh_candidates:names(maps:merge(Entry, Differences), Caller),
    lists:map(fun unicode:characters_to_list/1, Names).
