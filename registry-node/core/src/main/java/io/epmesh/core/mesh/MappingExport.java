package io.epmesh.core.mesh;

import io.epmesh.names.MappingEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Writes mappings in a format that `epmesh mappings import` reads.
public interface MappingExport {
    void write(OutputStream out, List<MappingEntry> mappings) throws IOException;
}
