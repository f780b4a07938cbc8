package io.dunlin.agent.java17;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Captures {@code errno}, which Java 17 cannot do itself. A safepoint between a call and the read may overwrite the value,
 * so a failed call is repeated until it succeeds, or fails twice in a row with the same value. That is correct only if a
 * failure has no effect, which holds for the UDP socket and the poller, but not for TCP (docs/adr/0066).
 */
final class ConfirmedErrno {
    private static final int MAX_ATTEMPTS = 8;
    private static final ThreadLocal<ByteBuffer> ERRNO = ThreadLocal.withInitial(
            () -> Incubator.bufferAt(Incubator.callLibc("__errno_location", 0, 0), Integer.BYTES)
                    .order(ByteOrder.nativeOrder()));

    private ConfirmedErrno() {}

    /** Adds the parameter for the captured value. The function must take five {@code long} values and return an {@code int}. */
    static MethodHandle capturing(MethodHandle function) {
        try {
            return MethodHandles.lookup()
                    .findStatic(
                            ConfirmedErrno.class,
                            "call",
                            function.type().insertParameterTypes(0, MethodHandle.class, Segment.class))
                    .bindTo(function);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Java 17 cannot capture errno for " + function.type(), e);
        }
    }

    static int call(MethodHandle function, Segment state, long a, long b, long c, long d, long e) throws Throwable {
        return call(function, ERRNO.get(), state, a, b, c, d, e);
    }

    static int call(MethodHandle function, ByteBuffer errno, Segment state, long a, long b, long c, long d, long e)
            throws Throwable {
        int previous = -1;
        for (int attempt = 1; ; attempt++) {
            int result = (int) function.invokeExact(a, b, c, d, e);
            int error = errno.getInt(0);
            if (result != -1 || error == previous || attempt == MAX_ATTEMPTS) {
                state.set(Layout.JAVA_INT, 0, error);
                return result;
            }
            previous = error;
        }
    }
}
