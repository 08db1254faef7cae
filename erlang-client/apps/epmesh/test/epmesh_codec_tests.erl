%% Uses the golden files of the peer's own tests, so that both sides agree.
-module(epmesh_codec_tests).

-include_lib("eunit/include/eunit.hrl").

-define(NUMBER, 16#01020304).
-define(ANSWERED, 16#fffffffe).
-define(ID_1, <<"00112233445566778899aabbccddeeff">>).
-define(ID_2, <<"ffeeddccbbaa99887766554433221100">>).
-define(RULE, <<"fedcba9876543210">>).
-define(SIDES, {[<<"a@h1">>, <<"b@h1">>], [<<"*@h2">>]}).
-define(VERSION, {-16#7766554433221101, 16#0102030405060708}).

requests() ->
    Registration = #{
        node => <<"a@h1">>,
        port => 40001,
        highest => 6,
        lowest => 5,
        creation => undefined,
        resume => undefined
    },
    [
        {"names-selected", {names, [<<"a@*">>, <<"*@h2">>], <<"p">>}},
        {"lookup", {lookup, <<"a@h1">>}},
        {"reservation", {reservation, <<"a@h1">>}},
        {"entries", {entries, <<"a@h2">>}},
        {"resolved-host", {resolved_host, <<"h2">>}},
        {"names-local-match", {names_here, <<"räbbit*"/utf8>>}},
        {"peers", peers},
        {"mappings", mappings},
        {"add-mapping", {add_mapping, <<"b@h2">>, <<"db">>, 8002}},
        {"add-mapping-no-host", {add_mapping, <<"b@h2">>, undefined, 65535}},
        {"remove-mapping", {remove_mapping, <<"b@h2">>}},
        {"add-late", {add_late, <<"b@h2">>, <<"db">>, 8002, 16#010203040506}},
        {"remove-late", {remove_late, <<"b@h2">>, 16#010203040506}},
        {"ping", ping},
        {"report", {cluster, <<"a@h1">>, {split, 9, [<<"b@h2">>], <<"refused">>}}},
        {"watch", {watch, <<"*">>, undefined}},
        {"watch-resume", {watch, <<"rabbit*@*">>, ?VERSION}},
        {"unwatch", {unwatch, ?ANSWERED}},
        {"cut", {cut, ?SIDES, false, stall, 600000}},
        {"cut-one-way", {cut, ?SIDES, true, stall, undefined}},
        {"cut-reset", {cut, ?SIDES, false, reset, 1000}},
        {"partition", {partition, [[<<"a@h1">>, <<"b@h1">>], [<<"h2">>]], false, reset, 100}},
        {"limit", {cut, ?SIDES, true, {limit, 50, 5, 500000}, 600000}},
        {"fix-rule", {fix_rule, ?RULE}},
        {"fix", {fix, ?SIDES}},
        {"fix-all", {fix, undefined}},
        {"cables", cables},
        {"connect", {connect, <<"b@h2">>}},
        {"listen", {listen, <<"b@h2">>, <<"a@h1">>}},
        {"route", {route, <<"b@h2">>, inet6}},
        {"register", {register, Registration}}
    ].

request_isGolden_test_() ->
    [
        {Name, ?_assertEqual(golden("request-" ++ Name), epmesh_codec:request(?NUMBER, Request))}
     || {Name, Request} <- requests()
    ].

%% The golden frame is for a hidden node with another protocol, which this client never sends.
registerAgain_carriesCreationAndSecret_test() ->
    <<Start:9/binary, Node:3/binary, Port:2/binary, 72, Versions:4/binary, 1, Rest/binary>> =
        golden("request-register-again"),
    Again = #{
        node => <<"a">>,
        port => 40001,
        highest => 6,
        lowest => 5,
        creation => 16#fedcba98,
        resume => ?ID_2
    },
    ?assertEqual(
        <<Start/binary, Node/binary, Port/binary, 77, Versions/binary, 0, Rest/binary>>,
        epmesh_codec:request(?NUMBER, {register, Again})
    ).

hello_hasTheGoldenFields_test() ->
    %% The golden hello offers versions 1 to 3, and has features.
    <<Length:16, 77, 1:16, 3:16, Node:6/binary, 6:16, "secret", 5:32>> = golden("hello"),
    ?assertEqual(
        <<(Length - 6):16, 77, 1:16, 1:16, Node/binary, 0:16, 18:32>>,
        epmesh_codec:hello(<<"a@h1">>, loopback)
    ).

tokenRequests_areGolden_test() ->
    ?assertEqual(golden("request-challenge"), epmesh_codec:request(?NUMBER, challenge)),
    ?assertEqual(golden("request-prove"), epmesh_codec:request(?NUMBER, {prove, <<"ab">>})),
    {answer, _, Challenge} = decoded("answer-challenge"),
    ?assertEqual({challenge, <<"/t">>, <<"n">>, <<"ab">>}, Challenge).

%% The peer's tests have the same values.
tokenProofs_haveTheKnownValues_test() ->
    Client = {{127, 0, 0, 1}, 50000},
    Peer = {{0, 0, 0, 0, 0, 0, 0, 1}, 4369},
    ?assertEqual(
        [<<"d2d17f90ecbd0fb8bd4f11d0846ac190">>, <<"632c5e6e4fb70b6c2cefa38b4e1ff744">>],
        [epmesh_operator:proof(S, <<"0123456789abcdef">>, <<"nonce">>, Client, Peer) || S <- "PC"]
    ).

warning_isRead_test() ->
    <<_:32, Frame/bits>> = golden("answer-warning"),
    {warning, Text, Lag} = epmesh_codec:decode(Frame),
    ?assertMatch(#{unreached := [<<"h2">>, <<"h3">>]}, Lag),
    ?assertMatch(<<"this peer cannot reach h2, h3. ", _/bits>>, Text).

stopQuery_andItsAnswer_areGolden_test() ->
    ?assertEqual(stop_query, decoded("stop-question")),
    ?assertEqual(golden("request-stopping"), epmesh_codec:request(?NUMBER, {stopping, true})).

left_isRead_test() ->
    ?assertEqual(left, decoded("left")).

shutdown_isRead_test() ->
    ?assertEqual(shutdown, decoded("shutdown")).

checkMapping_andItsAnswer_areGolden_test() ->
    Request = {check_mapping, <<"a@b">>, 16#80000001},
    ?assertEqual(golden("request-check-mapping"), epmesh_codec:request(?NUMBER, Request)),
    ?assertEqual({answer, 1, {leads_here, true}}, decoded("answer-check-mapping")).

problems_areGolden_test() ->
    Request = {problems, <<"a@b">>, [{cookie, <<"no">>, <<"do">>}]},
    ?assertEqual(golden("request-mistakes"), epmesh_codec:request(?NUMBER, Request)).

welcome_isRead_test() ->
    ?assertEqual(
        {welcome, #{
            version => 1,
            peer => ?ID_1,
            mesh => <<"epmesh">>,
            software => <<"0.1.0">>,
            ask_for_routes => false,
            through_peer => false,
            standalone => false,
            large_mesh => false
        }},
        decoded("welcome")
    ).

welcome_withRouteFeature_setsAskForRoutes_test() ->
    {ok, Frame, <<>>} = epmesh_codec:split(golden("welcome")),
    Start = binary:part(Frame, 0, byte_size(Frame) - 4),
    ?assertMatch(
        {welcome, #{ask_for_routes := true}}, epmesh_codec:decode(<<Start/binary, 1:32>>)
    ).

connect_isAnsweredWithoutABody_test() ->
    ?assertEqual({answer, ?ANSWERED, ok}, decoded("answer-connect")).

route_isRead_test() ->
    ?assertEqual(
        {answer, ?ANSWERED, {route, {{0, 0, 0, 0, 0, 0, 0, 1}, 40001}}}, decoded("answer-route")
    ).

lookup_isRead_test() ->
    {answer, ?ANSWERED, {found, {Node, Endpoint, Record}}} = decoded("answer-lookup"),
    ?assertEqual({<<"a@h1">>, {{10, 0, 0, 1}, 40001, 6}}, {Node, Endpoint}),
    ?assertEqual(
        #{
            node => <<"a@h1">>,
            address => {10, 0, 0, 1},
            port => 40001,
            version => 6,
            source => live,
            state => up,
            type => normal,
            host_is => verified,
            peer => ?ID_1,
            creation => 16#fedcba98,
            since => 1763637188123,
            conflicting => false,
            may_ask => true
        },
        epmesh_entry_codec:node_info(Record)
    ).

otherAddresses_areRead_test() ->
    {answer, ?ANSWERED, {found, {_, _, Record}}} = decoded("answer-lookup-other-addresses"),
    ?assertMatch(
        #{address := {10, 0, 0, 2}, other_addresses := [{10, 8, 0, 2}]},
        epmesh_entry_codec:node_info(Record)
    ).

hasOtherAddresses_agreesWithTheDecodedRecord_test() ->
    {_, _, {found, WithOthers}} = decoded("answer-lookup-other-addresses"),
    {_, _, {part, _, Names}} = decoded("answer-names"),
    [
        ?assertEqual(
            is_map_key(other_addresses, epmesh_entry_codec:node_info(Record)),
            epmesh_entry_codec:has_other_addresses(Record)
        )
     || {_, _, Record} <- [WithOthers | Names]
    ].

hostAddresses_markAnEntryAsInDoubt_test() ->
    {answer, ?ANSWERED, {part, false, [{_, _, Record}]}} = decoded("answer-entries"),
    ?assertMatch(#{host_addresses := [{10, 0, 0, 2}]}, epmesh_entry_codec:node_info(Record)),
    ?assert(epmesh_entry_codec:is_in_doubt(Record)),
    {answer, ?ANSWERED, {found, {_, _, Certain}}} = decoded("answer-lookup-other-addresses"),
    ?assertNot(epmesh_entry_codec:is_in_doubt(Certain)).

resolvedHost_isRead_test() ->
    ?assertEqual(
        {answer, ?ANSWERED, {resolved_host, [{10, 8, 0, 2}], false}},
        decoded("answer-resolved-host")
    ).

lookupOfNothing_isRead_test() ->
    ?assertEqual({answer, ?ANSWERED, {found, undefined}}, decoded("answer-lookup-nothing")).

namesByPattern_differFromThePeersExampleOnlyInTheScope_test() ->
    <<Start:9/binary, _Local, Rest/bits>> = golden("request-names-local-match"),
    Request = epmesh_codec:request(16#01020304, {names, <<"räbbit*"/utf8>>}),
    ?assertEqual(<<Start/binary, 0, Rest/binary>>, Request).

names_areRead_test() ->
    {answer, ?ANSWERED, {part, true, [A, B]}} = decoded("answer-names"),
    ?assertMatch({<<"a@h1">>, {{10, 0, 0, 1}, 40001, 6}, _}, A),
    ?assertMatch({<<"b@h2">>, {{16#2001, 16#db8, 0, 0, 0, 0, 0, 2}, 8002, 6}, _}, B).

peers_areRead_test() ->
    {answer, ?ANSWERED, {part, false, Peers}} = decoded("answer-peers"),
    ?assertEqual(
        [
            #{
                id => ?ID_1,
                hosts => [<<"h1">>, <<"h1.test">>],
                advertise => [<<"10.0.0.1">>, <<"2001:db8::1">>],
                state => up,
                self => true
            },
            #{id => ?ID_2, hosts => [], advertise => [], state => orphaned, self => false}
        ],
        Peers
    ),
    ?assertMatch(
        {answer, ?ANSWERED, {part, false, [#{id := ?ID_2, state := quarantined}]}},
        decoded("answer-peers-quarantined")
    ).

ruleWarnings_areRead_test() ->
    ?assertEqual(
        {answer, ?ANSWERED,
            {part, false, [
                {no_cable, <<"a@h1">>, <<"b@h2">>},
                {unattributed, <<"unknown@h1">>, <<"c@h2">>},
                {silent, <<"h3 (", (?ID_2)/binary, ")">>}
            ]}},
        decoded("answer-cut")
    ),
    ?assertEqual({answer, ?ANSWERED, {part, false, []}}, decoded("answer-fix")).

rules_areRead_test() ->
    ?assertEqual(
        {answer, ?ANSWERED,
            {part, false, [
                {silent, <<"h3">>}, {rule, ?RULE}, {remains, ?RULE, <<"*@h1 | *@h2: stall">>}
            ]}},
        decoded("answer-rule")
    ),
    ?assertMatch({_, _, {part, false, [{cut, #{rule := ?RULE}}]}}, decoded("answer-cables-rule")).

bandwidthLimits_areRead_test() ->
    {_, _, {part, false, [{cut, Cut}, {cable, Cable}]}} = decoded("answer-cables-limit"),
    ?assertMatch(#{low_to_high := {slow, 0, 0}, bandwidth_low_to_high := 500000}, Cut),
    ?assertMatch(#{to_source := {slow, 0, 0}, bandwidth_to_source := 500000}, Cable),
    ?assertNot(is_map_key(bandwidth_high_to_low, Cut)),
    ?assertNot(is_map_key(bandwidth_to_target, Cable)).

cables_areRead_test() ->
    {answer, ?ANSWERED, {part, true, [Cut, Cable, Silent]}} = decoded("answer-cables"),
    ?assertEqual(
        {cut, #{
            rule => ?RULE,
            low => <<"*@h2">>,
            high => <<"a@h1">>,
            low_to_high => {slow, 50, 5},
            high_to_low => stall,
            remaining => 599500,
            writer => <<"h1">>,
            since => 1763637188000
        }},
        Cut
    ),
    ?assertEqual(
        {cable, #{
            relay => <<"h1">>,
            source => <<"?@h1">>,
            target => <<"b@h2">>,
            state => broken,
            to_target => open,
            to_source => stall,
            age => 7000,
            bytes_to_target => 258,
            bytes_to_source => 65537
        }},
        Cable
    ),
    ?assertEqual({silent, <<"h3 (", (?ID_2)/binary, ")">>}, Silent).

mappings_areRead_test() ->
    {answer, ?ANSWERED, {part, false, Mappings}} = decoded("answer-mappings"),
    ?assertEqual(
        [
            #{
                node => <<"b@h2">>,
                host => <<"db.test">>,
                address => {10, 0, 0, 2},
                port => 8002,
                writer => <<"h1">>,
                since => 1763637188000,
                conflicts => [
                    #{address => {10, 0, 0, 3}, port => 8003, writer => undefined, since => 1}
                ]
            }
        ],
        Mappings
    ).

snapshot_isRead_test() ->
    ?assertMatch(
        {answer, ?ANSWERED,
            {watched, snapshot, true, ?VERSION, [{<<"a@h1">>, _, _}, {<<"b@h2">>, _, _}], []}},
        decoded("answer-watch-snapshot")
    ).

changes_areRead_test() ->
    ?assertMatch(
        {answer, ?ANSWERED,
            {watched, changes, false, ?VERSION, [{<<"a@h1">>, _, _}], [
                <<"c@h3">>, <<"räbbit@h3"/utf8>>
            ]}},
        decoded("answer-watch-changes")
    ).

registered_isRead_test() ->
    ?assertEqual(
        {answer, ?ANSWERED, {registered, 16#fedcba98, ?ID_2}}, decoded("answer-register")
    ).

done_isRead_test_() ->
    [
        ?_assertEqual({answer, ?ANSWERED, ok}, decoded(File))
     || File <- ["answer-add-mapping", "answer-unwatch"]
    ].

errors_areRead_test() ->
    ?assertEqual(
        {error, ?ANSWERED, outcome_unknown, <<"too slow">>}, decoded("answer-error")
    ),
    ?assertEqual({error, ?ANSWERED, taken, <<"a is taken">>}, decoded("answer-error-taken")).

unknownType_decodesAsUnknown_test() ->
    ?assertEqual({unknown, 200}, epmesh_codec:decode(<<200, 0:32>>)).

%% Every truncated answer is malformed: none crashes, and none passes as an answer.
shortBody_isMalformed_test_() ->
    [
        {File,
            ?_test([
                ?assertMatch({malformed, _}, epmesh_codec:decode(binary:part(Frame, 0, Length)))
             || Frame <- [frame(File)],
                Length <- lists:seq(5, byte_size(Frame) - 1),
                Length < required_bytes(Frame)
            ])}
     || File <- files("answer-") ++ files("welcome"),
        %% This client does not read the only field of this answer.
        File =/= "answer-removed",
        %% This client skips these answers, or all but their first field.
        not lists:any(
            fun(Prefix) -> is_prefix(Prefix, File) end,
            ["answer-" ++ It || It <- ["status", "readiness", "config", "events", "measure"]]
        )
    ].

readiness_saysWhetherThePeerHasJoined_test() ->
    ?assertEqual({answer, ?ANSWERED, {joined, false}}, decoded("answer-readiness")).

knowsMesh_matchesTheGoldenFiles_test() ->
    ?assertEqual(golden("request-knows-mesh"), epmesh_codec:request(?NUMBER, knows_mesh)),
    ?assertEqual({answer, ?ANSWERED, {knows_mesh, true}}, decoded("answer-knows-mesh")).

%% Later versions may append fields.
longerBody_isRead_test_() ->
    [
        {File, ?_assertEqual(decoded(File), epmesh_codec:decode(<<(frame(File))/binary, 1, 2, 3>>))}
     || File <- files("answer-") ++ files("welcome"),
        File =/= "answer-connect"
    ].

%% The answer to a connect request may end before its outcome.
required_bytes(<<181, _/binary>>) -> 5;
required_bytes(Frame) -> byte_size(Frame).

value_outOfRange_isMalformed_test() ->
    <<Before:9/binary, _Present, Rest/binary>> = golden("answer-lookup"),
    {ok, Frame, <<>>} = epmesh_codec:split(<<Before/binary, 2, Rest/binary>>),
    ?assertEqual({malformed, <<"present: 2 (expected: 0, 1)">>}, epmesh_codec:decode(Frame)).

text_notUtf8_isMalformed_test() ->
    Error = <<255, 0:32, 6:16, 1, 1:16, 16#ff>>,
    Expected = {malformed, <<"string of 1 bytes (expected: UTF-8)">>},
    ?assertEqual(Expected, epmesh_codec:decode(Error)).

split_byteByByte_takesEachFrameOnce_test() ->
    Stream = <<(golden("welcome"))/binary, (golden("answer-names"))/binary>>,
    ?assertEqual(
        [frame("welcome"), frame("answer-names")],
        frames(<<>>, binary_to_list(Stream), [])
    ).

frames(<<>>, [], Frames) ->
    lists:reverse(Frames);
frames(Buffer, Bytes, Frames) ->
    case epmesh_codec:split(Buffer) of
        {ok, Frame, Rest} -> frames(Rest, Bytes, [Frame | Frames]);
        more -> frames(<<Buffer/binary, (hd(Bytes))>>, tl(Bytes), Frames)
    end.

split_lengthBeyondLimits_isMalformed_test_() ->
    [
        ?_assertMatch({malformed, _}, epmesh_codec:split(<<Length:32>>))
     || Length <- [0, 4, 1048577, 16#ffffffff]
    ].

decoded(File) ->
    epmesh_codec:decode(frame(File)).

frame(File) ->
    {ok, Frame, <<>>} = epmesh_codec:split(golden(File)),
    Frame.

golden(Name) ->
    {ok, Text} = file:read_file(filename:join(directory(), Name ++ ".hex")),
    Lines = [hd(binary:split(Line, <<"#">>)) || Line <- binary:split(Text, <<"\n">>, [global])],
    Digits = [D || <<D>> <= iolist_to_binary(Lines), D > $\s],
    <<<<(list_to_integer([High, Low], 16))>> || [High, Low] <- pairs(Digits)>>.

pairs([High, Low | Rest]) -> [[High, Low] | pairs(Rest)];
pairs([]) -> [].

files(Prefix) ->
    Files = filelib:wildcard(Prefix ++ "*.hex", directory()),
    ?assertNotEqual([], Files),
    [filename:rootname(File) || File <- Files].

is_prefix(Prefix, Text) -> lists:prefix(Prefix, Text).

directory() ->
    filename:join(epmesh_tree:root(), "registry-node/api/src/test/resources/golden/session").
