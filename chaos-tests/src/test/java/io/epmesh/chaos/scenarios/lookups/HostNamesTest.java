package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.HEALTHY;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.SERVFAIL;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import io.epmesh.chaos.programs.ScriptedNameServer;
import org.junit.jupiter.api.Test;

/// Tests how the nodes of h1 resolve host names while nodes on h2 use those names and DNS fails.
/// When it works, DNS returns 10.9.9.9 for `db.corp.test` and `www.corp.test`.
final class HostNamesTest {
    @Test
    void dnsNames_areNotOverriddenByNodes_evenDuringADnsOutage() throws Exception {
        try (Hosts hosts = Hosts.start(2);
                ScriptedNameServer dns = new ScriptedNameServer(hosts.host(2), 53, HEALTHY)) {
            hosts.forgetNames();
            hosts.write(hosts.host(1), "resolv.conf", dns.line());
            hosts.write(hosts.host(1), "hosts", "127.0.0.1 localhost\nfd00::2 h2\n");
            RecipeRun run = new RecipeRun(hosts);
            follow(
                    run,
"""
h1$ epmesh start --insecure-gossip --join 10.0.0.2
h2$ epmesh start --insecure-gossip --join 10.0.0.1
h1$ epmesh add-node m@www.corp.test 10.0.0.2:9100
h1$ eval "$(epmesh env)"
h1$ erl -sname a@h1
a> [element(2, inet:getaddr(h2, Family)) || Family <- [inet, inet6]].
[{10,213,77,2},{64768,0,0,0,0,0,0,2}]
h2$ erl -sname y@legacy
h1$ grep legacy data/hosts
10.213.77.2 legacy
h1$ epmesh add-node y@legacy 10.0.0.2:9100 && grep legacy data/hosts.forward
127.… legacy
h1$ ^C
""");
            dns.behave(SERVFAIL);
            follow(
                    run,
"""
h2$ erl -name x@db.corp.test
h2$ epmesh names
x@db.corp.test …
h1$ epmesh start --insecure-gossip --join 10.0.0.2
h1$ epmesh wait && epmesh add-node n@new.corp.test 10.0.0.2:9100
h1$ echo $(grep -o '[a-z]*.corp.test' data/hosts.forward)
new.corp.test
""");
        }
    }

    private static void follow(RecipeRun run, String lines) throws Exception {
        run.follow(Recipe.parse("```\n" + lines + "```\n"));
    }
}
