package io.epmesh.chaos.scenarios.lookups;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import org.junit.jupiter.api.Test;

/// The Erlang client must not find a node or a host where plain Erlang would not.
final class WrongPlaceTest {
    /// RabbitMQ refuses to boot if its host lists its name.
    @Test
    void names_ofThisHost_leaveOutAMappedNodeThatHasStopped() throws Exception {
        follow(
"""
```
h1$ epmesh start --insecure-gossip
h1$ epmesh add-node rabbit@h1 25672 >/dev/null
h1$ eval "$(epmesh env --client)"
h1$ erl -sname a@h1
a> element(1, epmesh:lookup(rabbit@h1)).
ok
a> [[Name || {Name, _} <- element(2, net_adm:names(Host))] || Host <- [h1, localhost]].
[["a"],["a"]]
```
""");
    }

    @Test
    void localIpv4Node_onAHostThatAdvertisesOnlyIpv6_isReached() throws Exception {
        follow(
"""
```
h1$ ip address add fd00:213::1/128 dev lo nodad
h1$ epmesh start --insecure-gossip --advertise fd00:213::1
h1$ erl -sname app@h1
h1$ erl -sname a@h1 -epmd_module epmesh_epmd
a> net_adm:ping(app@h1).
pong
```
""");
    }

    @Test
    void mappedHost_resolvesToItsAddress_andToTheAliasOnlyWithForward() throws Exception {
        follow(
"""
```
h1$ epmesh start --insecure-gossip
h1$ epmesh add-node c@legacy 10.0.0.2:9100 && grep legacy data/hosts.forward
127.… legacy
h1$ eval "$(epmesh env --forward)"
h1$ erl -sname forwarded@h1
forwarded> element(1, element(2, inet:getaddr("legacy", inet))).
127
h1$ eval "$(epmesh env)"
h1$ erl -sname plain@h1
plain> {inet:getaddr("legacy", inet), inet_res:lookup("legacy", in, a)}.
{{ok,{10,213,77,2}},[{10,213,77,2}]}
h1$ erl -sname a@h1 -epmd_module epmesh_epmd
a> element(1, element(2, inet:getaddr("legacy", inet))).
10
h1$ echo '10.9.9.9 own' >own.hosts
h1$ printf '{hosts_file, "%s/own.hosts"}.\\n{lookup, [file, native]}.\\n' "$PWD" >own.inetrc
h1$ eval "$(ERL_INETRC=$PWD/own.inetrc epmesh env --client)"
h1$ erl -sname b@h1
b> element(1, element(2, inet:getaddr("legacy", inet))).
10
b> inet:getaddr("own", inet).
{ok,{10,9,9,9}}
```
""");
    }

    private static void follow(String recipe) throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            hosts.forgetNames();
            Workplace.of(hosts.host(1)).installClient();
            new RecipeRun(hosts).follow(Recipe.parse(recipe));
        }
    }
}
