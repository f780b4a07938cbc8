package io.dunlin.agent.pod;

import io.dunlin.kubernetes.pairs.Workload;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.packet.policy.matching.RuleMatcher;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a pod's own access rules to its clients. A member is known by its session, so only the overlay's connections can
 * match a name. Thread-safe.
 */
final class PodRules {
    private final AccessPolicy policy;
    private final RuleMatcher matcher;
    private final Consumer<String> warnings;
    private final AtomicLong denied = new AtomicLong();
    private volatile @Nullable String latestDenial;

    /** Creates the rules, which report the first member that they do not allow. */
    PodRules(AccessPolicy policy, Consumer<String> warnings) {
        this.warnings = warnings;
        this.policy = policy;
        this.matcher = new RuleMatcher(policy.rules());
    }

    /** Returns whether a member may connect to a port through the overlay. */
    boolean admitsMember(Workload caller, IpAddress address, int port) {
        if (policy.isOpen() || matcher.allowsEndpoint(sourceOf(caller), address, IpProtocol.TCP, port)) {
            return true;
        }
        String attempt = "pod " + caller.name() + " of service \"" + caller.service() + "\" on port " + port;
        latestDenial = attempt;
        if (denied.getAndIncrement() == 0) {
            warnings.accept("no access rule allows " + attempt + ": the rules are " + policy);
        }
        return policy.isAudit();
    }

    /** Returns whether any client may use an open port through the kernel. It is not counted, because it may be a probe. */
    boolean admitsOutsider(int protocol, InetAddress client, int port) {
        return policy.isOpen() || policy.isAudit() || matcher.allowsClient(IpAddress.of(client), protocol, port);
    }

    private static RuleMatcher.Source sourceOf(Workload caller) {
        List<String> labels = caller.labels().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .toList();
        return new RuleMatcher.Source(caller.name(), List.of(caller.service()), labels);
    }

    /** Returns the number of members' attempts that no rule allowed, also in audit mode. */
    long denied() {
        return denied.get();
    }

    Optional<String> latestDenial() {
        return Optional.ofNullable(latestDenial);
    }
}
