package io.dunlin.daemon.handlers.paths;

import io.dunlin.daemon.api.reply.NetcheckReply.Finding;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Reachability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Derives the findings of {@code netcheck}, each with its remedy, from a node's reachability and paths. */
final class Diagnosis {
    private static final int MAX_NAMES = 5;

    private final Reachability reachability;
    private final List<Finding> findings = new ArrayList<>();

    private Diagnosis(Reachability reachability) {
        this.reachability = reachability;
    }

    /**
     * Returns the findings, faults first.
     *
     * @param isFresh whether a member has just dialed the node; if not, the results per port are from an earlier check
     * @param seeds the addresses of other members that the node is configured to join
     */
    static List<Finding> of(
            Reachability reachability,
            boolean isFresh,
            List<HostPort> seeds,
            List<PeerStatus> peers,
            List<PathStatus> paths) {
        var diagnosis = new Diagnosis(reachability);
        List<PeerStatus> live = peers.stream()
                .filter(peer -> peer.state() != PeerStatus.State.FAILED)
                .toList();
        if (!isFresh && reachability.state() != Reachability.State.UNKNOWN) {
            diagnosis.outdated(live.isEmpty());
        }
        switch (reachability.state()) {
            case UNKNOWN -> diagnosis.unchecked(live.isEmpty(), seeds);
            case REACHABLE -> diagnosis.reachable();
            case OUTBOUND_ONLY -> diagnosis.outboundOnly();
            case UNREACHABLE -> diagnosis.unreachable();
        }
        diagnosis.peers(live, paths);
        return diagnosis.findings.stream()
                .sorted(Comparator.comparing(finding -> !finding.fault()))
                .toList();
    }

    private void outdated(boolean isAlone) {
        note(
                "no member has run the check, so the ports and the observed address are from an earlier one",
                isAlone
                        ? "start another member, or restore the connection to it"
                        : "check that a reachable member is up, and try again with a longer --timeout");
    }

    private void unchecked(boolean isAlone, List<HostPort> seeds) {
        if (isAlone && !seeds.isEmpty()) {
            fault(
                    "this node has not joined any member at "
                            + names(seeds.stream().map(HostPort::toString).toList()),
                    "see the node's log for the reason; check that one of them is up, that it has the same gossip key,"
                            + " and that outbound TCP or the proxy lets the connection through");
        } else if (isAlone) {
            note("no other member is available to dial this node back", "join a cluster, or let another node join");
        } else if (!reachability.membersWithoutSupport().isEmpty()) {
            note("no member has dialed this node back", upgrade());
        } else {
            note("no member has dialed this node back", "run the check again, with a longer --timeout");
        }
    }

    private void reachable() {
        if (reachability.ports().stream().anyMatch(port -> !port.isOpen())) {
            note("some ports cannot be dialed", openPorts());
        }
        if (!reachability.membersWithoutSupport().isEmpty()) {
            note("nodes behind NAT cannot join while some members lack support for them", upgrade());
        }
    }

    private void outboundOnly() {
        if (reachability.homes().isEmpty()) {
            fault(
                    "this node has no link to a home node, so no member can reach it",
                    "check that a reachable member is up, and allow outbound TCP to its gossip port; if only HTTPS is"
                            + " allowed, start that member with --tls-listen 443, and set HTTPS_PROXY here if a proxy is required");
        } else if (reachability.homes().size() == 1) {
            note(
                    "this node is cut off if its only home node, "
                            + reachability.homes().getFirst() + ", fails",
                    "run a second member that this node can dial");
        }
        if (!reachability.ports().isEmpty() && reachability.ports().stream().allMatch(Reachability.Port::isOpen)) {
            note(
                    "this node could not be dialed when it joined, but all its ports are open",
                    "restart it, so that it joins as a reachable node");
        }
        if (!reachability.membersWithoutSupport().isEmpty()) {
            fault("some members cannot reach a node behind NAT", upgrade());
        }
        switch (reachability.nat()) {
            case NO_UDP ->
                note(
                        "UDP is blocked, so all traffic uses TCP links, which are slower",
                        "allow outbound UDP to the data-path port of the other members");
            case ENDPOINT_DEPENDENT ->
                note(
                        "the NAT uses another port for each destination, so traffic to other nodes behind NAT is usually"
                                + " relayed",
                        "turn off port randomization on the router, or forward " + closedPorts()
                                + " to this host, advertise the public address and restart the node");
            case UNKNOWN, NONE, ENDPOINT_INDEPENDENT -> {}
        }
    }

    private void unreachable() {
        String reason = reachability.reason();
        fault("other nodes cannot dial this node" + (reason.isEmpty() ? "" : ": " + reason), openPorts());
        if (!reachability.membersWithoutSupport().isEmpty()) {
            fault("this node cannot work behind NAT while some members lack support for that", upgrade());
        }
    }

    private void peers(List<PeerStatus> live, List<PathStatus> paths) {
        var kinds = new HashMap<String, PathStatus.Kind>();
        paths.forEach(path -> kinds.put(path.peer(), path.kind()));
        List<String> cutOff = live.stream()
                .filter(peer -> switch (kinds.getOrDefault(peer.name(), PathStatus.Kind.DIRECT)) {
                    case DIRECT -> peer.path().state() == PeerPath.State.BLOCKED;
                    case PUNCHED, RELAYED, LINK -> false;
                    case NONE -> true;
                })
                .map(PeerStatus::name)
                .toList();
        if (!cutOff.isEmpty()) {
            fault(
                    "no path carries traffic to " + names(cutOff),
                    "run netcheck there too; allow UDP between the data-path ports, or enable relaying on a member"
                            + " that both nodes reach, which requires a gossip key");
        }
    }

    private String openPorts() {
        return "allow inbound " + closedPorts()
                + " in the firewall; behind NAT, forward the same ports and advertise the public address";
    }

    private String closedPorts() {
        String closed = reachability.ports().stream()
                .filter(port -> !port.isOpen())
                .map(port -> port.port() + "/" + port.protocol())
                .collect(Collectors.joining(", "));
        return closed.isEmpty() ? "traffic for the gossip and data-path ports" : closed;
    }

    private String upgrade() {
        return "upgrade " + names(reachability.membersWithoutSupport());
    }

    private static String names(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    private void fault(String what, String remedy) {
        findings.add(new Finding(true, what, remedy));
    }

    private void note(String what, String remedy) {
        findings.add(new Finding(false, what, remedy));
    }
}
