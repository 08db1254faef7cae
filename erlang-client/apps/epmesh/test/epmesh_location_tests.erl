%% The decisions of a lookup. Each row has exactly the facts that its decision may read, so the test
%% also fails if a lookup would send a request that it does not need, or send one twice.
-module(epmesh_way_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ENTRY, {<<"a@h">>, {{10, 0, 0, 1}, 4000, 6}, <<>>}).
-define(DIRECT, {ok, {10, 0, 0, 1}, 4000, 6}).
-define(LOOPBACK, {ok, {127, 0, 0, 1}, 4000, 6}).
-define(LISTENER, {{127, 0, 0, 1}, 5000}).
-define(AT_LISTENER, {ok, {127, 0, 0, 1}, 5000, 6}).

withoutAnEntry_test_() ->
    Container = #{peer => remote, is_tunnel => false},
    Neighbour = Container#{in_container => {{127, 0, 0, 1}, 4000, 6}},
    rows(undefined, [
        {"a forwarded peer", #{peer => forwarded}, proxy},
        {"a shell's tunnel", #{peer => local, is_tunnel => true}, by_host_name},
        {"a tunnel from a container", #{peer => remote, is_tunnel => true}, by_host_name},
        {"a node in this container", Neighbour#{is_relayed => false}, {dial, ?LOOPBACK}},
        {"a tool's own node", Container#{in_container => reserved}, {dial, {error, not_running}}},
        {"an unknown node", #{peer => local, is_tunnel => false, listing => unlisted}, unlisted},
        {"a name that means another node",
            #{peer => local, is_tunnel => false, listing => {outside, ?LOOPBACK}},
            {dial, ?LOOPBACK}},
        {"from a container", Container#{in_container => undefined, listing => unlisted}, unlisted}
    ]).

byTheRelay_test_() ->
    Carried = (listed(remote, required))#{is_carried => true},
    Neighbour = Carried#{in_container := {{127, 0, 0, 1}, 4000, 6}, is_relayed => true},
    Unusable = maps:remove(route, (routed(local, offered, none))#{direct := {error, nxdomain}}),
    rows(?ENTRY, [
        {"no relay", (listed(local, none))#{direct => ?DIRECT}, {dial, ?DIRECT}},
        {"a required relay", Carried, relay},
        {"a relayed node in this container", Neighbour, relay},
        {"an entry that the relay does not carry",
            (routed(remote, required, direct))#{is_carried => false}, {dial, ?DIRECT}},
        {"an entry without a usable address", Unusable, {dial, {error, nxdomain}}}
    ]).

byTheRoute_test_() ->
    Outage = {outage, target, {plain, ?LISTENER}},
    rows(?ENTRY, [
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
    Named = fun(Relay, Route) ->
        (listed(local, Relay))#{on_loopback := ?LOOPBACK, loopback_route => Route}
    end,
    Outage = {outage, own, direct},
    Elsewhere = Named(none, {plain, {{10, 0, 0, 1}, 4000}}),
    rows(?ENTRY, [
        {"on this loopback", Named(none, direct), {dial, ?LOOPBACK}},
        {"with a stream", Named(offered, {stream, ?LISTENER}), {stream, ?AT_LISTENER}},
        {"an outage with a relay", Named(offered, Outage), {outage, Outage, ?LOOPBACK}},
        {"an outage without a relay", Named(none, Outage), {dial, ?LOOPBACK}},
        {"on another host", Elsewhere#{direct => ?DIRECT}, {dial, ?DIRECT}},
        {"without a route", (Named(none, none))#{direct => ?DIRECT}, {dial, ?DIRECT}}
    ]).

listed(local, Relay) ->
    #{
        peer => local,
        is_tunnel => false,
        listing => {?ENTRY, Relay},
        on_loopback => {error, not_loopback}
    };
listed(remote, Relay) ->
    (listed(local, Relay))#{peer := remote, in_container => undefined}.

routed(Peer, Relay, Route) ->
    (listed(Peer, Relay))#{direct => ?DIRECT, route => Route}.

rows(Entry, Rows) ->
    [{Title, fun() -> check(Facts, {Way, Entry}) end} || {Title, Facts, Way} <- Rows].

check(Facts, Expected) ->
    put(unread, Facts),
    ?assertEqual(Expected, epmesh_way:choose(fun read/1)),
    ?assertEqual(#{}, erase(unread)).

read({reach, {Address, Port, Version}}) ->
    {ok, Address, Port, Version};
read({Name, _Argument}) ->
    read(Name);
read(Name) ->
    #{Name := Value} = Unread = get(unread),
    put(unread, maps:remove(Name, Unread)),
    Value.
