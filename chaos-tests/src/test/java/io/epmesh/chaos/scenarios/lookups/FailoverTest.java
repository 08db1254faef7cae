package io.epmesh.chaos.scenarios.lookups;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import io.epmesh.chaos.programs.ScriptedNameServer;
import io.epmesh.chaos.programs.ScriptedNameServer.Behaviour;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Two hosts run a node with the same name, and the client's calls move from one to the other.
final class FailoverTest {
    /// Both peers list the address, because a host remembers those that it has lost.
    @Test
    void floatingAddress_leadsToTheHostThatHasIt() throws Exception {
        try (Hosts hosts = start()) {
            for (Host host : hosts.all()) {
                hosts.write(host, "hosts", "127.0.0.1 localhost\n10.213.77.100 vip\n");
            }
            new RecipeRun(hosts)
                    .follow(
                            Recipe.parse(
"""
```
h1$ epmesh start --key-file mesh.pem --join 10.0.0.2
h2$ epmesh start --key-file mesh.pem --join 10.0.0.1
h1$ ip address add 10.213.77.100/24 dev eth0
h1$ PLACE=h1 erl -sname app@vip
h1$ epmesh names
app@vip …
h1$ cat data/addresses || true
10.213.77.100
h1$ ip address delete 10.213.77.100/24 dev eth0
h2$ ip address add 10.213.77.100/24 dev eth0
h2$ PLACE=h2 erl -sname app@vip
h1$ epmesh names
app@vip 10.213.77.2:…loses a conflict
h1$ erl -sname a@h1 -hidden -epmd_module epmesh_epmd
a> rpc:call(app@vip, os, getenv, ["PLACE"]).
"h2"
h3$ epmesh start --key-file mesh.pem --join 10.0.0.1
h3$ erl -sname c@h3 -hidden -epmd_module epmesh_epmd
c> [It || {ok, #{conflicting := It}} <- [epmesh:lookup(app@vip)]].
[true]
c> rpc:call(app@vip, os, getenv, ["PLACE"]).
"h2"
```
"""));
        }
    }

    @Test
    void slowNameServer_movesTheCallsOfARunningNode() throws Exception {
        try (Hosts hosts = start();
                var dns = ScriptedNameServer.onLoopback(hosts.host(1), Behaviour.SLOW)) {
            hosts.write(hosts.host(1), "resolv.conf", dns.line());
            dns.publish(Map.of("svc", hosts.host(1).address()));
            RecipeRun run = new RecipeRun(hosts);
            run.follow(
                    Recipe.parse(
"""
```
h1$ epmesh start --key-file mesh.pem
h1$ PLACE=h1 erl -sname app@svc
h1$ epmesh names
app@svc …
h2$ epmesh start --key-file mesh.pem --join 10.0.0.1
h2$ PLACE=h2 erl -sname app@svc
h1$ epmesh names
app@svc 10.213.77.2:…loses a conflict
h1$ erl -sname a@h1 -hidden -epmd_module epmesh_epmd
a> rpc:call(app@svc, os, getenv, ["PLACE"]).
"h1"
```
"""));
            dns.publish(Map.of("svc", hosts.host(2).address()));
            run.follow(
                    Recipe.parse(
"""
```
a> disconnect_node(app@svc), rpc:call(app@svc, os, getenv, ["PLACE"]).
"h2"
```
"""));
        }
    }

    /// No peer may ask h2's node, so its entry stays. The name still resolves to h2.
    @Test
    void standbyWithTheHostName_getsTheCallsOfAHostThatIsDown() throws Exception {
        try (Hosts hosts = start()) {
            hosts.write(hosts.host(1), "hosts", "127.0.0.1 localhost\n10.213.77.2 h2\n");
            RecipeRun run = new RecipeRun(hosts);
            run.follow(
                    Recipe.parse(
"""
```
h1$ epmesh start --key-file mesh.pem --host-name h1,h2
h2$ epmesh start --key-file mesh.pem --join 10.0.0.1 --ask-nodes=false
h2$ PLACE=h2 erl -sname app@h2
h1$ epmesh names
app@h2 10.213.77.2:…
```
"""));
            hosts.cut(hosts.host(1), hosts.host(2));
            run.follow(
                    Recipe.parse(
"""
```
h1$ PLACE=h1 erl -sname app@h2
h1$ epmesh names
app@h2 10.213.77.1:…wins a conflict
h1$ erl -sname a@h1 -hidden -epmd_module epmesh_epmd
a> rpc:call(app@h2, os, getenv, ["PLACE"]).
"h1"
```
"""));
        }
    }

    private static Hosts start() throws Exception {
        Hosts hosts = Hosts.start(3);
        Workplace.of(hosts.host(1)).installClient();
        String keys = "h1$ epmesh keys new mesh.pem && scp mesh.pem h2: && scp mesh.pem h3:";
        new RecipeRun(hosts).follow(Recipe.parse("```\n" + keys + "\n```"));
        hosts.forgetNames();
        return hosts;
    }
}
