package io.epmesh.chaos.scenarios.lookups;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import org.junit.jupiter.api.Test;

/// When a mapped node has stopped, the local peer answers in place of the epmd of that node's host.
/// It must still find the host's other, unmapped nodes. Here h2 runs Erlang's epmd, and only a
/// mapping gives h2 the name `legacy`. A node with the client resolves that name to h2, and so
/// lists all names of its epmd, as plain Erlang does.
final class StoppedMappedNodeTest {
    @Test
    void stoppedMappedNode_hidesNoOtherNodeOfItsHost() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            hosts.forgetNames();
            Workplace.of(hosts.host(1)).installClient();
            new RecipeRun(hosts)
                    .follow(
                            Recipe.parse(
"""
```
h1$ epmesh start --insecure-gossip
h2$ erl -sname other@legacy
h2$ erl -sname stranger@gateway
h1$ epmesh add-node stopped@legacy 10.0.0.2:9100 && grep legacy data/hosts.forward
127.… legacy
h1$ eval "$(epmesh env --forward)"
h1$ erl -sname a@h1
a> net_adm:ping(other@legacy).
pong
a> lists:sort([Name || {Name, _} <- element(2, net_adm:names(legacy))]).
["other","stopped"]
h1$ eval "$(epmesh env)"
h1$ erl -sname client@h1 -epmd_module epmesh_epmd
client> [Name || {Name, _} <- element(2, net_adm:names(legacy))].
["other","stopped","stranger"]
h1$ epmesh doctor other@legacy
…other@legacy answers there…
a> erl_epmd:port_please(stranger, legacy).
noport
h2$ erl -sname stopped@legacy -start_epmd false -erl_epmd_port 9100
a> net_adm:ping(stopped@legacy).
pong
```
"""));
        }
    }
}
