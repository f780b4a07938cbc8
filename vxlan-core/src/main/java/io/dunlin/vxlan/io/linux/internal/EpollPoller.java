package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A poller based on level-triggered epoll(7). A source that is not drained is reported again by the next poll, so a
 * worker may stop reading when its batch is full. In-memory sources wake the poller through an eventfd. It is
 * edge-triggered, so each write is reported once and the worker never has to read it. Its 64-bit counter cannot fill up.
 *
 * <p><b>No wakeup is lost.</b> The {@code phase} field has two writers. The worker changes it from RUNNING to WAITING
 * before blocking, and back to RUNNING afterwards. {@link #raise} swaps in RAISED. Writes to one field are totally
 * ordered, so there are two cases. If the raise comes first, the worker's transition to WAITING fails and the worker
 * does not block. If it comes later, the raising thread sees WAITING and writes to the eventfd. In both cases the
 * worker sees what the raising thread published once it swaps RAISED out (its acquire pairs with the raise's release),
 * and only then checks its in-memory sources. A raise between two calls to {@link #poll} takes effect in the next call.
 *
 * <p>Rejected alternative: a "waiting" flag that the raising thread only reads. It saves a few nanoseconds, but is
 * correct only if every publisher issues a full fence before that read. Also, a raise before the flag is set would be
 * lost if the worker has no in-memory state to recheck.
 *
 * <p>If a {@link LinuxUdpSocket} is registered with several pollers, a datagram may wake only the first one that is
 * waiting ({@code EPOLLEXCLUSIVE}). The later ones then do not report it.
 *
 * <p>{@link #poll} does not allocate. It blocks in native code, so it must run on a platform thread.
 */
public final class EpollPoller implements Poller {
    /**
     * The maximum number of events per call. The kernel moves reported level-triggered sources to the end of the ready
     * list, so the next call returns the rest.
     */
    private static final int MAX_EVENTS = 64;

    private static final int RUNNING = 0;
    private static final int WAITING = 1;
    private static final int RAISED = 2;

    /**
     * The {@code epoll_event.data} value that identifies the wakeup eventfd. For all other descriptors, {@code data} is
     * an index into {@link #sources}.
     */
    private static final long WAKE_UP = -1;

    private static final ValueLayout.OfLong EVENT_DATA = ValueLayout.JAVA_LONG_UNALIGNED;
    private static final Duty REMOVED = nowNanos -> 0;

    private static final VarHandle PHASE;

    static {
        try {
            PHASE = MethodHandles.lookup().findVarHandle(EpollPoller.class, "phase", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final CallState state = new CallState();
    // The garbage collector frees this memory, so close() cannot free it while the kernel is writing events.
    private final Arena arena = Arena.ofAuto();
    private final MemorySegment events = arena.allocate((long) MAX_EVENTS * EpollCalls.EVENT_SIZE, 8);
    private final MemorySegment one = arena.allocateFrom(JAVA_LONG, 1);
    private final int wakeUp;
    private int epoll;

    @SuppressWarnings("UnusedVariable") // accessed through PHASE
    private volatile int phase = RUNNING;

    /** The registered packet sources. Removing a source sets its element to null. */
    private @Nullable Pollable[] sources = new Pollable[8];

    private Duty[] duties = new Duty[8];
    private int slots;
    private int[] readySlots = new int[MAX_EVENTS + 8];
    private int readyCount;
    private volatile boolean closed; // written while holding this

    /** Held during a blocking poll, so that {@link #close} can wait for its end. */
    private final Object waitLock = new Object();

    private EpollPoller(int epoll, int wakeUp) {
        this.epoll = epoll;
        this.wakeUp = wakeUp;
    }

    /**
     * Opens a poller with no sources.
     *
     * @throws LinuxException if a system call fails; no descriptors are left open
     */
    public static EpollPoller open() throws IOException {
        var state = new CallState();
        int epoll = LinuxException.check(EpollCalls.create(state), "epoll_create1", "poller");
        int wakeUp = FileCalls.eventfd(state, 0, FileCalls.EFD_NONBLOCK | FileCalls.EFD_CLOEXEC);
        if (wakeUp < 0) {
            FileCalls.close(epoll);
            throw new LinuxException("eventfd", "poller", -wakeUp);
        }
        var poller = new EpollPoller(epoll, wakeUp);
        try {
            poller.watch(wakeUp, EpollCalls.EPOLLIN | EpollCalls.EPOLLET, WAKE_UP);
            return poller;
        } catch (Throwable t) { // No descriptor may leak.
            poller.close();
            throw t;
        }
    }

    @Override
    public void add(Pollable source, Duty duty) throws IOException {
        Objects.requireNonNull(source, "source");
        Objects.requireNonNull(duty, "duty");
        if (closed) {
            throw new IllegalStateException("the poller is closed");
        }
        if (slotOf(source) >= 0) {
            throw new IllegalArgumentException(source + " is already registered with the poller");
        }
        int slot = freeSlot();
        if (source.descriptor() == Pollable.NO_DESCRIPTOR) {
            source.signalTo(this);
        } else {
            int exclusive = source instanceof LinuxUdpSocket ? EpollCalls.EPOLLEXCLUSIVE : 0;
            watch(source.descriptor(), EpollCalls.EPOLLIN | exclusive, slot);
        }
        sources[slot] = source;
        duties[slot] = duty;
    }

    private int freeSlot() {
        for (int slot = 0; slot < slots; slot++) {
            if (sources[slot] == null) {
                return slot;
            }
        }
        if (slots == sources.length) {
            sources = Arrays.copyOf(sources, 2 * slots);
            duties = Arrays.copyOf(duties, 2 * slots);
            readySlots = Arrays.copyOf(readySlots, MAX_EVENTS + 2 * slots);
        }
        return slots++;
    }

    private void watch(int descriptor, int interest, long data) throws LinuxException {
        events.set(JAVA_INT, 0, interest); // errors are always reported
        events.set(EVENT_DATA, EpollCalls.EVENT_DATA, data);
        int result = EpollCalls.control(state, epoll, EpollCalls.EPOLL_CTL_ADD, descriptor, events.address());
        LinuxException.check(result, "epoll_ctl", "descriptor " + descriptor);
    }

    @Override
    public void remove(Pollable source) throws IOException {
        Objects.requireNonNull(source, "source");
        int slot = slotOf(source);
        if (slot < 0) {
            throw new IllegalArgumentException(source + " is not registered with the poller");
        }
        sources[slot] = null;
        // Install a no-op handler, because a caller may still be iterating over the ready sources from the last poll.
        duties[slot] = REMOVED;
        int descriptor = source.descriptor();
        if (descriptor != Pollable.NO_DESCRIPTOR) {
            int result = EpollCalls.control(state, epoll, EpollCalls.EPOLL_CTL_DEL, descriptor, events.address());
            LinuxException.check(result, "epoll_ctl", "descriptor " + descriptor);
        }
    }

    /** Returns the index of the packet source in {@link #sources}, or -1 if it is not registered. */
    @SuppressWarnings("ReferenceEquality") // sources are compared by identity: two equal records are two sources
    private int slotOf(Pollable source) {
        for (int slot = 0; slot < slots; slot++) {
            if (sources[slot] == source) {
                return slot;
            }
        }
        return -1;
    }

    @Override
    public int poll(long timeoutNanos) throws IOException {
        readyCount = 0;
        boolean raised = phase == RAISED && consumeWakeup();
        pollMemorySources();
        int milliseconds = raised || readyCount > 0 ? 0 : milliseconds(timeoutNanos);
        boolean waiting = milliseconds != 0 && PHASE.compareAndSet(this, RUNNING, WAITING);
        int count = waiting ? block(milliseconds) : await(0);
        if (milliseconds != 0 && consumeWakeup()) {
            // This cannot report an in-memory source twice, because the poll blocks only if none was ready in the first
            // check.
            pollMemorySources();
        }
        if (count < 0) {
            throw new LinuxException("epoll_wait", "poller", -count);
        }
        for (int i = 0; i < count; i++) {
            long data = events.get(EVENT_DATA, (long) i * EpollCalls.EVENT_SIZE + EpollCalls.EVENT_DATA);
            if (data != WAKE_UP) {
                readySlots[readyCount++] = (int) data;
            }
        }
        return readyCount;
    }

    private int block(int milliseconds) {
        synchronized (waitLock) {
            return await(milliseconds);
        }
    }

    private int await(int milliseconds) {
        return closed ? -Errno.EBADF : EpollCalls.await(state, epoll, events.address(), MAX_EVENTS, milliseconds);
    }

    /**
     * Resets the poller to RUNNING and returns whether a wakeup was pending. Data published before the corresponding
     * {@link #raise} call is visible afterwards.
     */
    private boolean consumeWakeup() {
        return (int) PHASE.getAndSet(this, RUNNING) == RAISED;
    }

    private void pollMemorySources() {
        for (int slot = 0; slot < slots; slot++) {
            Pollable source = sources[slot];
            if (source != null && source.descriptor() == Pollable.NO_DESCRIPTOR && source.isReady()) {
                readySlots[readyCount++] = slot;
            }
        }
    }

    /** Converts a timeout to milliseconds, rounding up so that the wait never ends before the deadline. */
    private static int milliseconds(long timeoutNanos) {
        if (timeoutNanos < 0) {
            return -1;
        }
        long rounded = timeoutNanos / 1_000_000 + (timeoutNanos % 1_000_000 == 0 ? 0 : 1);
        return (int) Math.min(rounded, TimeUnit.DAYS.toMillis(1));
    }

    @Override
    public Duty ready(int index) {
        if (index >= readyCount) {
            throw new IndexOutOfBoundsException(
                    "index " + index + " is out of bounds for " + readyCount + " ready sources");
        }
        return duties[readySlots[index]];
    }

    @Override
    public void raise() {
        if ((int) PHASE.getAndSet(this, RAISED) == WAITING) {
            wakeUp();
        }
    }

    /**
     * Wakes a blocked worker by writing to the eventfd (the slow path). This method is synchronized with
     * {@link #close}, because a closed descriptor's number may be reused for another file.
     */
    private synchronized void wakeUp() {
        if (!closed) {
            FileCalls.writeUnchecked(wakeUp, one.address(), Long.BYTES);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            // Closing the descriptors would not wake a blocked thread, and would discard a wakeup that it has not seen.
            FileCalls.writeUnchecked(wakeUp, one.address(), Long.BYTES);
            synchronized (waitLock) {
                FileCalls.close(wakeUp);
                FileCalls.close(epoll);
                epoll = Pollable.NO_DESCRIPTOR;
            }
        }
    }
}
