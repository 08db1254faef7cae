package io.epmesh.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnitTextTest {
    @Test
    void rehearsal_ofThePackagedUnit_keepsTheSandbox_andStartsNothingElse() throws IOException {
        assertThat(rehearsal(""))
                .contains("User=epmesh", "ProtectSystem=strict", "CapabilityBoundingSet=")
                .filteredOn(it -> it.matches("(Exec|Type|Restart=|Requires|Wanted|Also).*"))
                .containsExactly(
                        "ExecStart=/usr/lib/epmesh/bin/epmesh rehearse-start --config"
                                + " /etc/epmesh.conf --stop-on-kill=false",
                        "Type=oneshot");
    }

    @Test
    void rehearsal_withDropIn_hasItsSettingsAndFlags() throws IOException {
        String dropIn =
                """
                # /etc/systemd/system/epmesh.service.d/local.conf
                [Unit]
                OnFailure=page.service
                [Service]
                Environment = A=%d/key \\
                # a comment within a value
                B=%N C=%%n
                ExecStartPre=/bin/touch /file
                ExecStart=
                ExecStart=/usr/bin/epmesh start --join "$SEEDS"
                """;

        assertThat(rehearsal(dropIn))
                .contains(
                        "Environment=A=%d/key  B=epmesh C=%%n",
                        "ExecStart=/usr/bin/epmesh rehearse-start --join \"$SEEDS\"")
                .noneMatch(it -> it.matches("(OnFailure|ExecStartPre|ExecStart=/usr/lib).*"));
        assertThat(unit(dropIn).hasPreparation()).isTrue();
        assertThat(unit(dropIn + "ExecStartPre=").hasPreparation()).isFalse();
    }

    @Test
    void conditionTest_hasTheAssertionsAndConditions_andNoDependency() throws IOException {
        String dropIn = "[Unit]\nConditionPathExists = /etc/%N.on\nRequires=other.service";
        assertThat(unit(dropIn).conditionTest(Path.of("/out")).lines())
                .contains(
                        "AssertPathExists=!/etc/epmesh.failed",
                        "ConditionPathExists = /etc/epmesh.on")
                .noneMatch(it -> it.startsWith("Requires"));
    }

    @Test
    void start_ofAShellCommand_isUnknown() throws IOException {
        assertThat(unit("[Service]\nExecStart=\nExecStart=/bin/sh -c 'epmesh start'").start())
                .isEmpty();
    }

    @Test
    void stateDirectories_addUp_untilTheyAreReset() throws IOException {
        assertThat(unit("[Service]\nStateDirectory=%N-more \"b:link\"").stateDirectories())
                .containsExactlyInAnyOrder("epmesh", "epmesh-more", "b");
        assertThat(unit("[Service]\nStateDirectory=\nStateDirectory=a").stateDirectories())
                .containsExactly("a");
    }

    private static List<String> rehearsal(String dropIn) throws IOException {
        return unit(dropIn).rehearsal(Path.of("/in"), Path.of("/out")).lines().toList();
    }

    private static UnitText unit(String dropIn) throws IOException {
        Path packaged = Checkout.file("packaging/systemd/epmesh.service");
        return UnitText.parse(Files.readString(packaged) + dropIn);
    }
}
