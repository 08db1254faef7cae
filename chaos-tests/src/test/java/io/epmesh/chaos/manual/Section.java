package io.epmesh.chaos.manual;

import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// The parts of the manual that tests run. Their pages and headings are in `manual-sections.txt`,
/// so that `PageCommandsTest` in the module `cli` can read them too.
public enum Section {
    README,
    TUTORIAL,
    RABBITMQ,
    RABBITMQ_DISCOVERY,
    EJABBERD,
    COUCHDB,
    PHOENIX,
    PHOENIX_DISCOVERY,
    JGROUPS_TCP,
    JGROUPS_ROUTER,
    ADDING_A_MAPPING,
    MEMBER_WITHOUT_A_PEER,
    FORWARDED_PORT,
    HTTP_CHANGES,
    FROM_EPMD,
    FROM_EPMDLESS,
    FROM_EPMDPXY,
    PARTITION_SETUP,
    PARTITION_MNESIA,
    PARTITION_RABBITMQ,
    PARTITION_GLOBAL;

    private static final String LIST = "chaos-tests/src/test/resources/manual-sections.txt";

    /// Reads the steps of this section from its page.
    public Recipe read() throws IOException {
        List<String> row =
                rows().stream()
                        .filter(it -> it.getFirst().equals(name()))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(LIST + " lacks " + name()));
        String page = row.get(1);
        String heading = row.get(2);
        return heading.equals("*") ? Recipe.read(page) : Recipe.read(page, heading);
    }

    static List<List<String>> rows() throws IOException {
        return Files.readAllLines(Peer.ROOT.resolve(LIST)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split("\t+", -1)))
                .toList();
    }
}
