package io.dunlin.node.probes;

import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Discovers the path MTU to one peer, even if a router drops oversized packets silently. Probes are padded (RFC 9764).
 * If the padded probe is lost while the short one is answered, all common underlay MTUs are probed at once (RFC 8899).
 * Not thread-safe.
 */
final class SizeSearch {
    /**
     * The maximum number of sizes. The low bits of a probe's identifier encode the size, with 0 for the unpadded probe.
     */
    static final int MAX_SIZES = 31;

    /** The number of consecutive lost padded probes after which other sizes are tried. */
    static final int MAX_CONSECUTIVE_LOSSES = 3;

    /** The time after which larger sizes are tried again, as kernels do (RFC 8201 section 4). */
    static final Duration RAISE_INTERVAL = Duration.ofMinutes(10);

    /** In the steady state, one round in this many includes a padded probe. */
    private static final int PADDED_PROBE_PERIOD = 3;

    /** The largest MTU of a physical link. An interface with a larger MTU is local to the host. */
    private static final int MAX_LINK_MTU = 9216;

    /** The MTUs that are common with PPPoE, nested tunnels, clouds and VPNs, followed by round numbers. */
    private static final int[] COMMON_MTUS = {
        8950, 8900, 8000, 4000, 1500, 1492, 1480, 1476, 1460, 1450, 1440, 1430, 1420, 1412, 1400, 1380, 1360, 1340,
        1320, 1300, 1280, 1200, 1100, 1000, 900, 800, 700, 576
    };

    /** The candidate sizes in descending order; empty if no search is needed. */
    private final int[] sizes;

    private int known; // the index of the largest size believed to get through
    private int probed; // a bit mask with one bit per size
    private int answered;
    private int lost;
    private int rounds;
    private boolean isSearching;
    private long searchedNanos;

    /** @param interfaceMtu the size of the largest packet that this host sends */
    SizeSearch(int interfaceMtu) {
        this.sizes = interfaceMtu > MAX_LINK_MTU
                ? new int[0]
                : IntStream.concat(
                                IntStream.of(interfaceMtu),
                                Arrays.stream(COMMON_MTUS).filter(size -> size < interfaceMtu))
                        .toArray();
    }

    /**
     * Evaluates the responses to the last round, and returns the sizes to probe next as a bit mask.
     *
     * @param wasAnswered whether the unpadded probe of the last round was answered
     */
    int next(boolean wasAnswered, long nowNanos) {
        if (sizes.length == 0) {
            return 0;
        }
        evaluate(wasAnswered, nowNanos);
        if (known > 0 && nowNanos - searchedNanos >= RAISE_INTERVAL.toNanos()) {
            isSearching = true;
        }
        boolean isDue = isSearching || lost > 0 || rounds++ % PADDED_PROBE_PERIOD == 0;
        answered = 0;
        probed = !isDue ? 0 : isSearching ? (1 << sizes.length) - 1 : 1 << known;
        return probed;
    }

    private void evaluate(boolean wasAnswered, long nowNanos) {
        if (probed == 0 || !wasAnswered) {
            return; // if nothing gets through, the size is not the cause
        }
        if (isSearching) {
            isSearching = false;
            searchedNanos = nowNanos;
            lost = 0;
            known = answered == 0 ? known : Integer.numberOfTrailingZeros(answered);
        } else if ((answered & probed) != 0) {
            lost = 0;
        } else {
            lost++;
            isSearching = lost == MAX_CONSECUTIVE_LOSSES;
        }
    }

    void answered(int index) {
        answered |= 1 << index & probed;
    }

    /**
     * Returns whether the last round should be evaluated soon, because responses are missing or several sizes were
     * probed.
     */
    boolean isUndecided() {
        return probed != 0 && (isSearching || answered == 0);
    }

    int size(int index) {
        return sizes[index];
    }

    /** Returns the current estimate of the path MTU, or 0 if no search is needed. */
    int mtu() {
        return sizes.length == 0 ? 0 : sizes[known];
    }
}
