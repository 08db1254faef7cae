package io.epmesh.cli;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

record VersionCommand(PeerOptions peer) implements Command {
    @Override
    public Usage usage() {
        return peer.usage(
                        "Shows the version of this command, of its Java, and of the peer if one answers.")
                .example("epmesh version");
    }

    @Override
    public int run() throws ConfigurationException {
        Map<String, String> versions = new LinkedHashMap<>();
        versions.put("version", SoftwareVersion.text());
        Optional<Welcome> welcome = welcome();
        welcome.ifPresent(w -> {
            versions.put("peer", w.peer());
            versions.put("peerVersion", w.software());
            versions.put("mesh", w.mesh());
        });
        String java = Runtime.version().toString();
        versions.put("java", java);
        Table table = new Table("", "VERSION", "PEER", "MESH");
        table.row("epmesh", SoftwareVersion.text(), "", "");
        welcome.ifPresent(w -> table.row("peer", w.software(), w.peer(), w.mesh()));
        table.row("java", java, "", "");
        peer.output().table(table, out -> MeshJson.texts(out, versions));
        return ExitCode.OK;
    }

    /// A peer that does not answer is not an error: only its version is left out.
    private Optional<Welcome> welcome() throws ConfigurationException {
        try (MeshClient client = peer.finder().openToRead()) {
            return Optional.of(client.welcome());
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }
}
