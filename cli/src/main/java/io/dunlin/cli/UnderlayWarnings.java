package io.dunlin.cli;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.node.platform.HostRangeReader;
import io.dunlin.node.platform.HostRanges;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks a new overlay network for subnet and MTU conflicts with this node's underlay. Conflicts are warnings rather
 * than errors, because the network may be intended for other hosts, or for workloads that never connect to underlay
 * addresses.
 *
 * @param nodes the data path address of each known node, by node name
 * @param mtu the MTU of this node's data path interface, or 0 if it is unknown
 * @param host what this host uses. A swarm's manager need not open the network, so its health would not show an overlap
 */
record UnderlayWarnings(Map<String, IpAddress> nodes, int mtu, HostRanges host) {
    static UnderlayWarnings of(StatusReply status) throws IOException {
        var nodes = new LinkedHashMap<String, IpAddress>();
        IpAddress own = address(status.dataPath());
        nodes.put(status.node(), own);
        status.peers().stream()
                .filter(peer -> !peer.dataPath().isEmpty()) // An outbound-only node has no address.
                .forEach(peer -> nodes.put(peer.name(), address(peer.dataPath())));
        NetworkInterface device = NetworkInterface.getByInetAddress(own.toInetAddress());
        return new UnderlayWarnings(nodes, device == null ? 0 : device.getMTU(), HostRangeReader.read());
    }

    /** Parses the address from a status string such as {@code 192.0.2.1 port 4789}. */
    private static IpAddress address(String dataPath) {
        return IpAddress.parse(dataPath.split(" ", 2)[0]);
    }

    List<String> check(NetworksReply.Network network) {
        var warnings = new ArrayList<String>();
        for (String subnet : network.subnets()) {
            nodes.entrySet().stream()
                    .filter(node -> Cidr.parse(subnet).contains(node.getValue()))
                    .findFirst()
                    .map(node -> "subnet " + subnet + " overlaps the underlay (node " + node.getKey() + " has "
                            + node.getValue() + ")")
                    .or(() -> host.overlap(Cidr.parse(subnet)))
                    .ifPresent(
                            overlap -> warnings.add(
                                    "warning: " + overlap
                                            + ": workloads in this network cannot reach underlay hosts in that range. Choose another --subnet"));
        }
        if (network.swarm() != null && mtu != 0 && network.mtu() > mtu) {
            warnings.add("warning: the network needs an underlay MTU of " + network.mtu() + ", and this host's is "
                    + mtu + ": only hosts with the larger MTU can join it");
        }
        return warnings;
    }
}
