package io.epmesh.cli.mappings;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.Secrets;
import io.epmesh.api.json.MeshJson;
import io.epmesh.base.files.TextFile;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.mappings.ImportPlan.Action;
import io.epmesh.cli.mappings.MappingFile.Diagnostic;
import io.epmesh.cli.mappings.MappingFile.Row;
import io.epmesh.cli.nodes.NodeRows;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds the mappings of a file, if all of it is valid.
public final class MappingsImportCommand implements Command {
    /// Enough for the export of a mesh with the maximum number of mappings.
    private static final int MAX_MEBIBYTES = 48;

    private final PeerOptions peer;
    private String file = "";
    private boolean dryRun;

    public MappingsImportCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Adds or replaces the mappings of a file. Other mappings stay.")
                .flag(
                        List.of("--dry-run"),
                        "only check the file, and list what would change",
                        () -> dryRun = true)
                .operand(
                        "FILE",
                        "output of 'mappings --format json', lines of NODE [HOST:]PORT, or CSV with"
                                + " a header; - is standard input",
                        text -> file = text)
                .example("epmesh mappings import mappings.json --dry-run");
    }

    @Override
    public int run() throws IOException {
        MappingFile parsed = MappingFile.parse(read());
        if (!parsed.errors().isEmpty()) {
            return reject(parsed.errors());
        }
        return peer.query(client -> {
            client.extendDeadline();
            // Fetch the mappings before the peer list, because this request waits for the other
            // peers.
            List<MappingEntry> mappings = client.mappings();
            ImportPlan plan = new ImportPlan(parsed.rows(), client.peers(), mappings);
            if (client.warning().isPresent()) {
                plan.rewriteUnchanged();
            }
            return plan.errors().isEmpty() ? apply(plan, parsed.skipped()) : reject(plan.errors());
        });
    }

    private String read() {
        try (InputStream in = file.equals("-") ? System.in : new FileInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_MEBIBYTES << 20);
            if (in.read() >= 0) {
                throw new UsageException(
                        "%s: too large (expected: at most %d MiB; split it)"
                                .formatted(file, MAX_MEBIBYTES));
            }
            String text = TextFile.text(bytes);
            Secrets.refuseKey(text, "file " + file);
            return text;
        } catch (ConfigurationException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        } catch (FileNotFoundException e) {
            throw new UsageException("cannot read " + e.getMessage());
        } catch (IOException e) {
            throw new UsageException("%s: %s".formatted(file, e.getMessage()));
        }
    }

    private int reject(List<Diagnostic> errors) {
        errors.forEach(it -> report(it.position(), it.text()));
        peer.terminal().error("nothing was imported");
        return ExitCode.USAGE;
    }

    private void report(String position, String text) {
        peer.terminal().error("%s:%s: %s".formatted(file, position, text));
    }

    private int apply(ImportPlan plan, List<Diagnostic> notMappings) throws IOException {
        notMappings.forEach(it -> report(it.position(), it.text()));
        for (Row row : plan.rows(Action.SKIPPED)) {
            report(
                    row.position(),
                    "skipped %s, which belongs to %s: import the file there too"
                            .formatted(row.request().node(), row.writer().orElseThrow()));
        }
        if (!dryRun) {
            List<Row> rows = new ArrayList<>(plan.rows(Action.REPLACED));
            rows.addAll(plan.rows(Action.ADDED));
            ImportWriter writer = new ImportWriter(peer, rows);
            Optional<ImportWriter.Failure> failure = writer.run();
            writer.warning().ifPresent(peer::warn);
            if (failure.isPresent()) {
                peer.terminal().error(failure.get().text());
                peer.terminal()
                        .error(
                                "stopped after %d of %d changes; another import makes the rest"
                                        .formatted(writer.written(), rows.size()));
                return failure.get().exitCode();
            }
        } else if (peer.format == Format.TABLE) {
            plan.rows(Action.ADDED).forEach(row -> printDryRun("add", row.request()));
            plan.rows(Action.REPLACED).forEach(row -> printDryRun("replace", row.request()));
        }
        summarize(plan, notMappings.size());
        noteLoopback(plan);
        return ExitCode.OK;
    }

    private void noteLoopback(ImportPlan plan) {
        long count =
                Stream.of(Action.ADDED, Action.REPLACED)
                        .flatMap(action -> plan.rows(action).stream())
                        .filter(row -> row.request().sharesLoopback())
                        .count();
        if (count > 0) {
            peer.terminal()
                    .error(
                            "note: mappings to a loopback address: %d. Each host that uses them needs its own tunnel there"
                                    .formatted(count));
        }
    }

    private void printDryRun(String verb, MappingRequest request) {
        String endpoint = NodeRows.endpoint(request.address().orElseThrow(), request.port());
        peer.terminal()
                .out()
                .println(
                        Table.printable(
                                "would %s %s at %s".formatted(verb, request.node(), endpoint)));
    }

    private void summarize(ImportPlan plan, int notMappings) throws IOException {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Action action : Action.values()) {
            counts.put(action.name().toLowerCase(Locale.ROOT), plan.rows(action).size());
        }
        counts.merge("skipped", notMappings, Integer::sum);
        String text =
                counts.entrySet().stream()
                        .map(it -> it.getValue() + " " + it.getKey())
                        .collect(Collectors.joining(", "));
        peer.line(dryRun ? text + " (dry run)" : text, out -> MeshJson.counts(out, counts));
    }
}
