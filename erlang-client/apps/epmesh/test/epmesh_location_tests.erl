%% The decisions of a lookup, and of the relay's callback. Each row has exactly the facts that its
%% decision may read, so the test also fails if a lookup would send a request that it does not need,
%% or send one twice.
-module(epmesh_location_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ENTRY, {<<"a@h">>, {{10, 0, 0, 1}, 4000, 6}, <<>>}).
-define(DIRECT, {ok, {10, 0, 0, 1}, 4000, 6}).
-define(LOOPBACK, {ok, {127, 0, 0, 1}, 4000, 6}).
-define(LISTENER, {{127, 0, 0, 1}, 5000}).
-define(AT_LISTENER, {ok, {127, 0, 0, 1}, 5000, 6}).

withoutAnEntry_test_() ->
    Host = #{peer => local, is_fixed_port => false},
    Container = #{peer => remote, is_fixed_port => false},
    Endpoint = {{127, 0, 0, 1}, 4000, 6},
    rows([
        {"a forwarded peer", #{peer => forwarded}, behind_peer},
        {"a shell's fixed port", Host#{is_fixed_port := true}, fixed_port},
        {"a fixed port from a container", Container#{is_fixed_port := true}, fixed_port},
        {"a node in this container", Container#{in_container => Endpoint, is_relayed => false},
            {in_container, Endpoint}},
        {"a tool's own node", Container#{in_container => reserved}, not_running},
        {"an unknown node", Host#{listing => unlisted}, unlisted},
        {"a name that means another node", Host#{listing => {outside, ?LOOPBACK}},
            {outside, ?LOOPBACK}},
        {"from a container", Container#{in_container => undefined, listing => unlisted}, unlisted}
    ]).

callback_thatFails_failsTheLookup_test_() ->
    Lookup = #{node => <<"a@h">>, host => "h", family => inet, purpose => connection},
    [
        ?_assertError(broken, epmesh_lookup:address(Location, Lookup, fun(_) -> error(broken) end))
     || Location <- [behind_peer, {listed, ?ENTRY, required}, {listed, ?ENTRY, offered}]
    ].

byTheRelay_test_() ->
    Carried = (listed(remote, required))#{is_carried => true},
    Beside = Carried#{in_container := {{127, 0, 0, 1}, 4000, 6}, is_relayed => true},
    Unusable = maps:remove(route, (routed(local, offered, none))#{direct := {error, nxdomain}}),
    rows([
        {"no relay", listed(local, none), {listed, ?ENTRY, none}},
        {"a required relay", Carried, relay},
        {"a relayed node in this container", Beside, relay},
        {"an entry that the relay does not carry",
            (routed(remote, required, direct))#{is_carried => false}, {dial, ?DIRECT}},
        {"an entry without a usable address", Unusable, {dial, {error, nxdomain}}}
    ]).

byTheRoute_test_() ->
    Outage = {outage, target, {plain, ?LISTENER}},
    rows([
        {lists:flatten(io_lib:format("~w", [{Peer, Route}])), routed(Peer, offered, Route), Way}
     || {Peer, Route, Way} <- [
            {local, direct, {dial, ?DIRECT}},
            {local, none, {dial, {error, no_way}}},
            {local, {plain, ?LISTENER}, {dial, ?AT_LISTENER}},
            {local, {plain, {{10, 0, 0, 1}, 4000}}, {dial, ?DIRECT}},
            {local, {stream, ?LISTENER}, {stream, ?AT_LISTENER}},
            {local, {last, ?LISTENER}, {stream, ?AT_LISTENER}},
            {local, Outage, {outage, Outage, ?DIRECT}},
            {remote, Outage, {dial, ?AT_LISTENER}},
            {remote, {outage, own, direct}, {dial, ?DIRECT}}
        ]
    ]).

loopbackName_test_() ->
    Named = fun(Route) ->
        (listed(local, offered))#{on_loopback := ?LOOPBACK, loopback_route => Route}
    end,
    Outage = {outage, own, direct},
    Plain = fun(Answer) -> (listed(local, none))#{on_loopback := ?LOOPBACK, route => Answer} end,
    Here = {on_loopback, ?ENTRY, ?LOOPBACK},
    Elsewhere = {{10, 0, 0, 1}, 4000},
    rows([
        {"on this loopback", Plain({ok, {route, {{127, 0, 0, 1}, 4000}}}), Here},
        {"a peer that refuses to say", Plain({error, {not_allowed, <<>>}}), Here},
        {"an outage without a relay", Plain({error, no_peer}), Here},
        {"on another host", Plain({ok, {route, Elsewhere}}), {listed, ?ENTRY, none}},
        {"without a route", Plain({ok, {route, undefined}}), {listed, ?ENTRY, none}},
        {"with a stream", Named({stream, ?LISTENER}), {stream, ?AT_LISTENER}},
        {"an outage with a relay", Named(Outage), {outage, Outage, ?LOOPBACK}},
        {"on another host with a relay",
            (Named({plain, Elsewhere}))#{direct => ?DIRECT, route => direct}, {dial, ?DIRECT}}
    ]).

listed(local, Relay) ->
    #{
        peer => local,
        is_fixed_port => false,
        listing => {listed, ?ENTRY, Relay},
        on_loopback => {error, not_loopback}
    };
listed(remote, Relay) ->
    (listed(local, Relay))#{peer := remote, in_container => undefined}.

routed(Peer, Relay, Route) ->
    (listed(Peer, Relay))#{direct => ?DIRECT, route => Route}.

rows(Rows) ->
    [{Title, fun() -> check(Facts, Expected) end} || {Title, Facts, Expected} <- Rows].

check(Facts, Expected) ->
    put(unread, Facts),
    #{shares_host := SharesHost} = Situation = epmesh_situation:facts(read(peer)),
    Location = #{
        is_relayed => fun(_Port) -> read(is_relayed) end,
        on_loopback => fun(_Entry) -> read(on_loopback) end
    },
    Decision =
        case epmesh_location:locate(Situation, maps:merge(facts(), Location)) of
            {listed, ?ENTRY, Relay} when Relay =/= none ->
                epmesh_route:choose(Relay, SharesHost, facts());
            Other ->
                Other
        end,
    ?assertEqual(Expected, Decision),
    ?assertEqual(#{}, erase(unread)).

facts() ->
    Names = [
        is_fixed_port, in_container, listing, on_loopback, is_carried, direct, loopback_route, route
    ],
    Reach = fun({Address, Port, Version}) -> {ok, Address, Port, Version} end,
    maps:from_list([{reach, Reach} | [{Name, fun() -> read(Name) end} || Name <- Names]]).

read(Name) ->
    #{Name := Value} = Unread = get(unread),
    put(unread, maps:remove(Name, Unread)),
    Value.
