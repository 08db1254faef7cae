package io.epmesh.chaos.hosts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// Marks a test that runs twice. The ordinary test run checks its behaviour, and the timing run
/// also enforces its time limits (see [Timing]). A test that checks only speed has the tag `timing`
/// instead.
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Tag("timed")
public @interface Timed {}
