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
                    <infinispan><cache-container/></infinispan>                | gossip-stack = tcp
                    <infinispan><stack name="a"/></infinispan>                 | without stack.combine
                    <infinispan><stack-file path="a.xml"/></infinispan>        | names, a.xml
                    <server xmlns="urn:jboss:domain:20.0"><configs></configs>  | jgroups subsystem
                    <config><FD/><pbcast.FLUSH/></config>    | FD with <FD_ALL3/>, remove pbcast.FLUSH
                    <config><FD/><FD_ALL3/></config>                           | remove FD
                    <config><S3_PING/></config>                                | with aws.S3_PING
                    <config><JDBC_PING2 datasource_jndi_name="a"/></config>    | connection_url
                    <config><include file="absent.xml"/></config>              | /absent.xml, readable
                    """)
    void read_fileForAnotherProgram_namesTheNextStep(String text, String advice) {
        assertThatThrownBy(() -> read(text))
                .satisfies(
                        it -> assertThat(StackException.explain("", it).advice()).contains(advice));
    }

    @Test
    void include_existsNextToTheFileAndInTheJar_prefersTheLocalFile() throws IOException {
        String stack =
                """
                <config><!-- <infinispan> <include file="absent.xml"/> -->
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
    void variable_asKeycloakWritesIt_comesFromTheEnvironment() throws IOException {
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
