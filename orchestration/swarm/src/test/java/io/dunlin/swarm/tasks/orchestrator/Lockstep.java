package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs real threads on virtual time, one at a time and in an order that a seed determines. A thread keeps its turn until
 * it sleeps or ends, so it must not block in any other way. The thread that creates the instance drives it.
 */
final class Lockstep implements ThreadFactory {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final long TURN_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    final Random random;
    final Host host;

    private final Thread driver = Thread.currentThread();
    private final List<Actor> actors = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::sequence));
    private long sequence;
    private long now;

    /** The thread whose turn it is. Writing it publishes all other fields to that thread. */
    private volatile @Nullable Actor turn;

    private volatile @Nullable Throwable failure;

    private record Event(long millis, long sequence, Runnable action) {}

    private static final class Actor {
        final Thread thread;
        long wakeAt;
        boolean isDone;
        private boolean isInterrupted; // guarded by this

        Actor(Consumer<Actor> code) {
            thread = Thread.ofVirtual().unstarted(() -> code.accept(this));
        }

        /** Moves the thread's interrupt status into a field, because an interrupted thread cannot park. */
        synchronized void absorbInterrupt() {
            isInterrupted |= Thread.interrupted();
        }

        synchronized boolean isInterrupted() {
            return isInterrupted || thread.isInterrupted();
        }

        synchronized boolean takeInterrupt() {
            boolean result = Thread.interrupted() || isInterrupted;
            isInterrupted = false;
            return result;
        }
    }

    private static final class SeededRandom extends SecureRandom {
        private static final long serialVersionUID = 1;
        private final Random source;

        SeededRandom(Random source) {
            this.source = source;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            source.nextBytes(bytes);
        }
    }

    Lockstep(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // Consecutive seeds would begin with similar values.
        InstantSource clock = () -> START.plusMillis(now);
        host = new Host(clock.withZone(ZoneOffset.UTC), () -> now * 1_000_000, this::sleep, new SeededRandom(random));
    }

    /** Returns a host whose threads come from a factory that wraps this one. Their failures end the simulation. */
    Host hostWith(ThreadFactory threads) {
        var supervisor = new Supervisor(host.nanoClock(), (_, thrown) -> failure = thrown, threads);
        host.supervisor().include(supervisor);
        return host.supervisor(supervisor);
    }

    /** Returns the virtual time in milliseconds. */
    long now() {
        return now;
    }

    /** Schedules an action on the driving thread. */
    void after(long millis, Runnable action) {
        events.add(new Event(now + millis, sequence++, action));
    }

    @Override
    public Thread newThread(Runnable code) {
        var added = new Actor(actor -> {
            awaitTurn(actor);
            try {
                if (actor.takeInterrupt()) {
                    actor.thread.interrupt();
                }
                code.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                actor.isDone = true;
                endTurn();
            }
        });
        actors.add(added);
        return added.thread;
    }

    void sleep(Duration time) throws InterruptedException {
        Actor actor = turn;
        if (actor == null) {
            throw new IllegalStateException("the driving thread must not sleep");
        }
        actor.wakeAt = now + Math.ceilDiv(time.toNanos(), 1_000_000);
        endTurn();
        awaitTurn(actor);
        if (actor.takeInterrupt()) {
            throw new InterruptedException();
        }
    }

    private void endTurn() {
        turn = null;
        LockSupport.unpark(driver);
    }

    @SuppressWarnings("ReferenceEquality")
    private void awaitTurn(Actor actor) {
        while (turn != actor) {
            actor.absorbInterrupt();
            LockSupport.park();
        }
    }

    /** Runs all threads and actions that are due within the given time. */
    void run(long millis) {
        long end = now + millis;
        var due = new ArrayList<Actor>();
        while (true) {
            long next = events.isEmpty() ? Long.MAX_VALUE : events.peek().millis();
            boolean isEventDue = next <= now;
            due.clear();
            for (Actor actor : actors) {
                if (actor.thread.isAlive()) {
                    next = Math.min(next, actor.wakeAt);
                    if (actor.wakeAt <= now || actor.isInterrupted()) {
                        due.add(actor);
                    }
                }
            }
            if (!due.isEmpty() && !(isEventDue && random.nextBoolean())) {
                giveTurn(due.get(random.nextInt(due.size())));
            } else if (isEventDue) {
                events.remove().action().run();
            } else if (next <= end) {
                now = next;
            } else {
                now = end;
                return;
            }
        }
    }

    private void giveTurn(Actor actor) {
        turn = actor;
        LockSupport.unpark(actor.thread);
        long begin = System.nanoTime();
        while (turn != null) {
            if (System.nanoTime() - begin > TURN_TIMEOUT_NANOS) {
                throw new IllegalStateException(
                        actor.thread + " blocks outside of virtual time: " + List.of(actor.thread.getStackTrace()));
            }
            LockSupport.parkNanos(TURN_TIMEOUT_NANOS);
        }
        if (actor.isDone) {
            actors.remove(actor);
            try {
                actor.thread.join(); // The next thread may ask whether this one is alive.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("the simulation was interrupted", e);
            }
        }
        Throwable thrown = failure;
        if (thrown != null) {
            failure = null;
            throw new IllegalStateException(actor.thread + " has failed", thrown);
        }
    }

    boolean hasThread(Predicate<Thread> filter) {
        return actors.stream().anyMatch(actor -> actor.thread.isAlive() && filter.test(actor.thread));
    }

    /** Drops the pending actions, and interrupts the remaining threads until they have ended. */
    void finish() {
        for (int i = 0; i < 100 && hasThread(_ -> true); i++) {
            events.clear();
            host.supervisor().loops().forEach(Loop::stop);
            actors.forEach(actor -> actor.thread.interrupt());
            run(0);
        }
    }
}
