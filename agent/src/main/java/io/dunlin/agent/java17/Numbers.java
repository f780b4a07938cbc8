package io.dunlin.agent.java17;

import java.time.Duration;

/** The additions to {@link Math} and {@link Duration}. */
public final class Numbers {
    private Numbers() {}

    @Replaces(Math.class)
    public static int ceilDiv(int dividend, int divisor) {
        return (int) ceilDiv((long) dividend, (long) divisor);
    }

    @Replaces(Math.class)
    public static long ceilDiv(long dividend, int divisor) {
        return ceilDiv(dividend, (long) divisor);
    }

    @Replaces(Math.class)
    public static long ceilDiv(long dividend, long divisor) {
        return Math.floorDiv(dividend, divisor) + (dividend % divisor == 0 ? 0 : 1);
    }

    @Replaces(Math.class)
    public static int clamp(long value, int min, int max) {
        return (int) clamp(value, (long) min, (long) max);
    }

    @Replaces(Math.class)
    public static long clamp(long value, long min, long max) {
        if (min > max) {
            throw new IllegalArgumentException(min + " > " + max);
        }
        return Math.min(max, Math.max(value, min));
    }

    @Replaces(Math.class)
    public static double clamp(double value, double min, double max) {
        if (Double.isNaN(min) || Double.isNaN(max) || Double.compare(min, max) > 0) {
            throw new IllegalArgumentException(min + " > " + max);
        }
        return Math.min(max, Math.max(value, min));
    }

    @Replaces(Duration.class)
    public static boolean isPositive(Duration duration) {
        return !duration.isNegative() && !duration.isZero();
    }
}
