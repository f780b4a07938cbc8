package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Applies the parallelism of the common {@link ForkJoinPool}. */
final class CommonPoolSize implements LateProperties {
    static final String PREFIX = "java.util.concurrent.ForkJoinPool.common.";
    static final String PROPERTY = PREFIX + "parallelism";

    private static final boolean HAS_SETTER = Runtime.version().feature() >= 19;

    private final ForkJoinPool pool = ForkJoinPool.commonPool();
    private final JavaBase javaBase;

    CommonPoolSize(JavaBase javaBase) {
        this.javaBase = javaBase;
        if (!HAS_SETTER) {
            Patch constant = Patch.before("static java.util.concurrent.ForkJoinPool.getCommonPoolParallelism()I");
            javaBase.patch("DunlinPoolHooks", Map.of(constant, _ -> pool.getParallelism()));
        }
    }

    @Override
    public boolean apply(String name, String value) throws ReflectiveOperationException {
        int size = Integer.parseInt(value);
        if (!HAS_SETTER) {
            return resizeIfUnused(size);
        }
        // The pool refuses if the property was also given with -D.
        ForkJoinPool.class.getMethod("setParallelism", int.class).invoke(pool, size);
        return true;
    }

    /** Copies the counters of a new pool. The first task needs the lock to create its queue, so it sees all of them or none. */
    private boolean resizeIfUnused(int size) throws ReflectiveOperationException {
        int spares = field("COMMON_MAX_SPARES", int.class).getInt(null);
        var model =
                new ForkJoinPool(size, pool.getFactory(), null, false, 0, size + spares, 1, null, 1, TimeUnit.MINUTES);
        Class<?> queue = javaBase.type("java.util.concurrent.ForkJoinPool$WorkQueue");
        var lock =
                (ReentrantLock) field("registrationLock", ReentrantLock.class).get(pool);
        lock.lock();
        try {
            var queues = (Object[]) field("queues", queue.arrayType()).get(pool);
            // A pool that was created with a parallelism of 0 has no slot for a worker.
            if (queues.length == 1 || Arrays.stream(queues).anyMatch(Objects::nonNull)) {
                return false;
            }
            for (Field counter :
                    List.of(field("bounds", int.class), field("mode", int.class), field("ctl", long.class))) {
                counter.set(pool, counter.get(model));
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private Field field(String name, Class<?> type) {
        return javaBase.field(ForkJoinPool.class, name, type);
    }
}
