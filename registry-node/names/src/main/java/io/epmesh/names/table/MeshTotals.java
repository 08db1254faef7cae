package io.epmesh.names.table;

/// What `epmesh status` says about the contents of the mesh.
///
/// @param registered the registrations that `epmesh names` lists
/// @param nameConflicts the names with several entries
/// @param mappingConflicts the mappings with concurrent writes that differ
public record MeshTotals(
        long registered, long nameConflicts, long mappings, long mappingConflicts) {}
