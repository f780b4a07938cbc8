package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Tracks the {@link Suspicion} and the suspicion timer for each suspect member. */
final class Suspicions {
    private final Clock clock;
    private final Profile profile;
    private final PauseDetector pauses;
    private final Predicate<String> isPostponed;
    private final Consumer<String> expired;
    private final Map<String, Running> byName = new HashMap<>();

    /**
     * Creates an empty set of suspicions.
     *
     * @param isPostponed tests whether a member whose time is up stays suspect for another probe interval
     * @param expired receives the name of each member whose suspicion was not refuted in time
     */
    Suspicions(
            Clock clock,
            Profile profile,
            PauseDetector pauses,
            Predicate<String> isPostponed,
            Consumer<String> expired) {
        this.clock = clock;
        this.profile = profile;
        this.pauses = pauses;
        this.isPostponed = isPostponed;
        this.expired = expired;
    }

    private static final class Running {
        final Suspicion suspicion;
        long dueNanos;
        Clock.Timer timer = () -> {};

        Running(Suspicion suspicion) {
            this.suspicion = suspicion;
        }
    }

    void start(String name, String accuser, int members) {
        var running = new Running(new Suspicion(profile, accuser, members, clock.nanoTime()));
        byName.put(name, running);
        arm(name, running, running.suspicion.deadlineNanos());
    }

    /**
     * Records that {@code accuser} also suspects the named member. Returns whether this is a new confirmation, which
     * must be relayed.
     */
    boolean confirm(String name, String accuser) {
        Running running = byName.get(name);
        if (running == null || !running.suspicion.confirm(accuser)) {
            return false;
        }
        arm(name, running, running.suspicion.deadlineNanos());
        return true;
    }

    /** Returns whether a member has been suspect for long enough that its refutation would have arrived. */
    boolean couldHaveRefuted(String name) {
        Running running = byName.get(name);
        return running != null && clock.nanoTime() - running.suspicion.refutedByNanos() >= 0;
    }

    /**
     * Shortens a suspicion to the time that a refutation needs, because another member's has already expired. Returns
     * true the first time.
     */
    boolean hasten(String name) {
        Running running = byName.get(name);
        if (running == null || !running.suspicion.hasten()) {
            return false;
        }
        arm(name, running, running.suspicion.deadlineNanos());
        return true;
    }

    /** Cancels the suspicion timer of a member that has refuted the suspicion, been declared dead, or left. */
    void cancel(String name) {
        Running running = byName.remove(name);
        if (running != null) {
            running.timer.cancel();
        }
    }

    private void arm(String name, Running running, long dueNanos) {
        Clock.Timer previous = running.timer;
        running.timer = clock.schedule(Math.max(0, dueNanos - clock.nanoTime()), () -> fire(name, running));
        running.dueNanos = dueNanos;
        previous.cancel();
    }

    private void fire(String name, Running running) {
        // If the local process was paused, a refutation may still be unread in the socket buffer.
        if (pauses.wasPaused(running.dueNanos) || isPostponed.test(name)) {
            arm(name, running, clock.nanoTime() + profile.probeInterval().toNanos());
            return;
        }
        byName.remove(name);
        expired.accept(name);
    }
}
