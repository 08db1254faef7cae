%% Tests which address is dialled for a host that advertises its address in a LAN, and also has
%% one in a VPN and one in IPv6.
-module(epmesh_network_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LAN, {10, 0, 0, 2}).
-define(VPN, {10, 8, 0, 2}).
-define(IPV6, {16#fd00, 0, 0, 0, 0, 0, 0, 2}).

name_choosesOnlyAmongTheAddressesOfItsHost_test_() ->
    [
        ?_assertEqual(Dialled, epmesh_network:choose(Resolved, ?LAN, [?VPN, ?IPV6], Family))
     || {Resolved, Family, Dialled} <- [
            {[?VPN], inet, ?VPN},
            {[?LAN], inet, ?LAN},
            {[], inet, ?LAN},
            {[{10, 9, 9, 9}], inet, ?LAN},
            {[?VPN, ?LAN], inet, ?LAN},
            {[?IPV6, ?VPN], inet, ?VPN},
            {[?LAN, ?IPV6], inet6, ?IPV6},
            {[?VPN], inet6, ?VPN}
        ]
    ].

nameWithOnlyIpv6_doesNotMoveAnIpv4Caller_test() ->
    ?assertEqual(?LAN, epmesh_network:choose([?IPV6], ?LAN, [?VPN, ?IPV6], inet)).
