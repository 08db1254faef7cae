package io.epmesh.chaos.scenarios.lookups;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Unmodified nodes with `epmesh env`, on hosts that know no name but their own.
final class OrdinaryNodesTest {
    @Test
    void mesh_addsNames_andLeavesThoseOfTheSystemAlone() throws Exception {
        assumeTrue(
                Commands.run("sh", "-c", "command -v dnsmasq").exit() == 0,
                "dnsmasq is not installed (Debian: dnsmasq-base)");
        try (Hosts hosts = Hosts.start(3)) {
            hosts.forgetNames();
            RecipeRun run = new RecipeRun(hosts);
            useServer(hosts, 2);
            start(run);
            boundNode_isReachedAtItsAddress(run);
            hostWithEpmd_isReachedWithoutTheRelay(run);
            hostsFile_systemResolvesANameNowOrLater_omitsThatName(run, hosts);
            systemNames_comeFrom(run, 2);
            useServer(hosts, 3);
            systemNames_comeFrom(run, 3);
            follow(run, "h1$ grep -c 127,0,0,3 data/inetrc\n1\nh1$ ^C\n");
            systemNames_comeFrom(run, 2);
        }
    }

    /// Gives h1 a name server at 127.0.0.N. It resolves `db.corp.test` to 10.9.9.N, although a peer
    /// of the mesh claims that host name too.
    private static void useServer(Hosts hosts, int n) throws IOException {
        String command =
"""
dnsmasq -C /dev/null --pid-file= -R -h -z -a 127.0.0.N --local=/#/ \
--host-record=db.corp.test,10.9.9.N --mx-host=corp.test,mxN.corp.test \
--srv-host=_x._tcp.corp.test,db.corp.test,N\
""";
        hosts.host(1).run(command.replace("N", "" + n).split(" ")).orFail();
        hosts.write(
                hosts.host(1),
                "resolv.conf",
                "search corp.test\nnameserver 127.0.0.%d\n".formatted(n));
    }

    private static void start(RecipeRun run) throws Exception {
        follow(
                run,
"""
h2$ ip address add 10.213.77.102/24 dev $(ip route | cut -d ' ' -f 3)
h1$ epmesh start --insecure-gossip --join 10.0.0.2
h2$ epmesh start --insecure-gossip --join 10.0.0.1 --host-name h2,db.corp.test
h1$ echo '{lookup,["file","native"]}. {host,{10,8,8,8},["own"]}.' >own
h1$ eval "$(ERL_INETRC=own epmesh env)"
h1$ erl -sname a -mode embedded
""");
    }

    private static void boundNode_isReachedAtItsAddress(RecipeRun run) throws Exception {
        follow(
                run,
"""
h2$ erl -sname b@second -kernel inet_dist_use_interface '{10,213,77,102}'
a> inet_res:lookup("b.epmesh.internal", in, a).
[{10,213,77,102}]
a> net_adm:ping(b@second).
pong
""");
    }

    private static void hostWithEpmd_isReachedWithoutTheRelay(RecipeRun run) throws Exception {
        follow(
                run,
"""
h3$ erl -sname c -hidden -kernel inet_dist_listen_min 9100
h1$ epmesh add-node c@h3 10.0.0.3:9100
a> {inet:getaddr(h3, inet), net_adm:ping(c@h3)}.
{{ok,{10,213,77,3}},pong}
""");
    }

    private static void hostsFile_systemResolvesANameNowOrLater_omitsThatName(
            RecipeRun run, Hosts hosts) throws Exception {
        follow(
                run,
"""
h1$ epmesh add-node d@later 10.0.0.3:9200 && grep -q ' later$' data/hosts
a> {ok, {10,9,9,2}} = inet:getaddr("db.corp.test", inet).
""");
        hosts.write(
                hosts.host(1), "hosts", "127.0.0.1 localhost\n10.213.77.1 h1\n10.7.7.7 later\n");
        follow(run, "a> inet:getaddr(later, inet).\n{ok,{10,7,7,7}}\n");
    }

    private static void systemNames_comeFrom(RecipeRun run, int server) throws Exception {
        follow(
                run,
"""
a> inet_res:lookup("corp.test", in, mx).
[{1,"mxN.corp.test"}]
a> inet_res:lookup("_x._tcp.corp.test", in, srv).
[{0,0,N,"db.corp.test"}]
a> inet_res:getbyname("db", a).
{ok,…[{10,9,9,N}]}}
a> {inet:getaddr(own, inet), inet_res:resolve("none.corp.test", in, a)}.
{{ok,{10,8,8,8}},{error,nxdomain}}
"""
                        .replace("N", "" + server));
    }

    private static void follow(RecipeRun run, String lines) throws Exception {
        run.follow(Recipe.parse("```\n" + lines + "```\n"));
    }
}
