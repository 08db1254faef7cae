package io.epmesh.cli.mappings;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.Secrets;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.files.TextFile;
import io.epmesh.cli.command.Arguments;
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
import io.epmesh.cli.terminal.Progress;
import io.epmesh.gossip.Limits;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds the mappings of a file, if all of it is valid.
public final class MappingsImportCommand implements Command {
    /// Enough for the export of a mesh with the maximum number of mappings.
    private static final int MAX_BYTES = 48 << 20;

    private final PeerOptions peer;
    private String file = "";
    private boolean dryRun;
    private Optional<Glob> prune = Optional.empty();

    public MappingsImportCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Adds or replaces the mappings of a file. Others stay, unless pruned.")
                .option(
                        "--prune",
                        "PATTERN",
                        "also remove the mappings that match, such as '*' or 'db@*', and are not in the file",
                        text -> prune = Optional.of(Arguments.checked(() -> Glob.parse(text))))
                .flag(
                        List.of("--dry-run"),
                        "only check the file, and list what would change",
                        () -> dryRun = true)
                .operand(
                        "FILE",
                        "output of 'mappings --format json', lines of NODE [HOST:]PORT, or CSV with"
                                + " a header; - is standard input",
                        text -> file = text)
                .example("epmesh mappings import mappings.json --dry-run")
                .example("epmesh mappings import --prune 'db@*' databases.txt");
    }

    @Override
    public int run() {
        String text = read();
        Progress progress = Progress.start(peer.terminal());
        MappingFile parsed = parse(text, progress);
        if (!parsed.errors().isEmpty()) {
            return reject(parsed.errors());
        }
        if (parsed.isTooLong()) {
            peer.terminal()
                    .error(
                            "nothing was imported: %s has more than %d mappings, the limit of a mesh"
                                    .formatted(file, Limits.MAPPINGS));
            return ExitCode.NO;
        }
        return peer.sessions()
                .preview(client -> {
                    ImportPlan plan = plan(parsed, client, progress);
                    if (!plan.errors().isEmpty()) {
                        return reject(plan.errors());
                    }
                    reportSkipped(plan, parsed.skipped());
                    if (prune.isPresent() && !plan.hasMappings()) {
                        peer.terminal()
                                .error(
                                        ("%s has no mapping, so nothing was removed."
                                                        + " To remove single mappings,"
                                                        + " use 'epmesh remove-node'")
                                                .formatted(file));
                        return ExitCode.USAGE;
                    }
                    List<FullName> removals = prune.map(plan::missingFromFile).orElse(List.of());
                    int exitCode =
                            switch (order(plan, removals, client, progress)) {
                                case ImportOrder.TooLarge(String reason) -> {
                                    peer.terminal().error("nothing was imported: " + reason);
                                    yield ExitCode.NO;
                                }
                                case ImportOrder.Fits(List<ImportChange> changes) ->
                                        dryRun ? preview(plan, removals) : write(changes, progress);
                            };
                    if (exitCode == ExitCode.OK) {
                        summarize(plan, parsed.skipped().size(), removals.size());
                        noteLoopback(plan);
                    }
                    return exitCode;
                });
    }

    private static MappingFile parse(String text, Progress progress) {
        try (var _ = progress.show(() -> "reading the file")) {
            return MappingFile.parse(text);
        }
    }

    private static ImportPlan plan(MappingFile parsed, MeshClient client, Progress progress)
            throws MeshClientException {
        try (var _ = progress.show(() -> "comparing the file with the mesh")) {
            client.extendDeadline();
            // Fetch the mappings before the peer list, because this request waits for the other
            // peers.
            List<MappingEntry> mappings = client.mappings();
            return new ImportPlan(parsed.rows(), client.peers(), mappings);
        }
    }

    private static ImportOrder.Result order(
            ImportPlan plan, List<FullName> removals, MeshClient client, Progress progress)
            throws MeshClientException {
        List<ImportChange> changes = plan.changes(removals, client.warning().isPresent());
        try (var _ = progress.show(() -> "checking the mesh's limits")) {
            return ImportOrder.ask(client, changes);
        }
    }

    private String read() {
        try (InputStream in = file.equals("-") ? System.in : new FileInputStream(file)) {
            String text = TextFile.read(in, MAX_BYTES);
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
        errors.stream()
                .limit(MappingFile.MAX_ERRORS)
                .forEach(it -> report(it.position(), it.text()));
        boolean hasMore = errors.size() > MappingFile.MAX_ERRORS;
        peer.terminal()
                .error("nothing was imported" + (hasMore ? "; more errors follow these" : ""));
        return ExitCode.USAGE;
    }

    private void report(String position, String text) {
        peer.terminal().error("%s:%s: %s".formatted(file, position, text));
    }

    private void reportSkipped(ImportPlan plan, List<Diagnostic> notMappings) {
        notMappings.forEach(it -> report(it.position(), it.text()));
        for (Row row : plan.rows(Action.SKIPPED)) {
            report(
                    row.position(),
                    "skipped %s, which belongs to %s: import the file there too"
                            .formatted(row.request().node(), row.writer().orElseThrow()));
        }
    }

    private int preview(ImportPlan plan, List<FullName> removals) {
        if (peer.format == Format.TABLE) {
            plan.rows(Action.ADDED).forEach(row -> printDryRun("add", row.request()));
            plan.rows(Action.REPLACED).forEach(row -> printDryRun("replace", row.request()));
            removals.forEach(node -> peer.terminal().printLine("would remove " + node));
        }
        return ExitCode.OK;
    }

    private int write(List<ImportChange> changes, Progress progress) {
        ImportWriter writer = new ImportWriter(peer);
        Supplier<String> done =
                () -> "%d of %d changes".formatted(writer.written(), changes.size());
        Optional<ImportWriter.Failure> failure;
        try (var _ = progress.show(() -> "written " + done.get())) {
            failure = writer.run(changes);
        }
        writer.warning().ifPresent(peer.sessions()::warn);
        if (failure.isEmpty()) {
            return ExitCode.OK;
        }
        peer.terminal().error(failure.get().text());
        String when = failure.get().exitCode() == ExitCode.NO ? ", once that is fixed" : "";
        peer.terminal()
                .error(
                        "stopped after %s; another import makes the rest%s"
                                .formatted(done.get(), when));
        return failure.get().exitCode();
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
        peer.terminal().printLine("would %s %s at %s".formatted(verb, request.node(), endpoint));
    }

    private void summarize(ImportPlan plan, int notMappings, int removed) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Action action : Action.values()) {
            counts.put(action.name().toLowerCase(Locale.ROOT), plan.rows(action).size());
        }
        counts.merge("skipped", notMappings, Integer::sum);
        prune.ifPresent(_ -> counts.put("removed", removed));
        String text =
                counts.entrySet().stream()
                        .map(it -> it.getValue() + " " + it.getKey())
                        .collect(Collectors.joining(", "));
        peer.output()
                .line(dryRun ? text + " (dry run)" : text, out -> MeshJson.counts(out, counts));
    }
}
