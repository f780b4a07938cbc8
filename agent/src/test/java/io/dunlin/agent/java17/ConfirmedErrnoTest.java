package io.dunlin.agent.java17;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfirmedErrnoTest {
    private final ByteBuffer errno = ByteBuffer.allocate(Integer.BYTES);
    private final Queue<String> outcomes = new ArrayDeque<>();

    /** Imitates a function of the C library. A negative outcome is the errno that Java reads after a failure. */
    int function(long a, long b, long c, long d, long e) {
        int outcome = Integer.parseInt(outcomes.remove());
        errno.putInt(0, -outcome);
        return Math.max(-1, outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "5, 5",
        "-11 3, 3",
        "-90 -90, -90",
        "-11 -90 -90, -90",
        "-11 -2 -11 -11, -11",
        "-1 -2 -1 -2 -1 -2 -1 -2, -2"
    })
    void repeatsACallOnlyUntilItSucceedsOrItsErrorIsConfirmed(String attempts, int expected) throws Throwable {
        outcomes.addAll(List.of(attempts.split(" ", -1)));
        MethodHandle function =
                MethodHandles.lookup().bind(this, "function", MethodType.fromMethodDescriptorString("(JJJJJ)I", null));
        Segment state = Segment.ofArray(new byte[Integer.BYTES]);

        int result = ConfirmedErrno.call(function, errno, state, 0, 0, 0, 0, 0);

        assertThat(result == -1 ? -state.get(Layout.JAVA_INT, 0) : result).isEqualTo(expected);
        assertThat(outcomes).isEmpty();
    }
}
