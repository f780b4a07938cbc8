package io.dunlin.vxlan.io;

import io.dunlin.common.threads.RetryingLock;
import io.dunlin.vxlan.io.internal.TrafficCount;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory device through which the embedding application sends IP packets to the overlay and receives packets from
 * it. It needs no privileges and works on any operating system.
 *
 * <p>The application calls {@link #write} and {@link #read} from any thread; the worker calls {@link #receive} and
 * {@link #send}. Two bounded queues connect them. A full queue drops packets, as a network does.
 */
public final class MemoryDevice implements PacketDevice {
    /** The queue capacity in each direction, in bytes: a few hundred packets of 1,450 bytes. */
    private static final int QUEUE_BYTES = 512 << 10;

    private final String name;
    private final int mtu;
    private final PacketRing outbound;
    private final PacketRing inbound;
    private final TrafficCount traffic = new TrafficCount();
    private final Object writeLock = new Object();
    /** The lock that serializes {@link #send} calls from worker threads that share this device. */
    private final Object sendLock = new Object();

    private final Object readLock = new Object();
    private volatile Signal worker = () -> {};
    private final ReentrantLock waitLock = new RetryingLock();
    private final Condition arrived = waitLock.newCondition();
    /** The number of readers that are waiting or about to wait. Written while holding {@link #waitLock}. */
    private volatile int waitingReaders;

    /** The delegate device that processes packets instead of the embedding application, or null if there is none. */
    private volatile @Nullable PacketDevice delegate;

    private volatile boolean closed;

    /**
     * Creates a device with empty queues.
     *
     * @param name a human-readable name
     * @param mtu the network's inner MTU, in bytes, as returned by {@link #mtu()}; larger packets cause an ICMP error
     */
    public MemoryDevice(String name, int mtu) {
        this.name = Objects.requireNonNull(name, "name");
        this.mtu = mtu;
        this.outbound = new PacketRing(QUEUE_BYTES);
        this.inbound = new PacketRing(QUEUE_BYTES);
    }

    /**
     * Sends the buffer's remaining bytes to the overlay as one IPv4 or IPv6 packet. The node's counters show whether it
     * was forwarded.
     *
     * @return false if the queue is full and the packet was not accepted
     * @throws IllegalArgumentException if the packet exceeds the maximum IP packet size of 65,535 bytes
     * @throws IllegalStateException if the endpoint is closed
     */
    public boolean write(ByteBuffer packet) {
        boolean isQueued = write(MemorySegment.ofBuffer(packet), packet.remaining());
        if (isQueued) {
            packet.position(packet.limit());
        }
        return isQueued;
    }

    /** Sends the first bytes of a memory segment like {@link #write(ByteBuffer)}, without allocating. */
    public boolean write(MemorySegment packet, int bytes) {
        boolean isQueued;
        synchronized (writeLock) {
            requireOpen();
            isQueued = outbound.offer(packet, 0, bytes);
        }
        if (isQueued) {
            worker.raise();
        }
        return isQueued;
    }

    /**
     * Reads the next received packet without blocking.
     *
     * @param into the destination buffer; the packet is stored at its position, which is then advanced
     * @return the packet length in bytes, or 0 if no packet is available
     * @throws IllegalArgumentException if the buffer is too small; the packet remains queued
     * @throws IllegalStateException if the endpoint is closed
     */
    public int read(ByteBuffer into) {
        synchronized (readLock) {
            requireOpen();
            int bytes = inbound.nextLength();
            if (bytes < 0) {
                return 0;
            }
            if (bytes > into.remaining()) {
                throw new IllegalArgumentException(
                        "device \"" + name + "\": packet of " + bytes + " bytes does not fit in the remaining "
                                + into.remaining() + " bytes: use a buffer of " + mtu + " bytes");
            }
            inbound.take(MemorySegment.ofBuffer(into), 0);
            into.position(into.position() + bytes);
            return bytes;
        }
    }

    /**
     * Reads the next received packet, waiting up to the timeout. Several threads may wait; each packet is delivered to
     * one of them.
     *
     * @return the packet length in bytes, or 0 if the timeout elapsed
     */
    public int read(ByteBuffer into, Duration timeout) throws InterruptedException {
        long remainingNanos = TimeUnit.NANOSECONDS.convert(timeout);
        waitLock.lock();
        try {
            // To avoid a lost wakeup, register as a waiter (a volatile write) before checking the queue. send() does
            // the opposite: it enqueues before reading the waiter count. So either this thread sees the packet, or
            // send() sees the waiter.
            addWaitingReaders(1);
            int bytes = read(into);
            while (bytes == 0 && remainingNanos > 0) {
                remainingNanos = arrived.awaitNanos(remainingNanos);
                bytes = read(into);
            }
            return bytes;
        } finally {
            addWaitingReaders(-1);
            waitLock.unlock();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock; the worker only reads it
    private void addWaitingReaders(int change) {
        waitingReaders = waitingReaders + change;
    }

    /**
     * Installs a delegate device, which processes packets directly in the worker thread's batch. The delegate receives
     * all incoming packets, so {@link #read} returns none. The delegate's outgoing packets are sent in addition to
     * those passed to {@link #write}. Closing this device also closes the delegate.
     */
    public void handOver(PacketDevice other) {
        synchronized (writeLock) {
            other.signalTo(worker);
            delegate = other;
        }
        if (closed) {
            other.close();
        }
    }

    /**
     * Removes the delegate installed by {@link #handOver}, so that {@link #read} returns incoming packets again. The
     * caller must close the delegate.
     */
    public void takeBack() {
        delegate = null;
    }

    @Override
    public String name() {
        return name;
    }

    /** Returns the network's inner MTU, in bytes. */
    public int mtu() {
        return mtu;
    }

    @Override
    public int descriptor() {
        return NO_DESCRIPTOR;
    }

    @Override
    public boolean isReady() {
        PacketDevice other = delegate;
        return !closed && (!outbound.isEmpty() || other != null && other.isReady());
    }

    @Override
    public void signalTo(Signal signal) {
        synchronized (writeLock) {
            worker = Objects.requireNonNull(signal, "signal");
            PacketDevice other = delegate;
            if (other != null) {
                other.signalTo(signal);
            }
        }
    }

    @Override
    public int receive(PacketBatch batch) {
        PacketDevice other = delegate;
        int received = receiveWritten(batch);
        try {
            if (other != null && !batch.isFull()) {
                received += other.receive(batch);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("device \"" + name + "\"", e);
        }
        return received;
    }

    private int receiveWritten(PacketBatch batch) {
        int received = 0;
        while (!batch.isFull()) {
            int bytes = outbound.nextLength();
            if (bytes < 0) {
                break;
            }
            if (bytes > batch.room()) {
                throw new IllegalStateException(
                        "device \"" + name + "\": packet of " + bytes + " bytes exceeds the batch's limit of "
                                + batch.room() + " bytes: use a batch for packets of 65535 bytes");
            }
            outbound.take(batch.memory().segment(), batch.nextStart());
            batch.append(bytes);
            received++;
        }
        return received;
    }

    /**
     * Returns whether the delegate device accepts GSO packets, or false if there is no delegate. The embedding
     * application never receives GSO packets: its packets fit the MTU and have complete checksums.
     */
    @Override
    public boolean takesSuperPackets(int protocol) {
        PacketDevice other = delegate;
        return other != null && other.takesSuperPackets(protocol);
    }

    @Override
    public boolean takesPartialChecksums() {
        PacketDevice other = delegate;
        return other != null && other.takesPartialChecksums();
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {
        PacketDevice other = delegate;
        if (other != null) {
            other.send(batch, from, to);
            traffic.received(batch, from, to);
            return;
        }
        synchronized (sendLock) {
            for (int i = from; i < to; i++) {
                if (!batch.isDropped(i) && !offer(batch, i)) {
                    batch.drop(i, DropReason.DEVICE_FULL);
                }
            }
        }
        traffic.received(batch, from, to);
        VarHandle.fullFence(); // make the queued packets visible before checking for waiting readers
        wakeReader();
    }

    @Override
    public void countSent(long packets, long bytes, long outsideBytes) {
        traffic.sent(packets, bytes, outsideBytes);
    }

    @Override
    public Traffic traffic() {
        return traffic.snapshot();
    }

    private boolean offer(PacketBatch batch, int i) {
        if (!batch.isCut(i)) {
            return inbound.offer(batch.memory().segment(), batch.start(i), batch.length(i));
        }
        MemorySegment memory = batch.memory().segment();
        for (int k = 0; k < batch.segments(i); k++) {
            int head = batch.head(i, k);
            if (!inbound.offer(memory, head, batch.headLength(i), batch.body(i, k), batch.bodyLength(i, k))) {
                return false;
            }
        }
        return true;
    }

    private void wakeReader() {
        if (waitingReaders > 0) {
            waitLock.lock();
            try {
                arrived.signalAll();
            } finally {
                waitLock.unlock();
            }
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("device \"" + name + "\" is closed");
        }
    }

    @Override
    public void close() {
        PacketDevice other = delegate;
        try {
            if (other != null && !closed) {
                other.close();
            }
        } finally {
            closeQueues();
        }
    }

    private void closeQueues() {
        synchronized (writeLock) {
            synchronized (readLock) {
                if (closed) {
                    return;
                }
                closed = true;
                outbound.close();
                inbound.close();
            }
        }
        wakeReader();
    }
}
