package io.dunlin.vxlan.io.linux.internal;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** System calls on file descriptors: open(2), close(2), dup3(2), read(2), write(2), ioctl(2) and eventfd(2). */
public final class FileCalls {
    static final int O_RDONLY = 0;
    public static final int O_RDWR = 2;
    public static final int O_NONBLOCK = 0x800;
    public static final int O_CLOEXEC = 0x8_0000;

    static final int EFD_NONBLOCK = O_NONBLOCK;
    static final int EFD_CLOEXEC = O_CLOEXEC;

    private static final LibcFunction OPEN = LibcFunction.named("open");
    private static final LibcFunction CLOSE = LibcFunction.named("close");
    private static final LibcFunction DUP3 = LibcFunction.named("dup3");
    private static final LibcFunction READ = LibcFunction.named("read");
    private static final LibcFunction WRITE = LibcFunction.named("write");
    private static final LibcFunction WRITEV = LibcFunction.named("writev");
    private static final LibcFunction IOCTL = LibcFunction.named("ioctl");
    private static final LibcFunction EVENTFD = LibcFunction.named("eventfd");
    private static final LibcFunction GETEUID = LibcFunction.named("geteuid");

    private FileCalls() {}

    /** Returns the effective user ID, as the process's own user namespace maps it. */
    public static long effectiveUser() {
        return Integer.toUnsignedLong(GETEUID.callUnchecked(0, 0, 0, 0, 0));
    }

    public static int open(CallState state, String path, int flags) {
        try (var arena = Arena.ofConfined()) {
            return OPEN.call(state, arena.allocateFrom(path).address(), flags, 0);
        }
    }

    /**
     * Closes a descriptor. Errors are ignored because the descriptor is released regardless (close(2), "Dealing with
     * error returns").
     */
    public static void close(int descriptor) {
        CLOSE.callUnchecked(descriptor, 0, 0, 0, 0);
    }

    /** Atomically makes {@code target} refer to the file of {@code source}, and closes its previous file. */
    static int replace(CallState state, int source, int target) {
        return DUP3.call(state, source, target, O_CLOEXEC);
    }

    public static int read(CallState state, int descriptor, long address, int bytes) {
        return READ.call(state, descriptor, address, bytes);
    }

    /** Returns the number of bytes read, or -1 on failure. Use {@link #read} to get the errno. */
    public static int readUnchecked(int descriptor, long address, int bytes) {
        return READ.callUnchecked(descriptor, address, bytes, 0, 0);
    }

    static int write(CallState state, int descriptor, long address, int bytes) {
        return WRITE.callOnHotPath(state, descriptor, address, bytes, 0, 0);
    }

    /** Calls write(2) and ignores errors. Thread-safe. */
    static void writeUnchecked(int descriptor, long address, int bytes) {
        WRITE.callUnchecked(descriptor, address, bytes, 0, 0);
    }

    /**
     * Calls writev(2).
     *
     * @param iovecs the address of {@code count} iovec structures, as stored by {@link IovecArray}
     */
    static int writev(CallState state, int descriptor, long iovecs, int count) {
        return WRITEV.callOnHotPath(state, descriptor, iovecs, count, 0, 0);
    }

    public static int ioctl(CallState state, int descriptor, long request, MemorySegment argument) {
        return IOCTL.call(state, descriptor, request, argument.address());
    }

    static int eventfd(CallState state, int value, int flags) {
        return EVENTFD.call(state, value, flags, 0);
    }
}
