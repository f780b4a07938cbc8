package io.dunlin.swarm.tasks.agent;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.swarm.tasks.VirtualTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The threads of an agent on virtual time. Time advances only while all of them are asleep, so timings are exact. */
final class AgentThreads implements ThreadFactory {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /** The failures that have reached the supervisor. */
    final List<Throwable> failures = new CopyOnWriteArrayList<>();

    private final VirtualTime time;
    private final Set<Thread> threads = new HashSet<>();
    private final Map<Thread, Duration> deadlines = new HashMap<>();

    AgentThreads(VirtualTime time) {
        this.time = time;
    }

    Host host() {
        Host base = time.host();
        return new Host(base.clock(), base.nanoClock(), this::sleep, base.random())
                .supervisor(new Supervisor(base.nanoClock(), (_, failure) -> failures.add(failure), this));
    }

    @Override
    public synchronized Thread newThread(Runnable code) {
        Thread thread = Thread.ofVirtual().unstarted(code);
        threads.add(thread);
        return thread;
    }

    Duration elapsed() {
        return time.elapsed();
    }

    void sleep(Duration duration) throws InterruptedException {
        Thread thread = Thread.currentThread();
        Duration deadline = elapsed().plus(duration);
        while (true) {
            synchronized (this) {
                deadlines.put(thread, deadline);
                if (!isAsleep(thread)) {
                    deadlines.remove(thread);
                    break;
                }
            }
            LockSupport.park();
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private boolean isAsleep(Thread thread) {
        Duration deadline = deadlines.get(thread);
        return deadline != null && !thread.isInterrupted() && deadline.compareTo(elapsed()) > 0;
    }

    private synchronized boolean isIdle() {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        return threads.stream().allMatch(thread -> thread.getState() == Thread.State.NEW || isAsleep(thread));
    }

    /** Waits until all threads are asleep. */
    void settle() {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!isIdle()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("the agent's threads are still busy after one minute");
            }
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(50));
        }
    }

    private synchronized Optional<Duration> nextDeadline(String threadName) {
        return deadlines.entrySet().stream()
                .filter(each -> each.getKey().getName().startsWith(threadName))
                .map(Map.Entry::getValue)
                .min(Comparator.naturalOrder());
    }

    /** Returns how long a task's supervisor has left to sleep. */
    Duration sleepOf(String task) {
        settle();
        return nextDeadline("dunlin-task-" + task).orElseThrow().minus(elapsed());
    }

    /** Advances the time in one step, as a process sees it that was suspended. */
    synchronized void jump(Duration duration) {
        time.advance(duration);
        deadlines.keySet().stream().filter(thread -> !isAsleep(thread)).forEach(LockSupport::unpark);
    }

    void advance(Duration duration) {
        Duration end = elapsed().plus(duration);
        for (settle(); elapsed().compareTo(end) < 0; settle()) {
            jump(nextDeadline("")
                    .filter(next -> next.compareTo(end) < 0)
                    .orElse(end)
                    .minus(elapsed()));
        }
    }

    /** Advances the time until the condition holds, and returns how long that took. */
    Duration advanceUntil(BooleanSupplier condition) {
        Duration begin = elapsed();
        for (settle(); !condition.getAsBoolean(); settle()) {
            if (elapsed().minus(begin).compareTo(PATIENCE) > 0) {
                throw new AssertionError("condition not met within " + PATIENCE + " of virtual time");
            }
            jump(nextDeadline("").orElseThrow().minus(elapsed()));
        }
        return elapsed().minus(begin);
    }
}
