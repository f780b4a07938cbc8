package io.dunlin.links.protocol;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a link sends keepalives, and when it is dead. Any received byte shows that the peer is alive.
 *
 * <ul>
 *   <li>A link that carries packets pings after 0.5 s of silence, and is dead 2.5 s later.
 *   <li>An idle link pings after 10 s of silence, and is dead 5 s later. This also keeps NAT mappings and proxies open.
 *   <li>An end that keeps receiving sends a pong every second without being asked, because on a slow uplink the peer's
 *       ping may wait for a long time behind its other data.
 * </ul>
 *
 * The timeout runs from the ping, so a pause of the local process does not count against the peer. Not thread-safe.
 */
public final class Keepalive {
    /** The interval at which {@link #tick} should be called. */
    public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long BUSY_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BUSY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(2500);
    private static final long IDLE_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PONG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A link counts as carrying packets for this long after the last one. */
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Keepalives alone never add up to this many bytes between two pongs, so pongs do not provoke each other. */
    private static final int PONG_THRESHOLD_BYTES = 256;

    private long heardNanos;
    private long busyUntilNanos;
    private long pongNanos;
    private long bytesSincePong;
    private boolean isAwaitingAnswer;
    private long deadlineNanos;

    /** What a link must do. */
    public enum Action {
        NONE,
        PING,
        PONG,
        CLOSE
    }

    public Keepalive(long nowNanos) {
        heardNanos = nowNanos;
        busyUntilNanos = nowNanos;
        pongNanos = nowNanos;
    }

    /**
     * Advances the time.
     *
     * @param receivedBytes the number of bytes received since the last tick
     * @param hadPackets whether packets were offered or received since the last tick
     */
    public Action tick(long nowNanos, long receivedBytes, boolean hadPackets) {
        if (hadPackets) {
            busyUntilNanos = nowNanos + BUSY_NANOS;
        }
        if (receivedBytes > 0) {
            heardNanos = nowNanos;
            isAwaitingAnswer = false;
            bytesSincePong += receivedBytes;
            if (bytesSincePong < PONG_THRESHOLD_BYTES || nowNanos - pongNanos < PONG_INTERVAL_NANOS) {
                return Action.NONE;
            }
            pongNanos = nowNanos;
            bytesSincePong = 0;
            return Action.PONG;
        }
        if (isAwaitingAnswer) {
            return nowNanos - deadlineNanos >= 0 ? Action.CLOSE : Action.NONE;
        }
        boolean isBusy = busyUntilNanos - nowNanos > 0;
        if (nowNanos - heardNanos < (isBusy ? BUSY_SILENCE_NANOS : IDLE_SILENCE_NANOS)) {
            return Action.NONE;
        }
        isAwaitingAnswer = true;
        deadlineNanos = nowNanos + (isBusy ? BUSY_TIMEOUT_NANOS : IDLE_TIMEOUT_NANOS);
        return Action.PING;
    }
}
