package io.epmesh.core.mesh;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.WriterId;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// The file `brought`, with this peer's [BroughtWrites]. The first line has their time, and each
/// further line a writer's id and counter. Without the file, the later write wins each conflict.
final class BroughtFile {
    static final String NAME = "brought";

    private static final Logger LOG = System.getLogger(BroughtFile.class.getName());

    private BroughtFile() {}

    static BroughtWrites read(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            List<String> lines = Files.readAllLines(file);
            long since = Long.parseLong(lines.get(0));
            Map<WriterId, Long> counters = new HashMap<>();
            for (String line : lines.subList(1, lines.size())) {
                long high = HexFormat.fromHexDigitsToLong(line, 0, 16);
                long low = HexFormat.fromHexDigitsToLong(line, 16, 32);
                counters.put(new WriterId(high, low), Long.parseLong(line.substring(33)));
            }
            return new BroughtWrites(since, counters);
        } catch (NoSuchFileException _) {
            return BroughtWrites.NONE;
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.log(Level.WARNING, "data-dir: cannot read {0}: {1}", file, e.toString());
            return BroughtWrites.NONE;
        }
    }

    static void write(Path directory, BroughtWrites brought) {
        Path file = directory.resolve(NAME);
        StringBuilder text = new StringBuilder(brought.sinceMillis() + "\n");
        brought.counters().forEach((writer, counter) -> text.append(writer + " " + counter + "\n"));
        try {
            AtomicFile.write(file, text.toString());
        } catch (IOException e) {
            LOG.log(Level.WARNING, "data-dir: cannot write {0}: {1}", file, e.toString());
        }
    }
}
