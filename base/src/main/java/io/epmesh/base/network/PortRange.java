package io.epmesh.base.network;

/// The ports that a listener may take.
///
/// @param first 1..65535, or 0 for any free port
/// @param last at least `first`
public record PortRange(int first, int last) {
    /// Any free port.
    public static final PortRange ANY = new PortRange(0, 0);

    public PortRange {
        if (first < 0 || last < first || last > 0xffff || (first == 0 && last > 0)) {
            throw new IllegalArgumentException(
                    "ports: %d-%d (expected: 1..65535, the lower one first)"
                            .formatted(first, last));
        }
    }
}
