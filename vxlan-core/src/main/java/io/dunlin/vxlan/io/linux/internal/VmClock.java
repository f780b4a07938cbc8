package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The generation counter of a virtual machine, which the hypervisor changes before it resumes the machine from a snapshot.
 * It is in the page of the VMClock device (UAPI.13), so reading it needs no system call. Whatever counts nonces
 * compares it before it encrypts, and gives up the keys from before a change (docs/adr/0141). Thread-safe.
 *
 * @since 0.8.0
 */
public final class VmClock implements LongSupplier {
    /** The device, which by default only root may read. */
    private static final String DEVICE = "/dev/vmclock0";

    /** Lets a test put a file in place of the device. */
    private static final String DEVICE_PROPERTY = "dunlin.vmclock";

    /** The counter of each device. A process maps its device once, and keeps it. */
    private static final Map<String, LongSupplier> COUNTERS = new ConcurrentHashMap<>();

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
     * Returns this machine's counter, or a constant if it has none or this process cannot read it.
     *
     * @param warnings hears why a device that exists cannot be read. Only the first caller in a process is told
     */
    public static LongSupplier generation(Consumer<String> warnings) {
        return COUNTERS.computeIfAbsent(System.getProperty(DEVICE_PROPERTY, DEVICE), device -> {
            try {
                return exists(Path.of(device)) ? map(device) : () -> 0;
            } catch (IOException e) {
                warnings.accept("cannot read " + device + ", so a restore from a snapshot may go unnoticed, and expose"
                        + " encrypted traffic (" + e.getMessage() + "): let this process read the device, or never"
                        + " restore its machine");
                return () -> 0;
            }
        });
    }

    /** {@link Files#exists} calls access(2), which a control group refuses for any device that it does not allow. */
    private static boolean exists(Path device) throws IOException {
        try {
            var _ = Files.readAttributes(device, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static LongSupplier map(String path) throws IOException {
        Optional<String> obstacle = Linux.unavailableReason();
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        var state = new CallState();
        int flags = FileCalls.O_RDONLY | FileCalls.O_CLOEXEC;
        int descriptor = LinuxException.check(FileCalls.open(state, path, flags), "open", path);
        try {
            MemorySegment page = LibcFunction.Mapping.readOnly(state, descriptor, LENGTH, path);
            boolean hasGeneration = page.get(JAVA_INT, MAGIC) == VCLK
                    && page.get(JAVA_INT, SIZE) >= LENGTH
                    && (page.get(JAVA_LONG, FLAGS) & HAS_GENERATION) != 0;
            return hasGeneration ? new VmClock(page) : () -> 0;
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
