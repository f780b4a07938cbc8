package io.dunlin.agent.patch;

import java.util.concurrent.ForkJoinPool;

/** Applies the parallelism of the common {@link ForkJoinPool}. */
final class CommonPoolSize implements LateProperties {
    static final String PREFIX = "java.util.concurrent.ForkJoinPool.common.";
    static final String PROPERTY = PREFIX + "parallelism";

    @Override
    public boolean apply(String name, String value) {
        try {
            var _ = ForkJoinPool.commonPool().setParallelism(Integer.parseInt(value));
            return true;
        } catch (UnsupportedOperationException _) {
            return false; // The property was also given with -D.
        }
    }
}
