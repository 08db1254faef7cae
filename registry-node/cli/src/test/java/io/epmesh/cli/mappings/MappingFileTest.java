package io.epmesh.cli.mappings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.epmesh.base.files.TextFile;
import io.epmesh.cli.mappings.MappingFile.Row;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Parses the formats in which people keep lists of nodes by hand or in spreadsheets.
class MappingFileTest {
    private static final FullName NODE = FullName.parse("app@db1");

    private static List<MappingRequest> read(String text) throws IOException {
        MappingFile file = MappingFile.parse(text);
        assertThat(file.errors()).isEmpty();
        return file.rows().stream().map(Row::request).toList();
    }

    private static MappingRequest at(String host) {
        return new MappingRequest(
                NODE, new MappingValue(Optional.of(host), 9100, false, false), Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ";old@db1 1\n%old@db1 2\n  # old@db1 3\n\"#old@db1\",4\napp@db1 10.0.0.8:9100",
                "app@db1 10.0.0.8:9100 ; was 9000",
                "app@db1 10.0.0.8:9100 % was 9000",
                "app@db1 ; 10.0.0.8:9100",
                "app@db1 ; 10.0.0.8 ; 9100 ;;",
                "app@db1: 10.0.0.8:9100",
                "[brokers] ; ours\napp@db1 = 10.0.0.8:9100\n[spare]",
                "sep=;\napp@db1;10.0.0.8;9100",
                "# node port\n; node port\n;node port\napp@db1 10.0.0.8:9100",
                "node,address\r\napp@db1,10.0.0.8:9100\r\n",
                "Node,Host,Port\napp@db1,10.0.0.8,9100 # ours, for now\n,,\n;old@db1,h,1",
                "PORT;IP address;Node name\n9100;10.0.0.8;app@db1\n;1;h;old@db1\n1;h;#old@db1",
                "Node and port list\nBy ops@example.test,,\n\nname\thost\tport\napp@db1\t10.0.0.8\t9100",
                ";node;host;port\n;app@db1;10.0.0.8;9100,00\n;;old@db1;h;1\n; the end",
                "#,Node (name@host),Host,Port #\n1,app@db1,10.0.0.8:9100,9100.0",
                "note,node,team,host,port\n\"rack #2,\nold@db1,x,h,1 \"\"\",app@db1,ops,10.0.0.8,9100",
                "Node name  IP address  Port  Comment\n---\napp@db1  10.0.0.8  9100  in rack 2",
                "node host port override\napp@db1 10.0.0.8 9100",
                "| node | address |\n|---|---|\n| 'app@db1' | 10.0.0.8:9100 |",
                "node,port,note,host\napp@db1,9100,rack 19\" #3,10.0.0.8",
                "node,host,port\n\"app@db1\",\"10.0.0.8\",\"9100\" # the \"old\" one",
                "node,port\nport,host,node\n\"9100\", \"10.0.0.8\" ,\"app@db1\" # ours"
            })
    void parse_eachForm_givesTheSameMapping(String text) throws IOException {
        assertThat(read(text)).containsExactly(at("10.0.0.8"));
    }

    @Test
    void parse_hostAddressAndOverride_areEachOptional() throws IOException {
        String text =
                """
                app@db1 9100 ; --override
                node,host,address,port,override
                app@db1,,,9100,Yes
                app@db1,,2001:db8::8,9100
                app@db1,db,10.0.0.8,9100,no
                node port
                app@db1 9100 --override
                """;
        var overriding =
                new MappingRequest(
                        NODE,
                        new MappingValue(Optional.empty(), 9100, true, false),
                        Optional.empty());
        assertThat(read(text))
                .containsExactly(
                        overriding,
                        overriding,
                        at("2001:db8::8"),
                        new MappingRequest(
                                NODE,
                                new MappingValue(Optional.of("db"), 9100, false, false),
                                Optional.of("10.0.0.8")),
                        overriding);
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            quoteCharacter = '`',
            textBlock =
                    """
                    app@db1 10:9100                           => 1: host: '10' is an incomplete
                    app@db1,"9,100"                           => 1: host: '9' is an incomplete
                    [{"node":"a@b","address":"10","port":1}]  => 1:2: address: '10' is an incomplete
                    node,ip,port~app@db1,10.0.8,9100          => 2: host: '10.0.8' is an incomplete
                    app@db2:,9100                             => 1: node name: 'app@db2:'
                    //old@db1 9100                            => 1: node name: '//old@db1'
                    node=app@db1 9100                         => 1: node name: 'node=app@db1'
                    ;app@db1;9100                             => 1: the first ';' may start a comment
                    id,node,port~#1,app@db1,9100              => 2: '#1' may start a comment
                    Knoten,Port~app@db1,9100                  => or a header with node and port
                    app@db1 91000~node,port                   => 1: '91000'
                    node,host,Hostname,port                   => 1: the header has both 'host' and
                    node,server,port~app@db1,db2,9100         => 2: 'db2' in the column 'server'
                    node,,host,port~app@db1,db2,,9100         => 2: 'db2' in the column ''
                    node,address,port~app@db1,db2:1,2         => 2: app@db1 has the ports [2, 1]
                    node,address~app@db1,10                   => 2: app@db1 has no port
                    node,host,ip,port~a@b,10.0.0.1,10.0.0.2,1 => 2: hosts: [10.0.0.1, 10.0.0.2]
                    node,port~app@db1,9,100                   => 2: cells: 3 (expected: 2
                    node,port~app@db1 9100                    => separated by ','
                    node;port~;9100                           => 2: node name: ''
                    node,port~app@db1,9.000                   => 2: '9.000'
                    node port note override~app@db1 9100 yes  => 2: cells: 3 (expected: 4
                    node,port,override~app@db1,9100,maybe     => 2: override: 'maybe'
                    node,port,note~a@b,1,"open~c@d,2,"closed" => 2: a cell starts with "
                    """)
    void parse_whatIsAmbiguous_isRefusedWithItsCause(String lines, String cause)
            throws IOException {
        assertThat(MappingFile.parse(lines.replace('~', '\n')).errors())
                .map(it -> it.position() + ": " + it.text())
                .singleElement()
                .asString()
                .contains(cause);
    }

    @Test
    void parse_hugeLine_isRefusedBeforeItIsSplit() throws IOException {
        assertThat(MappingFile.parse("node,port\napp@db1,1" + ",".repeat(100_000)).errors())
                .singleElement()
                .asString()
                .contains("too long");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "node,hostname,private_ip,port~app@db1,db1,10.0.0.8,9100 | column 'private_ip'",
                "node,host,port,net~app@db1,db1,9100,10.0.0.8/24 | column 'net'",
                "node,host,port,dist_port~app@db1,db1,22,9100 | column 'dist_port'",
                "node,port,note~app@db1,1,\"a~b@db1,2,b~c@db1,3,c\" | line 3, which looks like a row",
                "app@db1 0.0.0.0:9100 | all addresses"
            })
    void parse_ambiguousRow_isRefused(String lines, String error) throws IOException {
        assertThat(MappingFile.parse(lines.replace('~', '\n')).errors())
                .singleElement()
                .asString()
                .contains(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"Node\nname\",Address,\"Port\r\n(TCP)\"\napp@db1,10.0.0.8,9100",
                "node,host,port,note\napp@db1,10.0.0.8,9100,\"ask\nops@example.com about 42\"",
                "node,host,port,note\napp@db1,10.0.0.8,9100,\"ask\nops@example.com, then Bob\"",
                "node,address,port,peer,hostIs\napp@db1,10.0.0.8,9100,10.0.0.1,verified",
                "id,node,host,port,support,old_ip\n7,app@db1,10.0.0.8,9100,24,10.0.0.8"
            })
    void parse_lineBreaksInCellsOrHarmlessColumns_areAccepted(String text) throws IOException {
        assertThat(read(text)).containsExactly(at("10.0.0.8"));
    }

    @Test
    void parse_hugeJsonEntry_isRefusedBeforeItIsRead() throws IOException {
        String text = "[{\"items\":[" + "{\"a\":1},".repeat(200_000) + "{}]}]";
        assertThat(MappingFile.parse(text).errors())
                .singleElement()
                .asString()
                .contains("more than 1 MiB");
    }

    @Test
    void parse_jsonLongerThanTheParsersBuffer_hasEveryEntry() throws IOException {
        String entry = "{\"node\": \"app@db1\", \"host\": \"10.0.0.8\", \"port\": 9100}";
        String text = "[" + (entry + ",\n ").repeat(4_999) + entry + "]";
        assertThat(read(text)).hasSize(5_000).containsOnly(at("10.0.0.8"));
    }

    /// The largest backup of mappings takes a fifth of a command's heap.
    @Test
    void read_largeFile_allocatesLittleMoreThanItsBytesAndItsText() throws Exception {
        int size = 4 << 20;
        InputStream in = new ByteArrayInputStream("a".repeat(size).getBytes(UTF_8));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        int length = TextFile.read(in, size).length();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(4L * size);
        assertThat(length).isEqualTo(size);
    }
}
