package io.dunlin.gossip.callbacks;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The result of a request, and the future that still waits for it. */
record Answer<T>(CompletableFuture<T> future, T result) implements Runnable {
    @Override
    public void run() {
        future.complete(result);
    }

    /** Completes futures in the background, so that no dependent action can delay another future. */
    static void detachAll(List<Answer<?>> answers) {
        if (answers.isEmpty()) {
            return;
        }
        detach(() -> {
            for (Answer<?> answer : answers) {
                if (answer.future.getNumberOfDependents() == 0) {
                    answer.run();
                } else {
                    detach(answer);
                }
            }
        });
    }

    /** Runs a completion on a new thread. The common pool is not used, because the application may have occupied it. */
    static void detach(Runnable completion) {
        try {
            Thread.ofPlatform().daemon().name("dunlin-gossip-answer").start(completion);
        } catch (OutOfMemoryError _) { // The limit on threads has been reached, and the future must still complete.
            completion.run();
        }
    }
}
