package io.dunlin.common.threads;

import java.io.IOException;

/**
 * The step of a loop that reconciles something, and waits between its rounds. Confined to the loop's thread.
 *
 * <p>The first round, and the one after a failure, begin without waiting, because the event that asked for them is gone. A
 * step ends with its round, so the supervisor sees a recovery at once, however long the next wait is.
 */
public final class Rounds implements Loop.Step {
    private final Action round;
    private final Action pause;
    private boolean isDue = true;

    /** A part of a step. */
    @FunctionalInterface
    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    /** @param pause waits until the next round is due */
    public Rounds(Action round, Action pause) {
        this.round = round;
        this.pause = pause;
    }

    @Override
    public boolean run() throws IOException, InterruptedException {
        if (!isDue) {
            isDue = true;
            pause.run();
            if (Thread.interrupted()) {
                throw new InterruptedException(); // The loop may have been stopped just as an event arrived.
            }
        }
        round.run();
        isDue = false;
        return true;
    }
}
