package io.dunlin.node.packet.workers;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The access rules of one simulated host in the JIT warm-up. They allow all {@linkplain WarmUpTraffic synthetic traffic}: by service
 * over IPv4, and by subnet over IPv6. Confined to the thread that creates it.
 */
final class WarmUpRules {
    private static final String SERVICE = "warm";

    private final Guards guards = new Guards(this::identities, 0);
    private IdentityTable identities = IdentityTable.EMPTY;

    /** Returns the host's guards, which have no rules until {@link #enforce} is called. */
    Guards guards() {
        return guards;
    }

    private IdentityTable identities() {
        return identities;
    }

    /** Names the endpoints with these addresses, which rules and the recording of flows need. */
    void identify(List<IpAddress> addresses, int vni) {
        for (IpAddress address : addresses) {
            List<String> services = List.of(address.isIpv4() ? SERVICE : "other");
            identities = identities.with(
                    new Vni(vni), address, Identity.of("warm.1", "warm-up", services, Map.of("a", "c")));
        }
    }

    /** Gives rules to the host's endpoint in the given networks, unless it has rules already. */
    void enforce(List<IpAddress> own, int... vnis) {
        if (!guards.isEmpty()) {
            return;
        }
        var policy = AccessPolicy.allowFrom(SERVICE + ":1-65535", SERVICE + "/icmp", "label=a=b", "2001:db8::/32");
        for (int number : vnis) {
            guards.put(new Vni(number), own, Map.of(SERVICE, policy), Set::of);
        }
    }
}
