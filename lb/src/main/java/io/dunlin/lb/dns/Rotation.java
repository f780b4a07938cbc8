package io.dunlin.lb.dns;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The round-robin counter that selects the address listed first in a DNS response. The counter is carried over when the
 * DNS zone is updated. Workers share it without synchronization: a concurrent increment may be lost, which is harmless.
 */
final class Rotation {
    private static final VarHandle TURN;

    static {
        try {
            TURN = MethodHandles.lookup().findVarHandle(Rotation.class, "turn", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("UnusedVariable") // Accessed through TURN.
    private int turn;

    /** Advances the counter, and returns its previous value modulo {@code count}. */
    int next(int count) {
        int current = (int) TURN.getOpaque(this);
        TURN.setOpaque(this, current + 1);
        return Integer.remainderUnsigned(current, count);
    }
}
