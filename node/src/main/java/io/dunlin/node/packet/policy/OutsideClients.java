package io.dunlin.node.packet.policy;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of a local endpoint to clients that reach its program without passing through the data path, such as
 * those of a listener on the host. They count as clients of a published port that kept their address. Lock-free.
 */
public final class OutsideClients {
    private final Guards guards;
    private final int vni;
    private volatile IpAddress endpoint;

    /** The rules at the time of {@link #freeze}. The write of {@link #isFrozen} publishes them. */
    private Guard.@Nullable Rules frozen;

    private volatile boolean isFrozen;

    /** Creates a view of the current rules of the endpoint that has the given address. */
    public OutsideClients(Guards guards, Vni vni, IpAddress endpoint) {
        this.guards = guards;
        this.vni = vni.value();
        this.endpoint = endpoint;
    }

    /** Returns whether the client may use the port, and counts it as denied or audited if no rule allows it. */
    public boolean admit(int protocol, int port, InetAddress client) {
        Guard.Rules rules = rules();
        if (rules == null || hasRule(rules, protocol, port, client)) {
            return true;
        }
        rules.count();
        return rules.isAudit();
    }

    /** Returns what {@link #admit} would return, without counting. */
    public boolean wouldAdmit(int protocol, int port, InetAddress client) {
        Guard.Rules rules = rules();
        return rules == null || rules.isAudit() || hasRule(rules, protocol, port, client);
    }

    /** Returns a value that equals an earlier one only if the rules have not changed. */
    public @Nullable Object revision() {
        return rules();
    }

    /** Keeps the current rules for good, because the endpoint is about to lose them but its program may keep running. */
    public void freeze() {
        frozen = rules();
        isFrozen = true;
    }

    /** Follows the endpoint to another address. Call this while both addresses are guarded. */
    public void moveTo(IpAddress address) {
        endpoint = address;
    }

    private static boolean hasRule(Guard.Rules rules, int protocol, int port, InetAddress client) {
        IpAddress address = IpAddress.of(client);
        return rules.compiled().forClient(address.high(), address.low(), PortSet.target(protocol, port)) != null;
    }

    private Guard.@Nullable Rules rules() {
        // The guard is read first, so that its removal is never seen without the preceding freeze or move.
        IpAddress address = endpoint;
        Guard guard = guards.get(vni, address.high(), address.low());
        if (!address.equals(endpoint)) {
            return rules();
        }
        if (isFrozen) {
            return frozen;
        }
        return guard == null ? null : guard.rules();
    }
}
