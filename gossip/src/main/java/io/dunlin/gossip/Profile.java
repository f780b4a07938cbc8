package io.dunlin.gossip;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * The intervals and timeouts of the gossip protocol. {@link #lan}, {@link #wan} and {@link #local} match memberlist's
 * presets, so that mixed clusters use the same timing. Change individual values only with good reason.
 *
 * @param probeInterval the time between probes. One member is probed per interval, so n members take n intervals. A
 *     crash is first detected after 1.58 intervals (e / (e − 1)) on average, regardless of cluster size. Must be longer
 *     than {@code probeTimeout}
 * @param probeTimeout the time to wait for a direct ack before requesting indirect pings; should exceed the 99th
 *     percentile of the round-trip time
 * @param indirectChecks the number of members asked for an indirect ping; each one guards against packet loss on the
 *     direct path
 * @param suspicionMult the multiplier of the suspicion timeout. A confirmed suspect is declared dead after
 *     {@code suspicionMult · max(1, log10 n) · probeInterval}. A larger value tolerates slower members but delays
 *     detection
 * @param suspicionMaxTimeoutMult the factor that extends the suspicion timeout while there are no confirmations,
 *     because a single reporting member may itself be partitioned
 * @param awarenessMax the highest local health score plus 1. A member that misses responses slows its probes by up to
 *     this factor
 * @param gossipInterval the time between gossip rounds, in which updates are sent to {@code gossipNodes} random members
 * @param gossipNodes the number of members contacted in each gossip round
 * @param gossipToTheDead how long a dead member still receives gossip, so that it can refute a false positive
 * @param pushPullInterval the time between full state exchanges with a random member, multiplied by {@code ceil(log2 n
 *     − 5) + 1} above 32 members
 * @param streamTimeout the timeout for a complete request and response on a stream
 * @param retransmitMult the multiplier of the retransmit limit. Each member transmits an update {@code retransmitMult ·
 *     ceil(log10(n + 1))} times
 */
public record Profile(
        Duration probeInterval,
        Duration probeTimeout,
        int indirectChecks,
        int suspicionMult,
        int suspicionMaxTimeoutMult,
        int awarenessMax,
        Duration gossipInterval,
        int gossipNodes,
        Duration gossipToTheDead,
        Duration pushPullInterval,
        Duration streamTimeout,
        int retransmitMult) {

    public Profile {
        requirePositive(probeInterval, "probeInterval");
        requirePositive(probeTimeout, "probeTimeout");
        requirePositive(gossipInterval, "gossipInterval");
        requirePositive(pushPullInterval, "pushPullInterval");
        requirePositive(streamTimeout, "streamTimeout");
        requireNonNull(gossipToTheDead, "gossipToTheDead");
    }

    private static void requirePositive(Duration value, String name) {
        if (requireNonNull(value, name).isNegative() || value.isZero()) {
            throw new IllegalArgumentException("invalid " + name + " " + value + ": expected a positive duration");
        }
    }

    /**
     * Returns the preset for a LAN or a single data center, where round trips take milliseconds and packet loss is
     * rare.
     */
    public static Profile lan() {
        return new Profile(
                Duration.ofSeconds(1),
                Duration.ofMillis(500),
                3,
                4,
                6,
                8,
                Duration.ofMillis(200),
                3,
                Duration.ofSeconds(30),
                Duration.ofSeconds(30),
                Duration.ofSeconds(10),
                4);
    }

    /**
     * Returns the preset for a wide-area network, where a round trip takes up to a second and a false positive costs
     * more than late detection.
     */
    public static Profile wan() {
        return new Profile(
                Duration.ofSeconds(5),
                Duration.ofSeconds(3),
                3,
                6,
                6,
                8,
                Duration.ofMillis(500),
                4,
                Duration.ofSeconds(60),
                Duration.ofSeconds(60),
                Duration.ofSeconds(30),
                4);
    }

    /** Returns the preset for members on one machine, where loopback has no loss and negligible latency. */
    public static Profile local() {
        return new Profile(
                Duration.ofSeconds(1),
                Duration.ofMillis(200),
                1,
                3,
                6,
                8,
                Duration.ofMillis(100),
                3,
                Duration.ofSeconds(15),
                Duration.ofSeconds(15),
                Duration.ofSeconds(1),
                2);
    }
}
