package io.dunlin.node;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Selects what a {@link PacketCapture} records. Immutable: each method with a parameter returns a modified copy. */
public final class CaptureOptions {
    /** The size of the largest IP packet, in bytes. */
    public static final int MAX_SNAP_LENGTH = 65_535;

    /** Captures whole packets at all local endpoints of the network, until the capture is stopped. */
    public static final CaptureOptions DEFAULT = new CaptureOptions(List.of(), MAX_SNAP_LENGTH, Long.MAX_VALUE);

    private final List<String> endpoints;
    private final int snapLength;
    private final long maxPackets;

    private CaptureOptions(List<String> endpoints, int snapLength, long maxPackets) {
        this.endpoints = endpoints;
        this.snapLength = snapLength;
        this.maxPackets = maxPackets;
    }

    /**
     * Adds a local endpoint to those that are captured. It must be attached when the capture starts. If it is detached
     * and attached again, the capture follows it. Case is ignored.
     */
    public CaptureOptions endpoint(String name) {
        List<String> more = Stream.concat(endpoints.stream(), Stream.of(Objects.requireNonNull(name, "name")))
                .toList();
        return new CaptureOptions(more, snapLength, maxPackets);
    }

    /**
     * Records only the first bytes of each packet, counted from its IP header.
     *
     * @throws IllegalArgumentException unless the length is 1 to {@link #MAX_SNAP_LENGTH}
     */
    public CaptureOptions snapLength(int bytes) {
        if (bytes < 1 || bytes > MAX_SNAP_LENGTH) {
            throw new IllegalArgumentException(
                    "invalid snapshot length " + bytes + ": expected 1 to " + MAX_SNAP_LENGTH + " bytes");
        }
        return new CaptureOptions(endpoints, bytes, maxPackets);
    }

    /** Returns the maximum number of bytes that are recorded of each packet. */
    public int snapLength() {
        return snapLength;
    }

    /**
     * Stops the capture once this many packets have been read.
     *
     * @throws IllegalArgumentException unless the count is positive
     */
    public CaptureOptions maxPackets(long count) {
        if (count < 1) {
            throw new IllegalArgumentException("invalid packet count " + count + ": expected 1 or more");
        }
        return new CaptureOptions(endpoints, snapLength, count);
    }

    /** Returns the number of packets after which the capture stops, or {@link Long#MAX_VALUE} if it has no limit. */
    public long maxPackets() {
        return maxPackets;
    }

    /** Returns the selected endpoints. An empty list selects all, including those that are attached later. */
    public List<String> endpoints() {
        return endpoints;
    }
}
