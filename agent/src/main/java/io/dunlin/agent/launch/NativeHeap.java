package io.dunlin.agent.launch;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.common.host.NativeCalls;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.Optional;

/**
 * Returns free memory of the C library's heap to the operating system. Compiling the code of the start briefly takes
 * tens of megabytes, which glibc would otherwise keep. Other C libraries have no such function, and need none.
 */
final class NativeHeap {
    /** The JIT compilers keep their scratch memory in a pool, which the JVM empties every five seconds. */
    private static final Duration COMPILER_MEMORY_LIFETIME = Duration.ofSeconds(6);

    /** Each pause is twice as long as the previous one, so the last trim comes after 13 minutes. */
    private static final int LATER_TRIMS = 7;

    private final Optional<MethodHandle> trim;

    @SuppressWarnings("restricted") // The launcher has enabled native access.
    NativeHeap() {
        Linker linker = Linker.nativeLinker();
        // The ciphers link the same signature, so the JVM generates no further classes. Surplus arguments are ignored.
        var type = FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
        this.trim = linker.defaultLookup().find("malloc_trim").map(function -> linker.downcallHandle(function, type));
    }

    void trim() {
        try {
            if (trim.isPresent()) {
                var _ = (long) trim.get().invokeExact(0L, 0L, 0L, 0L, 0L, 0L);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("malloc_trim failed", e);
        }
    }

    /** Returns the heap, if this JVM can make native calls. */
    static Optional<NativeHeap> link() {
        return NativeCalls.unavailableReason(NativeHeap.class.getModule()).isEmpty()
                ? Optional.of(new NativeHeap())
                : Optional.empty();
    }

    /** Trims the heap now, and a few more times while the first traffic has the data path compiled. */
    void trimAfterStart(AgentThreads threads) {
        trim();
        var _ = threads.submit("dunlin-heap-trim", () -> {
            for (int i = 0; i < LATER_TRIMS; i++) {
                Thread.sleep(COMPILER_MEMORY_LIFETIME.multipliedBy(1L << i));
                trim();
            }
            return this;
        });
    }
}
