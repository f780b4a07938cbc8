package io.dunlin.node.packet.path;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Predicate;

/**
 * A lookup table of the VTEPs whose path MTU is below the MTU of the underlay interface. The table is replaced
 * atomically. Workers consult it before sending, and report to it when the kernel rejects a packet as too big.
 * They also mark the VTEPs to which they send large packets, so that the path MTUs in use are verified more often.
 */
public final class PathMtus {
    /** The value returned for a VTEP whose path MTU is not known to be lower than the interface MTU. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** The maximum number of VTEPs with a pending "packet too big" report. */
    private static final int MAX_REJECTED = 1000;

    private static final long GOLDEN = 0x9E37_79B9_7F4A_7C15L;

    /**
     * The number of longs per hash table slot: two for the address, and one for the MTU, which is 0 in an empty slot.
     */
    private static final int WORDS = 3;

    private static final int MARK_BITS = 10;

    /** For each hash of a VTEP, the last period in which a large packet was sent. A collision only causes extra probes. */
    private final AtomicIntegerArray marks = new AtomicIntegerArray(1 << MARK_BITS);

    private volatile int period = 1;
    private volatile long[] slots = {};
    private final Set<IpAddress> rejected = new LinkedHashSet<>(); // guarded by its own monitor
    private volatile Runnable onRejected = () -> {};

    /** Returns the path MTU to a VTEP in bytes, or {@link #UNLIMITED} if none is known. Thread-safe. */
    public int mtuTo(long high, long low) {
        long[] table = slots;
        if (table.length == 0) {
            return UNLIMITED;
        }
        for (int slot = slot(high, low, table.length); ; slot = next(slot, table.length)) {
            int mtu = (int) table[slot + 2];
            if (mtu == 0) {
                return UNLIMITED;
            }
            if (table[slot] == high && table[slot + 1] == low) {
                return mtu;
            }
        }
    }

    private static int slot(long high, long low, int length) {
        long hash = (high * 31 + low) * GOLDEN;
        return (int) Long.remainderUnsigned(hash >>> 16, length / WORDS) * WORDS;
    }

    private static int next(int slot, int length) {
        return slot + WORDS == length ? 0 : slot + WORDS;
    }

    /** Records that a large packet is sent to a VTEP. Thread-safe, and writes shared memory only once per period. */
    void markLargePacket(long high, long low) {
        int mark = mark(high, low);
        int current = period;
        if (marks.getOpaque(mark) != current) {
            marks.setOpaque(mark, current);
        }
    }

    /** Starts a new period, and returns a test for the VTEPs that were marked since the last call. Calls must not overlap. */
    public Predicate<IpAddress> drainMarked() {
        int ended = period;
        period = ended + 1;
        return vtep -> marks.getOpaque(mark(vtep.high(), vtep.low())) >= ended;
    }

    private static int mark(long high, long low) {
        return (int) ((high ^ low) * GOLDEN >>> Long.SIZE - MARK_BITS);
    }

    /** Replaces all path MTU entries. Calls must not overlap. */
    public void replace(Map<IpAddress, Integer> mtus) {
        var table = new long[mtus.size() * 2 * WORDS]; // a load factor of 0.5
        mtus.forEach((vtep, mtu) -> {
            int slot = slot(vtep.high(), vtep.low(), table.length);
            while (table[slot + 2] != 0) {
                slot = next(slot, table.length);
            }
            table[slot] = vtep.high();
            table[slot + 1] = vtep.low();
            table[slot + 2] = mtu;
        });
        slots = table;
    }

    /**
     * Sets the callback to run when the kernel rejects a packet as too big. The callback must not block, and should
     * arrange for {@link #drainRejected} to be called.
     */
    public void onRejected(Runnable task) {
        onRejected = task;
    }

    /** Reports that the kernel rejected a packet to a VTEP as too big. Thread-safe. */
    void rejected(long high, long low) {
        boolean isFirst;
        synchronized (rejected) {
            isFirst = rejected.isEmpty();
            if (rejected.size() < MAX_REJECTED) {
                rejected.add(new IpAddress(high, low));
            }
        }
        if (isFirst) {
            onRejected.run();
        }
    }

    /** Returns and clears the VTEPs for which packets were rejected since the last call. */
    public List<IpAddress> drainRejected() {
        synchronized (rejected) {
            List<IpAddress> taken = List.copyOf(rejected);
            rejected.clear();
            return taken;
        }
    }
}
