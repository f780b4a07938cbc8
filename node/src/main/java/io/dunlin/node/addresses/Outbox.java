package io.dunlin.node.addresses;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * Holds the effects of {@link AddressProtocol} (messages, announcements and results) until the ledger state that they
 * depend on is on disk. Not thread-safe.
 */
final class Outbox {
    private final Queue<Effect> waiting = new ArrayDeque<>();

    private record Effect(Predicate<StoredAllocations> isCovered, boolean isMessage, Runnable action) {}

    /** Queues an effect that is valid regardless of the state file's contents. */
    void add(Runnable action) {
        add(_ -> true, action);
    }

    /** Queues an effect. If the ledger cannot be written, it runs only if the state file already covers it. */
    void add(Predicate<StoredAllocations> isCovered, Runnable action) {
        waiting.add(new Effect(isCovered, false, action));
    }

    /**
     * Queues a message. If the state file does not cover it, it is dropped rather than kept, because its recipient
     * retries.
     */
    void addMessage(Predicate<StoredAllocations> isCovered, Runnable send) {
        waiting.add(new Effect(isCovered, true, send));
    }

    int size() {
        return waiting.size();
    }

    /** Runs the effects that are queued now, after the ledger has been written. Returns whether there were any. */
    boolean runAll() {
        int count = waiting.size();
        for (int i = 0; i < count; i++) {
            waiting.remove().action().run();
        }
        return count > 0;
    }

    /** Runs the effects that an outdated state file covers. Returns whether there were any. */
    boolean runCovered(StoredAllocations stored) {
        boolean hasRun = false;
        for (int i = waiting.size(); i > 0; i--) {
            Effect effect = waiting.remove();
            if (effect.isCovered().test(stored)) {
                effect.action().run();
                hasRun = true;
            } else if (!effect.isMessage()) {
                waiting.add(effect);
            }
        }
        return hasRun;
    }
}
