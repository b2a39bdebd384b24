package io.shareddb.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Permits errors and stack traces that a test method or class provokes in a node's log. See {@link LogCheck}. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface ExpectedLog {
    /**
     * Returns regular expressions. A log entry is permitted if one of them matches its message or stack trace, unless
     * the entry reports a leak.
     */
    String[] value();
}
