package io.epmesh.api.session;

import java.util.List;

/// One frame of a long list.
///
/// @param more whether another part follows
public record Part<T>(boolean more, List<T> elements) {}
