package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableJson;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.SortedRules;
import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.HelpText;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terms;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The command `cables`.
public record CablesCommand(PeerOptions peer) implements Command {
    private static final Comparator<CableEntry> ORDER =
            Comparator.comparing(CableEntry::peer, NaturalOrder.TEXTS)
                    .thenComparing(it -> it.cable().source(), NaturalOrder.TEXTS)
                    .thenComparing(it -> it.cable().target(), NaturalOrder.TEXTS);

    @Override
    public Usage usage() {
        return peer.usage("Lists cables, and what is cut or slowed.")
                .note(HelpText.CABLE)
                .note(
                        "SOURCE is the node that opened a cable. ON RESTART says"
                                + " whether it survives the restart of a peer. The cables of"
                                + " silent and orphaned peers are missing.")
                .example("epmesh cables");
    }

    @Override
    public int run() {
        return peer.sessions()
                .query(client -> {
                    CableList list = new RelayClient(client).cables();
                    List<PeerEntry> peers = client.peers();
                    List<PeerRef> orphaned = Status.orphaned(peers.iterator());
                    peer.output()
                            .print(
                                    () -> print(list, orphaned, silentRelays(list, peers)),
                                    out -> CableJson.cables(out, list, orphaned));
                    return ExitCode.OK;
                });
    }

    private static List<PeerEntry> silentRelays(CableList list, List<PeerEntry> peers) {
        return peers.stream()
                .filter(it -> it.relayPort() != 0)
                .filter(it ->
                        it.state() == PeerEntry.State.ORPHANED
                                || list.silent().stream()
                                        .anyMatch(label -> label.contains(it.id())))
                .toList();
    }

    /// The silent peers that have not been heard since a rule was made.
    private static String unconfirmed(RuleEntry rule, List<PeerEntry> silent) {
        Duration age = Duration.between(rule.when(), Instant.now());
        return silent.stream()
                .filter(it -> it.lastHeard().filter(time -> time.compareTo(age) < 0).isEmpty())
                .map(PeerEntry::name)
                .collect(Collectors.joining(","));
    }

    /// @param silent the peers with a relay that do not answer
    static Table table(List<RuleEntry> entries, List<PeerEntry> silent) {
        Table rules =
                new Table(
                        "ONE",
                        "OTHER",
                        "ONE SENDS",
                        "OTHER SENDS",
                        "TIME LEFT",
                        "BY",
                        "WHEN",
                        "RULE",
                        "UNCONFIRMED BY");
        for (RuleEntry cut : SortedRules.of(entries)) {
            List<String> sides = SortedRules.sides(cut);
            boolean isLowFirst = sides.getFirst().equals(cut.pair().low().toString());
            rules.row(
                    sides.getFirst(),
                    sides.getLast(),
                    (isLowFirst ? cut.lowToHigh() : cut.highToLow()).toString(),
                    (isLowFirst ? cut.highToLow() : cut.lowToHigh()).toString(),
                    cut.remaining().map(CablesCommand::seconds).orElse("ever"),
                    cut.writer(),
                    cut.when().truncatedTo(ChronoUnit.SECONDS).toString(),
                    cut.rule().toString(),
                    unconfirmed(cut, silent));
        }
        return rules;
    }

    private static Table cableTable(CableList list) {
        Table cables =
                new Table(
                        "RELAY",
                        "SOURCE",
                        "TARGET",
                        "STATE",
                        "TO TARGET",
                        "TO SOURCE",
                        "AGE",
                        "BYTES TO",
                        "BYTES FROM",
                        "ON RESTART");
        for (CableEntry entry : list.cables().stream().sorted(ORDER).toList()) {
            CableView cable = entry.cable();
            cables.row(
                    entry.peer(),
                    cable.source(),
                    cable.target(),
                    cable.state().name().toLowerCase(Locale.ROOT),
                    cable.treatment().toTarget().toString(),
                    cable.treatment().toSource().toString(),
                    seconds(cable.age()),
                    Long.toString(cable.bytesToTarget()),
                    Long.toString(cable.bytesToSource()),
                    cable.resumable() ? "survives" : "ends");
        }
        return cables;
    }

    private void print(CableList list, List<PeerRef> orphaned, List<PeerEntry> silentRelays) {
        PrintStream out = peer.terminal().out();
        Table rules = table(list.rules(), silentRelays);
        if (list.rules().isEmpty()) {
            out.println("nothing is cut or slowed");
        } else {
            rules.print(out);
        }
        out.println();
        if (list.cables().isEmpty()) {
            out.println(
                    "no cables: no connection between nodes passes through a relay. See 'epmesh help cut'");
        } else {
            cableTable(list).print(out);
        }
        Terms.explain(rules.cells(), peer.terminal());
        list.silent().stream()
                .sorted(NaturalOrder.TEXTS)
                .forEach(silent -> out.println("silent: " + Table.printable(silent)));
        for (PeerRef each : NaturalOrder.sorted(orphaned, PeerRef::name)) {
            out.printf(
                    "orphaned: %s (not answering, so its cables are not listed)%n",
                    Table.printable(each.name()));
        }
    }

    private static String seconds(Duration time) {
        return time.toSeconds() + "s";
    }
}
