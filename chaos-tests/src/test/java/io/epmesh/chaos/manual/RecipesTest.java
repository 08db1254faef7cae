package io.epmesh.chaos.manual;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.programs.RabbitMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs each command of the recipes for partitions exactly as written, on three hosts with ordinary
/// nodes.
final class RecipesTest {
    @SuppressWarnings("NullAway.Init") // set before each test
    private Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RecipeRun run;

    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(3);
        run = new RecipeRun(hosts);
    }

    /// Starts the peers and runs a section. The peers are not started in `@BeforeEach`, so that a
    /// skipped test does not pay for them.
    private void follow(Section section) throws Exception {
        run.follow(Section.PARTITION_SETUP.read());
        for (Host host : hosts.all()) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(host.api("peers").findParents("id")).hasSize(3));
        }
        run.follow(section.read());
    }

    @AfterEach
    void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("RecipesTest");
            hosts.close();
        }
    }

    @Test
    @Timed
    void mnesia() throws Exception {
        String lib = "halt(case code:lib_dir(mnesia) of {error, _} -> 1; _ -> 0 end).";
        assumeTrue(
                Commands.run("erl", "-noshell", "-eval", lib).exit() == 0,
                "Mnesia is not installed (Debian: erlang-mnesia)");
        follow(Section.PARTITION_MNESIA);
    }

    @Test
    @Timed
    void globalsGuard() throws Exception {
        follow(Section.PARTITION_GLOBAL);
    }

    @Test
    void rabbitMq() throws Exception {
        for (Host host : hosts.all()) {
            RabbitMq.installVersion4(host);
        }
        follow(Section.PARTITION_RABBITMQ);
    }
}
