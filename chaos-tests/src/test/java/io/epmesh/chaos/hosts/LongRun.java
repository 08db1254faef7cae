package io.epmesh.chaos.hosts;

/// The run of `bin/verify --long`, or of Maven with `-Plong`. It adds the tests with the tag
/// `long`.
public final class LongRun {
    /// Whether the other tests take more seeds, and also use the newest OTP.
    public static final boolean IS_ON = Boolean.getBoolean("epmesh.long");

    private LongRun() {}
}
