package io.dunlin.node.state.addresses;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Defers the side effects of {@link AddressProtocol} (messages, announcements and result callbacks) until the
 * allocations that they depend on have been written to disk. Not thread-safe.
 */
final class Outbox {
    private final Queue<Effect> deferred = new ArrayDeque<>();

    /**
     * A deferred action.
     *
     * @param onFailure replaces the action if the state file cannot be written, or null if the action keeps waiting
     */
    private record Effect(
            Predicate<StoredAllocations> isCovered,
            @Nullable Consumer<IOException> onFailure,
            Runnable action) {}

    /** Queues an action that does not depend on the contents of the state file. */
    void add(Runnable action) {
        add(_ -> true, action);
    }

    /**
     * Queues an action that depends on persisted allocations. While the state file cannot be written, the action runs
     * only if the file already contains those allocations.
     */
    void add(Predicate<StoredAllocations> isCovered, Runnable action) {
        deferred.add(new Effect(isCovered, null, action));
    }

    /** Queues a result for a waiting caller, who gets the cause instead if the result cannot be persisted. */
    void addResult(Predicate<StoredAllocations> isCovered, Runnable action, Consumer<IOException> onFailure) {
        deferred.add(new Effect(isCovered, onFailure, action));
    }

    /**
     * Queues an outgoing message. The message is dropped if the allocations that it depends on cannot be persisted.
     * Dropping it is safe, because the recipient retries its request.
     */
    void addMessage(Predicate<StoredAllocations> isCovered, Runnable send) {
        deferred.add(new Effect(isCovered, _ -> {}, send));
    }

    int size() {
        return deferred.size();
    }

    /**
     * Runs all currently queued actions. Called after the state file has been written. Returns whether any action ran.
     */
    boolean runAll() {
        int count = deferred.size();
        for (int i = 0; i < count; i++) {
            deferred.remove().action().run();
        }
        return count > 0;
    }

    /**
     * Runs only the queued actions whose allocations are already in the state file. Called when a failed write has left
     * the file out of date. Returns whether any action ran.
     */
    boolean runCovered(StoredAllocations stored, IOException failure) {
        boolean hasRun = false;
        for (int i = deferred.size(); i > 0; i--) {
            Effect effect = deferred.remove();
            if (effect.isCovered().test(stored)) {
                effect.action().run();
                hasRun = true;
            } else if (effect.onFailure() != null) {
                effect.onFailure().accept(failure);
            } else {
                deferred.add(effect);
            }
        }
        return hasRun;
    }
}
