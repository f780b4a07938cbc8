package io.dunlin.node.packet.capture;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges the rings of a capture into one pcapng stream. {@link io.dunlin.node.PacketCapture} documents the methods.
 * Thread-safe.
 */
public final class CaptureReader {
    /** How long the reader waits when all rings are empty. It polls, because waking it would cost the workers time. */
    private static final long POLL_MILLIS = 5;

    /** The number of encoded bytes at which a read returns although more packets are waiting. */
    private static final int CHUNK_BYTES = 64 << 10;

    private final Captures captures;
    private final CaptureSession session;
    private final LongSupplier nanoClock;

    /** The difference between the wall clock and {@link #nanoClock} when the capture started, in nanoseconds. */
    private final long epochOffset;

    private final AtomicLong packets = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition closing = lock.newCondition();

    // Guarded by the lock.
    private final PcapngWriter writer = new PcapngWriter();
    private final WirePackets wire = new WirePackets();
    private final byte[] packet;
    private int described;
    private boolean isFinished;
    private boolean isClosed;

    CaptureReader(Captures captures, CaptureSession session, String origin, long nowMillis, LongSupplier nanoClock) {
        this.captures = captures;
        this.session = session;
        this.nanoClock = nanoClock;
        this.epochOffset = TimeUnit.MILLISECONDS.toNanos(nowMillis) - nanoClock.getAsLong();
        this.packet = new byte[session.options().snapLength()];
        writer.sectionHeader(origin);
    }

    /** Reads at least one byte, or returns -1 at the end of the stream. */
    public int read(byte[] target, int offset, int length) throws IOException {
        lock.lock();
        try {
            while (true) {
                if (isClosed) {
                    throw new IOException("the capture is closed");
                }
                if (writer.available() == 0 && !isFinished) {
                    encodeWaitingPackets();
                }
                if (writer.available() > 0) {
                    return writer.take(target, offset, length);
                }
                if (isFinished) {
                    return -1;
                }
                var _ = closing.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for captured packets");
        } finally {
            lock.unlock();
        }
    }

    private void encodeWaitingPackets() {
        // The flag is read before the rings, because only a ring that is empty after the stop stays empty.
        boolean wasStopped = session.isStopped();
        describeNewInterfaces();
        while (writer.available() < CHUNK_BYTES) {
            CaptureRing ring = ringWithOldestPacket();
            if (ring == null) {
                if (wasStopped) {
                    finish();
                }
                return;
            }
            encode(wire.takeFrom(ring));
            if (isComplete()) {
                stop();
                finish();
                return;
            }
        }
    }

    /**
     * Returns the ring whose next packet is the oldest, or null if all are empty. A request may enter a ring that the
     * scan has passed while its reply enters a later one, so the scan is repeated until its result is stable.
     */
    private @Nullable CaptureRing ringWithOldestPacket() {
        CaptureRing oldest = null;
        CaptureRing previous;
        do {
            previous = oldest;
            for (CaptureRing ring : session.rings()) {
                if (!ring.isEmpty() && (oldest == null || ring.oldestNanos() - oldest.oldestNanos() < 0)) {
                    oldest = ring;
                }
            }
        } while (!Objects.equals(oldest, previous));
        return oldest;
    }

    private void encode(CaptureRing.Entry entry) {
        if (entry.interfaceId() >= described) {
            describeNewInterfaces();
        }
        for (int k = 0; k < wire.count() && !isComplete(); k++) {
            writer.packet(
                    entry.interfaceId(),
                    epochOffset + entry.nanos(),
                    entry.isOutbound(),
                    packet,
                    wire.copy(k, packet),
                    wire.length(k),
                    k == 0 ? entry.droppedBefore() : 0);
            packets.incrementAndGet();
        }
    }

    private boolean isComplete() {
        return packets.get() == session.options().maxPackets();
    }

    private void describeNewInterfaces() {
        for (CaptureInterface added : session.interfacesFrom(described)) {
            writer.interfaceDescription(added.name(), packet.length);
            described++;
        }
    }

    private void finish() {
        describeNewInterfaces();
        long now = epochOffset + nanoClock.getAsLong();
        for (CaptureInterface each : session.interfacesFrom(0)) {
            writer.interfaceStatistics(each.id(), now, each.dropped());
        }
        isFinished = true;
    }

    public void stop() {
        captures.stop(session);
    }

    public long packets() {
        return packets.get();
    }

    public long dropped() {
        return session.interfacesFrom(0).stream()
                .mapToLong(CaptureInterface::dropped)
                .sum();
    }

    public void close() {
        stop();
        lock.lock();
        try {
            if (!isClosed) {
                isClosed = true;
                closing.signalAll();
                captures.release(session);
            }
        } finally {
            lock.unlock();
        }
    }
}
