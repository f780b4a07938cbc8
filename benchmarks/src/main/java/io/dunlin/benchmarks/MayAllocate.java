package io.dunlin.benchmarks;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a benchmark that is allowed to allocate heap memory, because the measured operation is not on the per-packet
 * path or cannot avoid allocation. The suite fails if an unmarked benchmark allocates.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface MayAllocate {
    /**
     * Returns the JMH parameter settings, as {@code name=value}, under which the benchmark may allocate. An empty array
     * allows allocation under all settings.
     */
    String[] with() default {};
}
