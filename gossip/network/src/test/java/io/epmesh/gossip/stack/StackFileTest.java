package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.gossip.stack.StackFile.Layer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackFileTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    <infinispan><cache-container/></infinispan>  | one <config> element
                    <config><FD/><pbcast.FLUSH/></config>        | correct the name
                    <config><include file="absent.xml"/></config> | /absent.xml, readable
                    """)
    void read_unusableFile_namesTheNextStep(String text, String advice) {
        assertThatThrownBy(() -> read(text))
                .satisfies(
                        it -> assertThat(StackException.explain("", it).advice()).contains(advice));
    }

    @Test
    void include_existsNextToTheFileAndInTheJar_prefersTheLocalFile() throws IOException {
        String stack =
                """
                <config><!-- <include file="absent.xml"/> -->
                <include port_range="3" file="${unset:tcp-default.xml}"/><TCPPING/><pbcast.GMS/></config>
                """;
        assertThat(read(stack).getFirst().attributes()).containsEntry("bind_port", "7800");

        Files.writeString(
                directory.resolve("tcp-default.xml"),
                "<?xml version=\"1.0\"?><config><TCP bind_port=\"7\"/></config>");
        assertThat(read(stack).getFirst().attributes())
                .isEqualTo(Map.of("bind_port", "7", "port_range", "3"));
    }

    @Test
    void variable_withEnvPrefix_comesFromTheEnvironment() throws IOException {
        String stack =
                "<config><TCP a=\"${env.PATH:x}\" b=\"${env.UNSET:y}\"/><TCPPING/><pbcast.GMS/></config>";
        assertThat(read(stack).getFirst().attributes())
                .containsEntry("a", System.getenv("PATH"))
                .containsEntry("b", "y");
    }

    private List<Layer> read(String text) throws IOException {
        return StackFile.read(Files.writeString(directory.resolve("stack.xml"), text).toString());
    }
}
