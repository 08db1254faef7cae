package io.epmesh.chaos.scenarios.lookups;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import io.epmesh.chaos.programs.ScriptedNameServer;
import io.epmesh.chaos.programs.ScriptedNameServer.Behaviour;
import org.junit.jupiter.api.Test;

/// h1 and h2 share a second network, which may be a VPN. h3 uses the peer of h1, and like a
/// container it cannot see that network.
final class SilentNameServerTest {
    @Test
    void callerWithoutAPeer_doesNotGuessTheNetwork() throws Exception {
        try (Hosts hosts = Hosts.start(3);
                var dns = new ScriptedNameServer(hosts.host(3), 53, Behaviour.DEAD)) {
            Workplace.of(hosts.host(1)).installClient();
            hosts.forgetNames();
            hosts.write(hosts.host(1), "resolv.conf", dns.line());
            hosts.write(hosts.host(3), "resolv.conf", dns.line());
            RecipeRun run = new RecipeRun(hosts);
            run.follow(
                    Recipe.parse(
"""
```
h1$ epmesh keys new mesh.pem && scp mesh.pem h2:
h1$ ip address add 10.101.0.1/24 dev eth0
h2$ ip address add 10.101.0.2/24 dev eth0
h1$ epmesh start --key-file mesh.pem --gossip-address 10.0.0.1 --mesh-read-allow any
h2$ epmesh start --key-file mesh.pem --join 10.0.0.1
h2$ erl -sname db@h2
h3$ EPMESH_PEER=10.0.0.1 erl -sname a@h3 -hidden -epmd_module epmesh_epmd
a> [It || {ok, #{other_addresses := It}} <- [epmesh:lookup(db@h2)]].
[[{10,101,0,2}]]
a> net_adm:ping(db@h2).
pang
```
"""));
            dns.behave(Behaviour.HEALTHY);
            run.follow(Recipe.parse("```\na> net_adm:ping(db@h2).\npong\n```"));
        }
    }
}
