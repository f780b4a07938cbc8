package io.dunlin.agent.java17;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The methods of {@link Future} that inspect it without waiting. */
public final class Futures {
    private Futures() {}

    @Replaces(Future.State.class)
    public enum State {
        RUNNING,
        SUCCESS,
        FAILED,
        CANCELLED
    }

    private record Outcome(
            State state, @Nullable Object result, @Nullable Throwable failure) {}

    @Replaces(Future.class)
    public static State state(Future<?> future) {
        return outcomeOf(future).state();
    }

    @Replaces(Future.class)
    public static @Nullable Object resultNow(Future<?> future) {
        return expect(State.SUCCESS, future).result();
    }

    @Replaces(Future.class)
    public static @Nullable Throwable exceptionNow(Future<?> future) {
        return expect(State.FAILED, future).failure();
    }

    private static Outcome expect(State expected, Future<?> future) {
        Outcome outcome = outcomeOf(future);
        if (outcome.state() != expected) {
            throw new IllegalStateException("the task's state is " + outcome.state() + ", not " + expected);
        }
        return outcome;
    }

    private static Outcome outcomeOf(Future<?> future) {
        if (!future.isDone()) {
            return new Outcome(State.RUNNING, null, null);
        } else if (future.isCancelled()) {
            return new Outcome(State.CANCELLED, null, null);
        }
        try {
            return new Outcome(State.SUCCESS, future.get(), null);
        } catch (ExecutionException e) {
            return new Outcome(State.FAILED, null, e.getCause());
        } catch (InterruptedException _) {
            Outcome outcome = outcomeOf(future);
            Thread.currentThread().interrupt();
            return outcome;
        }
    }
}
