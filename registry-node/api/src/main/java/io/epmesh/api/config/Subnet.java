package io.epmesh.api.config;

import io.epmesh.base.network.Addresses;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/// A range of addresses in CIDR notation, such as `10.0.0.0/8`, or a single address.
///
/// @param base the lowest address: no bit is set after the prefix
/// @param prefix the prefix length in bits, 0..32, or 0..128 for IPv6
public record Subnet(InetAddress base, int prefix) {
    /// The first bytes of an IPv4-mapped IPv6 address.
    private static final byte[] MAPPED = HexFormat.of().parseHex("00000000000000000000ffff");

    public Subnet {
        byte[] bytes = base.getAddress();
        if (prefix < 0 || prefix > bytes.length * Byte.SIZE) {
            throw new IllegalArgumentException("prefix: %d bits of %s".formatted(prefix, base));
        }
        if (!bitsEqual(new byte[bytes.length], bytes, prefix, bytes.length * Byte.SIZE)) {
            throw new IllegalArgumentException("%s has bits set after /%d".formatted(base, prefix));
        }
    }

    /// Parses `ADDRESS` or `ADDRESS/PREFIX`, without a zone; empty if the text is malformed.
    ///
    /// @throws IllegalArgumentException if the prefix is too long, or bits are set after it
    static Optional<Subnet> parse(String text) {
        String[] parts = text.split("/", -1);
        Optional<InetAddress> base =
                text.indexOf('%') >= 0 ? Optional.empty() : Addresses.parse(parts[0]);
        if (base.isEmpty() || parts.length > 2) {
            return Optional.empty();
        }
        int addressBits = base.get().getAddress().length * Byte.SIZE;
        if (parts.length == 1) {
            return Optional.of(new Subnet(base.get(), addressBits));
        }
        return Optional.of(parts[1])
                .filter(bits -> bits.matches("[0-9]{1,3}"))
                .map(bits -> new Subnet(base.get(), Integer.parseInt(bits)));
    }

    /// Whether an address is in the range. An IPv4-mapped IPv6 address counts as IPv4; zones are
    /// ignored.
    public boolean contains(InetAddress address) {
        byte[] bytes = unmapped(address);
        return bytes.length == base.getAddress().length
                && bitsEqual(base.getAddress(), bytes, 0, prefix);
    }

    /// Whether an address is in a private range: RFC 1918, RFC 4193, or RFC 6598 (which Tailscale
    /// uses).
    public static boolean isPrivate(InetAddress address) {
        return address.isSiteLocalAddress()
                || new Subnet(InetAddress.ofLiteral("fc00::"), 7).contains(address)
                || new Subnet(InetAddress.ofLiteral("100.64.0.0"), 10).contains(address);
    }

    /// Compares the bits from `from`, inclusive, to `to`, exclusive.
    private static boolean bitsEqual(byte[] expected, byte[] bytes, int from, int to) {
        for (int bit = from; bit < to; bit++) {
            int mask = 0x80 >> bit % Byte.SIZE;
            if (((expected[bit / Byte.SIZE] ^ bytes[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    private static byte[] unmapped(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean isMapped = Arrays.mismatch(bytes, MAPPED) == MAPPED.length;
        return isMapped ? Arrays.copyOfRange(bytes, MAPPED.length, bytes.length) : bytes;
    }

    @Override
    public String toString() {
        return base.getHostAddress() + "/" + prefix;
    }
}
