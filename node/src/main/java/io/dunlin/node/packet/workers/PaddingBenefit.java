package io.dunlin.node.packet.workers;

import java.util.SplittableRandom;

/**
 * Finds out whether a worker is the bottleneck, so that padding, which saves CPU time, lets it handle more packets.
 *
 * <p>The worker's load cannot tell. A worker that shares a core is the bottleneck at half of it, and a full link keeps it just as
 * busy. There, padding would only take bandwidth from the packets. A busy worker therefore tries the opposite of its verdict for
 * one period now and then, and compares the packet rates. The clearer the evidence, the rarer the trials (docs/adr/0106).
 *
 * <p>Confined to the worker's thread. Does not allocate.
 */
final class PaddingBenefit {
    static final long PERIOD_NANOS = 10_000_000;

    /** A worker that works for a smaller share of the time never pads. */
    private static final double BUSY = 0.3;

    /** The weight of the latest period in the load, which is low enough to ignore a burst. */
    private static final double LOAD_WEIGHT = 0.125;

    /** The gain in the packet rate that padding must bring. */
    private static final double MIN_GAIN = 0.02;

    /** One trial counts for no more than this gain or loss, because the traffic may have changed meanwhile. */
    private static final double MAX_GAIN = 0.3;

    /** The most periods between two trials. */
    private static final int LONGEST_PAUSE = 40;

    // The limits of the evidence. Rates are noisy where the CPU limits them, and steady where a link does.
    private static final double MOST_FOR = 1.5;
    private static final double MOST_AGAINST = -0.5;

    /** Keeps the trials of two nodes from coinciding. */
    private final SplittableRandom random;

    private long periodStart;
    private long workNanos;
    private long packets;

    private double load;
    private double previousRate;

    /** The sum of the trials' gains, within those limits. The verdict is its sign. */
    private double evidence;

    private int pause = 1;
    private int periodsUntilTrial = 1;
    private boolean isPadding;

    PaddingBenefit(long nowNanos) {
        this.periodStart = nowNanos;
        this.random = new SplittableRandom(nowNanos);
    }

    /** Returns whether to pad in the current period. */
    boolean isPadding() {
        return isPadding;
    }

    /** Notes a stretch of work, and the packets that it has handled. */
    void add(long startNanos, long endNanos, int handled) {
        workNanos += endNanos - startNanos;
        packets += handled;
        long elapsed = endNanos - periodStart;
        if (elapsed >= PERIOD_NANOS) {
            endPeriod(elapsed);
            periodStart = endNanos;
            workNanos = 0;
            packets = 0;
        }
    }

    private void endPeriod(long elapsed) {
        // A long period ends a pause of the traffic or of the JVM. It says nothing about padding, and replaces the load
        // sooner.
        double periods = (double) elapsed / PERIOD_NANOS;
        load += Math.min(1, LOAD_WEIGHT * periods) * ((double) Math.min(workNanos, PERIOD_NANOS) / elapsed - load);
        double rate = periods < 2 && load >= BUSY ? packets / periods : 0;
        if (rate == 0) {
            periodsUntilTrial = Math.max(1, periodsUntilTrial);
        } else if (periodsUntilTrial == 0) {
            weigh(isPadding ? rate : previousRate, isPadding ? previousRate : rate);
            periodsUntilTrial = pause + random.nextInt(2);
        } else {
            periodsUntilTrial--;
        }
        previousRate = rate;
        isPadding = load >= BUSY && (evidence > 0) != (periodsUntilTrial == 0);
    }

    private void weigh(double paddedRate, double plainRate) {
        double gain = 2 * (paddedRate - plainRate) / (paddedRate + plainRate);
        evidence = Math.clamp(evidence + Math.clamp(gain, -MAX_GAIN, MAX_GAIN) - MIN_GAIN, MOST_AGAINST, MOST_FOR);
        if (evidence <= 0) {
            pause = 1 + (int) (LONGEST_PAUSE * evidence / MOST_AGAINST);
        } else {
            // Needless padding costs bytes in every period, so one doubt is enough to look again at once.
            pause = gain > MIN_GAIN ? Math.min(2 * pause + 2, LONGEST_PAUSE) : 1;
        }
    }
}
