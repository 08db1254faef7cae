package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Fails if a page of the reference differs from what [Reference] makes of the program.
final class ReferenceTest {
    private static final String MARK =
            "<!-- ReferenceTest writes the rest of this page from the program. -->\n";
    private static final String RENEW =
            "mvn -pl :epmesh-cli -am test -Dtest=ReferenceTest -Dsurefire.failIfNoSpecifiedTests=false"
                    + " -Depmesh.reference.write=true";

    @Test
    void commands_areThoseOfTheHelp() throws IOException {
        check("commands.md", Reference.commands());
    }

    @Test
    void settings_areThoseOfTheHelp() throws IOException {
        check("configuration.md", Reference.settings());
    }

    private static void check(String name, String entries) throws IOException {
        Path page = Manual.ROOT.resolve("docs/reference").resolve(name);
        String text = Files.readString(page);
        assertThat(text).contains(MARK);
        String renewed = text.substring(0, text.indexOf(MARK)) + MARK + entries;
        if (Boolean.getBoolean("epmesh.reference.write")) {
            Files.writeString(page, renewed);
        }
        assertThat(page).as("stale; to renew it, run: " + RENEW).hasContent(renewed);
    }
}
