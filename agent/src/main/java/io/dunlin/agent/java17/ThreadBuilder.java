package io.dunlin.agent.java17;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Builds platform threads. Not thread-safe. */
@Replaces({Thread.Builder.class, Thread.Builder.OfPlatform.class, Thread.Builder.OfVirtual.class})
public final class ThreadBuilder {
    private String name = "";
    private @Nullable AtomicLong number;
    private @Nullable Boolean isDaemon;
    private boolean inheritsThreadLocals = true;
    private Thread.@Nullable UncaughtExceptionHandler handler;

    ThreadBuilder() {}

    public ThreadBuilder name(String name) {
        this.name = name;
        this.number = null;
        return this;
    }

    public ThreadBuilder name(String prefix, long start) {
        this.name = prefix;
        this.number = new AtomicLong(start);
        return this;
    }

    public ThreadBuilder daemon() {
        return daemon(true);
    }

    public ThreadBuilder daemon(boolean isDaemon) {
        this.isDaemon = isDaemon;
        return this;
    }

    public ThreadBuilder inheritInheritableThreadLocals(boolean inherits) {
        this.inheritsThreadLocals = inherits;
        return this;
    }

    public ThreadBuilder uncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {
        this.handler = handler;
        return this;
    }

    public Thread unstarted(Runnable task) {
        String fullName = number == null ? name : name + number.getAndIncrement();
        var thread = new Thread(null, task, fullName, 0, inheritsThreadLocals);
        if (isDaemon != null) {
            thread.setDaemon(isDaemon);
        }
        thread.setUncaughtExceptionHandler(handler);
        return thread;
    }

    public Thread start(Runnable task) {
        Thread thread = unstarted(task);
        thread.start();
        return thread;
    }

    /** Returns a thread-safe factory, which later changes to this builder do not affect. */
    public ThreadFactory factory() {
        var copy = new ThreadBuilder();
        copy.name = name;
        copy.number = number == null ? null : new AtomicLong(number.get());
        copy.isDaemon = isDaemon;
        copy.inheritsThreadLocals = inheritsThreadLocals;
        copy.handler = handler;
        return copy::unstarted;
    }
}
