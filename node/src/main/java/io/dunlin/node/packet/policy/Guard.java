package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The rules and flows of one local endpoint. The rules are replaced as they change, and the flows last as long as the
 * endpoint has any rules. Modified under the node's lock, and read by all workers.
 */
final class Guard {
    /**
     * The rules in effect.
     *
     * @param policies the policies that they were compiled from
     * @param isAudit whether packets without a rule pass
     * @param counts the counters, one for each service whose rules these are, of packets without a rule
     */
    record Rules(Map<String, AccessPolicy> policies, CompiledRules compiled, boolean isAudit, List<AtomicLong> counts) {
        /** Returns whether these stand in for rules that are not known yet. They allow nothing, and refuse nothing. */
        boolean arePending() {
            return policies.isEmpty();
        }

        void count() {
            for (int i = 0; i < counts.size(); i++) {
                counts.get(i).incrementAndGet();
            }
        }
    }

    private static final long NO_TRAFFIC = Long.MIN_VALUE;

    private final long number;
    private final TrackedFlows flows;
    private volatile Rules rules;

    /**
     * The sorted local ports of the TCP connections that the endpoint opened before it had rules, or null while they are
     * being collected.
     */
    private volatile int @Nullable [] clientPorts;

    /** The second of the first packet. Workers may race to set it, with nearly the same value. */
    private volatile long firstTraffic = NO_TRAFFIC;

    Guard(long number, Rules rules, TrackedFlows flows) {
        this.number = number;
        this.rules = rules;
        this.flows = flows;
    }

    /** Returns a number that no other guard of the node has. */
    long number() {
        return number;
    }

    TrackedFlows flows() {
        return flows;
    }

    Rules rules() {
        return rules;
    }

    void setRules(Rules changed) {
        rules = changed;
    }

    /** Notes a packet, and returns the seconds that have passed since the first one. */
    int age(int now) {
        if (firstTraffic == NO_TRAFFIC) {
            firstTraffic = now;
        }
        return now - (int) firstTraffic;
    }

    void setClientPorts(int[] sorted) {
        clientPorts = sorted;
    }

    /** Returns whether an untracked TCP connection on this local port may be one that the endpoint opened earlier. */
    boolean isClientPort(int port) {
        int[] ports = clientPorts;
        return ports == null || Arrays.binarySearch(ports, port) >= 0;
    }
}
