package io.dunlin.node.packet.flows;

import io.dunlin.node.FlowVerdict;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.packet.DropReason;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link RecentFlows}, or the call that a worker is about to record. It refers to the immutable identities
 * that the parties had at the time of the call, so its names stay right when an address is reused. Mutable and not
 * thread-safe. No method allocates.
 */
final class FlowRow {
    int vni;

    /** The caller, or null for all clients of published ports. */
    @Nullable
    Identity caller;

    /** The called endpoint, or null if the call reached none. */
    @Nullable
    Identity target;

    /** The service of the virtual IP, if the call reached no endpoint. */
    @Nullable
    String service;

    int protocol;
    int port;
    FlowVerdict verdict = FlowVerdict.ALLOWED;

    @Nullable
    DropReason reason;

    // The addresses of the latest call. They are not part of the key, so a scan of addresses needs only one row.
    long callerHigh;
    long callerLow;
    long targetHigh;
    long targetLow;

    /** Whether the call that is about to be recorded has been to another backend. */
    boolean isRedispatched;

    long count;
    long redispatched;
    boolean isAnswered;
    long firstNanos;
    long lastNanos;

    /** Returns a hash of the network, the caller and the target. It is never 0. */
    int pairHash() {
        long hash = (vni * 31L + hash(caller)) * 0x9E37_79B9_7F4A_7C15L + hash(target) + Objects.hashCode(service);
        return (int) ((hash ^ hash >>> 32) * 0xD6E8_FEB8_6659_FD93L >>> 32) | 1;
    }

    private static int hash(@Nullable Identity identity) {
        return identity == null
                ? 0
                : identity.endpoint().hashCode() * 8191 + identity.node().hashCode();
    }

    boolean hasPairOf(FlowRow other) {
        return vni == other.vni
                && hasSameNames(caller, other.caller)
                && hasSameNames(target, other.target)
                && Objects.equals(service, other.service);
    }

    boolean hasOutcomeOf(FlowRow other) {
        return protocol == other.protocol && verdict == other.verdict && reason == other.reason;
    }

    /** An identity is also replaced when its labels change, which must not start a new row. */
    @SuppressWarnings("ReferenceEquality") // the same instance is the common case
    private static boolean hasSameNames(@Nullable Identity one, @Nullable Identity other) {
        if (one == other || one == null || other == null) {
            return one == other;
        }
        List<String> services = one.services();
        boolean isSame = one.endpoint().equals(other.endpoint())
                && one.node().equals(other.node())
                && services.size() == other.services().size();
        for (int i = 0; isSame && i < services.size(); i++) {
            isSame = services.get(i).equals(other.services().get(i));
        }
        return isSame;
    }

    /** Copies everything but the counts, the times and whether the target has answered. */
    void describe(FlowRow call) {
        vni = call.vni;
        caller = call.caller;
        target = call.target;
        service = call.service;
        protocol = call.protocol;
        port = call.port;
        verdict = call.verdict;
        reason = call.reason;
        callerHigh = call.callerHigh;
        callerLow = call.callerLow;
        targetHigh = call.targetHigh;
        targetLow = call.targetLow;
    }
}
