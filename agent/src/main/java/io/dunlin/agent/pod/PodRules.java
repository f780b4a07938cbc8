package io.dunlin.agent.pod;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.overlay.pairs.Workload;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetAddress;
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
    private final Consumer<String> warnings;
    private final AtomicLong denied = new AtomicLong();
    private volatile @Nullable String latestDenial;

    /** Creates the rules, which report the first member that they do not allow. */
    PodRules(AccessPolicy policy, Consumer<String> warnings) {
        this.warnings = warnings;
        this.policy = policy;
    }

    /** Returns whether a member may connect to a port through the overlay. */
    boolean admitsMember(Workload caller, IpAddress address, int port) {
        if (policy.isOpen() || allows(IpProtocol.TCP, port, address, caller)) {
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
        return policy.isOpen() || policy.isAudit() || allows(protocol, port, IpAddress.of(client), null);
    }

    private boolean allows(int protocol, int port, IpAddress address, @Nullable Workload caller) {
        return policy.rules().stream()
                .filter(rule -> rule.protocol() == 0 || rule.protocol() == protocol)
                .filter(rule -> rule.firstPort() == 0 || (port >= rule.firstPort() && port <= rule.lastPort()))
                .anyMatch(rule -> isSource(rule, address, caller));
    }

    private static boolean isSource(AccessRule rule, IpAddress address, @Nullable Workload caller) {
        return switch (rule.kind()) {
            case SERVICE -> caller != null && rule.name().equalsIgnoreCase(caller.service());
            case ENDPOINT -> caller != null && rule.name().equalsIgnoreCase(caller.name());
            case LABEL ->
                caller != null
                        && caller.labels().entrySet().stream()
                                .anyMatch(label -> rule.name().equals(label.getKey() + "=" + label.getValue()));
            case SUBNET -> rule.subnet().orElseThrow().contains(address);
            case OUTSIDE -> caller == null;
        };
    }

    /** Returns the number of members' attempts that no rule allowed, also in audit mode. */
    long denied() {
        return denied.get();
    }

    Optional<String> latestDenial() {
        return Optional.ofNullable(latestDenial);
    }
}
