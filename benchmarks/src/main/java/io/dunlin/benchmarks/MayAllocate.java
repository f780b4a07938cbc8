package io.dunlin.benchmarks;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a benchmark that is allowed to allocate, because its operation is not on the per-packet path or cannot avoid
 * allocation. The suite fails if any other benchmark allocates.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface MayAllocate {
    /**
     * Returns the parameter values, as {@code name=value}, for which allocation is allowed. If empty, it is always
     * allowed.
     */
    String[] with() default {};
}
