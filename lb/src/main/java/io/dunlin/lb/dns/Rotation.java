package io.dunlin.lb.dns;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The round-robin counter that selects the first address of a DNS answer. It outlives the snapshots that contain it.
 * Workers share it without synchronization: a concurrent increment may be lost, which is harmless.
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

    /** Returns the next index below {@code count}, starting at 0. */
    int next(int count) {
        int now = (int) TURN.getOpaque(this);
        TURN.setOpaque(this, now + 1);
        return Integer.remainderUnsigned(now, count);
    }
}
