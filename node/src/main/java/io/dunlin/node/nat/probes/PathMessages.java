package io.dunlin.node.nat.probes;

import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.state.peers.MembershipLog;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Formats the log messages about blocked and recovered paths. A message names the ports that a firewall must allow, so
 * there is one for each port on which the affected peers listen.
 */
record PathMessages(IpAddress localAddress, int clusterPort, IntSupplier ownPort, StandIns standIns) {
    /**
     * Returns the warnings for peers whose direct path is blocked.
     *
     * @param hasOtherPath tests whether a relay, a link or a punched path reaches the named peer
     */
    List<String> blocked(List<PeerPaths.Peer> peers, Predicate<String> hasOtherPath) {
        Map<Boolean, List<PeerPaths.Peer>> byOtherPath =
                peers.stream().collect(Collectors.partitioningBy(peer -> hasOtherPath.test(peer.name())));
        var messages = new ArrayList<String>();
        byOtherPath.forEach((isReached, group) -> messages.addAll(format(
                group,
                "blocked",
                ", although gossip gets through: "
                        + (isReached ? "workload traffic takes a slower path" : "workloads cannot reach each other")
                        + "; check the firewalls on and between these hosts")));
        return messages;
    }

    List<String> recovered(List<PeerPaths.Peer> peers) {
        return format(peers, "open again", "");
    }

    private List<String> format(List<PeerPaths.Peer> peers, String state, String advice) {
        var byPort = new TreeMap<Integer, List<String>>();
        for (PeerPaths.Peer peer : peers) {
            byPort.computeIfAbsent(standIns.portOf(peer.vtep(), clusterPort), _ -> new ArrayList<>())
                    .add(peer.name() + " (" + standIns.describe(peer.vtep()) + ")");
        }
        var messages = new ArrayList<String>();
        byPort.forEach((port, names) -> messages.add(subject(port) + " " + state + " between " + localAddress + " and "
                + MembershipLog.names(names) + advice));
        return messages;
    }

    private String subject(int peerPort) {
        int own = ownPort.getAsInt();
        return own == peerPort ? "UDP port " + own + " is" : "UDP ports " + own + " and " + peerPort + " are";
    }
}
