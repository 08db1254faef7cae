package io.epmesh.addon.relay.rules;

import java.util.HexFormat;

/// The identity of a rule. Users see it as 16 hexadecimal digits.
public record RuleId(long value) {
    /// Reads what [#toString] wrote.
    ///
    /// @throws IllegalArgumentException naming the text and what is valid
    public static RuleId parse(String text) {
        if (!text.matches("[0-9a-fA-F]{16}")) {
            throw new IllegalArgumentException(
                    "rule: '%.40s' (expected: 16 hexadecimal digits, as 'epmesh cables' shows them)"
                            .formatted(text));
        }
        return new RuleId(HexFormat.fromHexDigitsToLong(text));
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
