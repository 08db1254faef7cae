package io.epmesh.cli.doctor;

import java.util.Optional;

/// What a step has reported, and what it has found for the next step.
///
/// @param value empty if the next step cannot be taken
record Finding<T>(CheckResult result, Optional<T> value) {
    static <T> Finding<T> of(CheckResult result, T value) {
        return new Finding<>(result, Optional.of(value));
    }

    static <T> Finding<T> nothing(CheckResult result) {
        return new Finding<>(result, Optional.empty());
    }
}
