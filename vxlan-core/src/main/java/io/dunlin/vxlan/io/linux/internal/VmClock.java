package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The generation counter of a virtual machine, which the hypervisor changes before it resumes the machine from a snapshot.
 * It is in the page of the VMClock device (UAPI.13), so reading it needs no system call. Thread-safe.
 *
 * @since 0.8.0
 */
public final class VmClock implements LongSupplier {
    /** The device, which by default only root may read. */
    public static final Path DEVICE = Path.of("/dev/vmclock0");

    // The offsets in struct vmclock_abi (linux/vmclock-abi.h).
    private static final int MAGIC = 0;
    private static final int SIZE = 4;
    private static final int FLAGS = 24;
    private static final int GENERATION = 104;
    private static final int LENGTH = GENERATION + Long.BYTES;

    private static final int VCLK = 0x4b4c_4356;
    private static final long HAS_GENERATION = 1 << 8;

    private final MemorySegment page;

    private VmClock(MemorySegment page) {
        this.page = page;
    }

    /**
     * Maps a device until the result is garbage collected. Returns empty if this user cannot read it, or if its hypervisor
     * keeps no generation counter.
     */
    public static Optional<VmClock> map(Path device) throws IOException {
        if (!Files.isReadable(device)) {
            return Optional.empty();
        }
        String path = device.toString();
        var state = new CallState();
        int flags = FileCalls.O_RDONLY | FileCalls.O_CLOEXEC;
        int descriptor = LinuxException.check(FileCalls.open(state, path, flags), "open", path);
        try {
            MemorySegment page = LibcFunction.Mapping.readOnly(state, descriptor, LENGTH, path);
            boolean hasGeneration = page.get(JAVA_INT, MAGIC) == VCLK
                    && page.get(JAVA_INT, SIZE) >= LENGTH
                    && (page.get(JAVA_LONG, FLAGS) & HAS_GENERATION) != 0;
            return hasGeneration ? Optional.of(new VmClock(page)) : Optional.empty();
        } finally {
            FileCalls.close(descriptor);
        }
    }

    /** Returns the counter. Does not allocate. */
    @Override
    public long getAsLong() {
        return page.get(JAVA_LONG, GENERATION);
    }
}
