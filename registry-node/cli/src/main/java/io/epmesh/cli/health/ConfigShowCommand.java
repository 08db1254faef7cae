package io.epmesh.cli.health;

import io.epmesh.api.config.Setting;
import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import java.util.List;

/// The command `config show`.
public record ConfigShowCommand(PeerOptions peer) implements Command {
    @Override
    public Usage usage() {
        return peer.usage("Shows the peer's configuration, and where each value comes from.")
                .example("epmesh config show");
    }

    @Override
    public int run() {
        return peer.sessions()
                .query(client -> {
                    List<Setting> settings = client.settings();
                    Table table = new Table("KEY", "VALUE", "ORIGIN");
                    settings.forEach(s -> table.row(s.key(), s.value(), s.origin()));
                    peer.output().table(table, out -> MeshJson.settings(out, settings));
                    return ExitCode.OK;
                });
    }
}
