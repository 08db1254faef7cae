package io.epmesh.chaos.hosts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// A test that runs in both runs: for its behaviour in the ordinary one, and with the real times of
/// [Timing] in the timing run. A test that is only about time has the tag `timing` instead.
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Tag("timed")
public @interface Timed {}
