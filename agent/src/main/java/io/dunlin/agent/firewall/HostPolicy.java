package io.dunlin.agent.firewall;

import io.dunlin.nio.routing.HostFirewall.Exposure;
import java.util.Set;

/**
 * How a program uses the host's networks.
 *
 * @param isPrivate whether clients on the host's networks are refused, and nothing is sent to the hosts of other members
 * @param wildcard where on the host a listener on the wildcard address is reachable
 * @param openPorts the TCP and UDP ports that are open to the host's networks, in spite of the other components
 */
public record HostPolicy(boolean isPrivate, Exposure wildcard, Set<Integer> openPorts) {
    public HostPolicy {
        openPorts = Set.copyOf(openPorts);
    }
}
