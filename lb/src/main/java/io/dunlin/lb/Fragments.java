package io.dunlin.lb;

import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.vxlan.FragmentId;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * Applies the translation of a datagram's first fragment, the only one with ports, to its other fragments. Fragments
 * that arrive before the first are held. Not thread-safe: each worker has its own instance, but all share the
 * {@link FragmentTable}.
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

    /** Returns whether the last packet was a fragment that is being held. */
    boolean isHeld() {
        return isHeld;
    }

    /**
     * If the packet is a first fragment, records its translation for later fragments and releases those that were held
     * for it.
     */
    void recordFirst(PacketBatch batch, int index, int vni, Addresses from, Addresses to, long nowNanos) {
        long fragment = FragmentId.of(batch, index);
        if (fragment != FragmentId.NONE) {
            translations.put(vni, (int) fragment, from, to, nowNanos);
            held.release(batch, vni, (int) fragment, from, nowNanos);
        }
    }

    /**
     * Translates a non-initial fragment like its first fragment, or holds it until that arrives.
     *
     * @param to receives the new addresses
     */
    Verdict translateLater(PacketBatch batch, int index, int vni, Addresses from, Addresses to, long nowNanos) {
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
            counters.drop(DropReason.SERVICE_FRAGMENT); // Counts the held fragment that this one evicted.
        }
        isHeld = true;
        return Verdict.DROPPED;
    }
}
