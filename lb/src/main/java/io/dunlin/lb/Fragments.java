package io.dunlin.lb;

import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.vxlan.internal.FragmentId;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * Translates the addresses of IP fragments. Only the first fragment of a datagram carries the ports, so its translation
 * is reused for the remaining fragments. Fragments that arrive before the first fragment are buffered. Not thread-safe:
 * each worker has its own instance, but all workers share the {@link FragmentTable}.
 */
final class Fragments {
    private final FragmentTable translations;
    private final HeldFragments held = new HeldFragments();
    private final Counters counters;
    private boolean isHeld;

    Fragments(FragmentTable translations, Counters counters) {
        this.translations = translations;
        this.counters = counters;
    }

    /** Resets the per-packet state. */
    void begin() {
        isHeld = false;
    }

    /** Returns whether the last packet was an out-of-order IP fragment that has been buffered. */
    boolean isHeld() {
        return isHeld;
    }

    /**
     * If the packet is the first fragment of a datagram, records its address translation for the remaining fragments,
     * and appends any buffered fragments of that datagram to the batch.
     */
    void recordFirst(PacketBatch batch, int index, int vni, Addresses from, Addresses to, long nowNanos) {
        long fragment = FragmentId.of(batch, index);
        if (fragment != FragmentId.NONE) {
            translations.put(vni, (int) fragment, from, to, nowNanos);
            held.release(batch, vni, (int) fragment, from, nowNanos);
        }
    }

    /**
     * Applies the first fragment's address translation to a non-initial fragment, or buffers the fragment if the first
     * fragment has not arrived yet.
     *
     * @param to receives the translated addresses
     */
    Verdict translateNonInitial(PacketBatch batch, int index, int vni, Addresses from, Addresses to, long nowNanos) {
        int fragment = (int) FragmentId.of(batch, index);
        if (translations.lookup(vni, fragment, from, to, nowNanos)) {
            if (to.isSame(from)) {
                return Verdict.PASSED;
            }
            AddressRewrite.rewrite(batch, index, to);
            return Verdict.REWRITTEN;
        }
        if (!HeldFragments.fits(batch, index)) {
            batch.drop(index, DropReason.SERVICE_FRAGMENT);
            return Verdict.DROPPED;
        }
        if (held.hold(batch, index, vni, fragment, from, nowNanos)) {
            // Count the older fragment that was evicted from the buffer as dropped.
            counters.drop(DropReason.SERVICE_FRAGMENT);
        }
        isHeld = true;
        return Verdict.DROPPED;
    }
}
