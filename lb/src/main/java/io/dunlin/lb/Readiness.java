package io.dunlin.lb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whether a backend's workload can serve, and on which TCP ports. The workload's supervisor reports this; it applies in
 * addition to draining and to the service's health check. Immutable.
 */
public final class Readiness {
    /** The maximum number of ranges of closed ports, which keeps a backend's announcement in one gossip packet. */
    public static final int MAX_RANGES = 64;

    /** The backend serves on all ports. This is the default. */
    public static final Readiness READY = new Readiness(Phase.READY, List.of());

    /** The backend gets no traffic yet, but is listed in {@code tasks.SERVICE}, so that its peers can discover it. */
    public static final Readiness STARTING = new Readiness(Phase.STARTING, List.of());

    /** The backend gets no traffic, and is not listed in DNS. */
    public static final Readiness UNHEALTHY = new Readiness(Phase.UNHEALTHY, List.of());

    private enum Phase {
        STARTING,
        READY,
        LAST_RESORT,
        UNHEALTHY
    }

    /** The ports from {@code first} to {@code last}, inclusive. */
    public record PortRange(int first, int last) {
        public PortRange {
            if (first < 1 || last < first || last > ServicePort.MAX) {
                throw new IllegalArgumentException("invalid port range " + first + "-" + last
                        + ": expected ascending ports from 1 to " + ServicePort.MAX);
            }
        }

        @Override
        public String toString() {
            return first == last ? Integer.toString(first) : first + "-" + last;
        }
    }

    private final Phase phase;
    private final List<PortRange> closed;

    /** The first port of each closed range, for a binary search. */
    private final int[] firsts;

    private Readiness(Phase phase, List<PortRange> closed) {
        this.phase = phase;
        this.closed = closed;
        this.firsts = closed.stream().mapToInt(PortRange::first).toArray();
    }

    /**
     * Returns the readiness of a backend that serves on all but the given TCP ports. New connections to those ports go
     * to other backends; open connections are not affected. If the ports form more than {@value #MAX_RANGES} ranges,
     * the highest ones count as open.
     *
     * @param closedPorts the backend's own ports, after the service's port mapping
     * @throws IllegalArgumentException if a port is not in the range from 1 to 65535
     */
    public static Readiness except(Collection<Integer> closedPorts) {
        return exceptRanges(new TreeSet<>(closedPorts)
                .stream().map(port -> new PortRange(port, port)).toList());
    }

    /** Like {@link #except}, for ranges of ports, which may overlap. */
    public static Readiness exceptRanges(Collection<PortRange> closedPorts) {
        var sorted = new ArrayList<>(closedPorts);
        sorted.sort(Comparator.comparingInt(PortRange::first));
        var merged = new ArrayList<PortRange>();
        for (PortRange range : sorted) {
            if (!merged.isEmpty() && range.first() <= merged.getLast().last() + 1) {
                PortRange before = merged.removeLast();
                merged.add(new PortRange(before.first(), Math.max(before.last(), range.last())));
            } else if (merged.size() < MAX_RANGES) {
                merged.add(range);
            }
        }
        return merged.isEmpty() ? READY : new Readiness(Phase.READY, List.copyOf(merged));
    }

    /** Returns whether the backend serves, except on its {@linkplain #closedPorts closed ports}. */
    public boolean isReady() {
        return phase == Phase.READY || phase == Phase.LAST_RESORT;
    }

    /**
     * Returns a copy with which a {@linkplain Backend.State#DRAINING draining} backend still gets the new flows that no
     * healthy backend can take. A backend that is not ready stays excluded.
     */
    public Readiness asLastResort() {
        return isReady() ? new Readiness(Phase.LAST_RESORT, closed) : this;
    }

    /** Returns whether the backend is the {@linkplain #asLastResort last resort} while it drains. */
    public boolean isLastResort() {
        return phase == Phase.LAST_RESORT;
    }

    /** Returns whether this is {@link #STARTING}. */
    public boolean isStarting() {
        return phase == Phase.STARTING;
    }

    /** Returns the closed TCP ports of a ready backend, in ascending order. */
    public List<PortRange> closedPorts() {
        return closed;
    }

    /** Returns whether the TCP port is one of the {@linkplain #closedPorts closed ports}. Allocation-free. */
    public boolean isClosed(int port) {
        int found = Arrays.binarySearch(firsts, port);
        int below = -found - 2;
        return found >= 0 || below >= 0 && port <= closed.get(below).last();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Readiness that && phase == that.phase && closed.equals(that.closed);
    }

    @Override
    public int hashCode() {
        return 31 * phase.hashCode() + closed.hashCode();
    }

    /** Returns {@code starting}, {@code unhealthy}, {@code ready}, or for example {@code ready except on 443/tcp}. */
    @Override
    public String toString() {
        return switch (phase) {
            case STARTING -> "starting";
            case UNHEALTHY -> "unhealthy";
            case LAST_RESORT -> "last resort";
            case READY ->
                closed.isEmpty()
                        ? "ready"
                        : closed.stream()
                                .map(range -> range + "/tcp")
                                .collect(Collectors.joining(", ", "ready except on ", ""));
        };
    }
}
