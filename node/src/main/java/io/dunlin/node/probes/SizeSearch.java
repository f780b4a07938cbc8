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
    static final int MOST = 31;

    /** The number of consecutive lost padded probes after which other sizes are tried. */
    static final int LOST_IN_A_ROW = 3;

    /** The time after which larger sizes are tried again, as kernels do (RFC 8201 section 4). */
    static final Duration AGAIN = Duration.ofMinutes(10);

    /** In the steady state, one round in this many includes a padded probe. */
    private static final int EVERY = 3;

    /** The largest MTU of a physical link. An interface with a larger MTU is local to the host. */
    private static final int LARGEST = 9216;

    /** The MTUs that are common with PPPoE, nested tunnels, clouds and VPNs, followed by round numbers. */
    private static final int[] USUAL = {
        8950, 8900, 8000, 4000, 1500, 1492, 1480, 1476, 1460, 1450, 1440, 1430, 1420, 1412, 1400, 1380, 1360, 1340,
        1320, 1300, 1280, 1200, 1100, 1000, 900, 800, 700, 576
    };

    /** The candidate sizes in descending order; empty if no search is needed. */
    private final int[] sizes;

    private int known; // the index of the largest size believed to get through
    private int asked; // a bit mask with one bit per size
    private int answered;
    private int lost;
    private int rounds;
    private boolean isSearching;
    private long searchedNanos;

    /** @param whole the size of the largest packet that this host sends */
    SizeSearch(int whole) {
        this.sizes = whole > LARGEST
                ? new int[0]
                : IntStream.concat(IntStream.of(whole), Arrays.stream(USUAL).filter(size -> size < whole))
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
        conclude(wasAnswered, nowNanos);
        if (known > 0 && nowNanos - searchedNanos >= AGAIN.toNanos()) {
            isSearching = true;
        }
        boolean isDue = isSearching || lost > 0 || rounds++ % EVERY == 0;
        answered = 0;
        asked = !isDue ? 0 : isSearching ? (1 << sizes.length) - 1 : 1 << known;
        return asked;
    }

    private void conclude(boolean wasAnswered, long nowNanos) {
        if (asked == 0 || !wasAnswered) {
            return; // if nothing gets through, the size is not the cause
        }
        if (isSearching) {
            isSearching = false;
            searchedNanos = nowNanos;
            lost = 0;
            known = answered == 0 ? known : Integer.numberOfTrailingZeros(answered);
        } else if ((answered & asked) != 0) {
            lost = 0;
        } else {
            lost++;
            isSearching = lost == LOST_IN_A_ROW;
        }
    }

    void answered(int index) {
        answered |= 1 << index & asked;
    }

    /**
     * Returns whether the last round should be evaluated soon, because responses are missing or several sizes were
     * probed.
     */
    boolean isUndecided() {
        return asked != 0 && (isSearching || answered == 0);
    }

    int size(int index) {
        return sizes[index];
    }

    /** Returns the current estimate of the path MTU, or 0 if no search is needed. */
    int largest() {
        return sizes.length == 0 ? 0 : sizes[known];
    }
}
