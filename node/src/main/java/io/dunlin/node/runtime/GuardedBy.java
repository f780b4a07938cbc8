package io.dunlin.node.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Names the lock that a thread must hold to use a field or to call a method. Error Prone checks every annotation with
 * this simple name, so the library needs no dependency for it.
 */
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface GuardedBy {
    /** Returns the expression of the lock, such as {@code "this"} or {@code "lock"}. */
    String value();
}
