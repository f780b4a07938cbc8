package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessRule;
import io.dunlin.node.packet.policy.PacketFlow.Kind;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.internal.FragmentId;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Checks packets against the rules of local endpoints. Source addresses can be trusted, because both paths have already
 * rejected forged ones. A packet to a guarded endpoint is checked as follows:
 * <ol>
 *   <li>A later fragment follows its first fragment. If it arrives earlier, it passes if its source could send a first
 *       fragment that does; it is useless without one.
 *   <li>A packet passes if it belongs to a flow that the endpoint opened, which {@link TrackedFlows} records. An ICMP
 *       error belongs to the flow that it quotes. A SYN never passes in this way.
 *   <li>Otherwise, {@link CompiledRules} must have a rule for its source, protocol and destination port.
 *   <li>A packet without a rule is counted. Unless the rules are in audit mode, it is dropped, and {@link Refusals}
 *       answers it. While the rules are not known yet, there is no answer, so that the sender tries again.
 * </ol>
 *
 * <p>A packet from a guarded endpoint opens or continues a flow of its own, or else is a reply, which needs the same rule
 * as the request. No verdict is stored, so removing a rule ends its flows at their next packet in either direction.
 * Incoming TCP connections need no state, because a SYN shows who opened a connection. Datagrams have no such mark, so
 * the flows that peers open are recorded too.
 *
 * <p>Each worker has its own instance. Only {@link #explain} and the growth of a flow table allocate.
 */
public final class PolicyStage {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** A key that no flow has. It marks a peer to which the endpoint has opened a datagram flow or sent a ping. */
    private static final long ANY_DATAGRAM = -1;

    /** For how many seconds after its first rule an endpoint may still be answering requests that were not tracked. */
    private static final int UNTRACKED_REQUEST_SECONDS = 10;

    /** The start of Linux's ephemeral port range. The ranges of other systems start higher. */
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    private final Guards guards;
    private final Counters counters;
    private final FirstFragments fragments;
    private final Refusals refusals = new Refusals();
    private final PacketFlow packet = new PacketFlow();

    // The current packet, as its guarded endpoint sees it.
    private int vni;
    private int now;
    private long peerHigh;
    private long peerLow;
    private int ownPort;
    private long ports;
    private long state;
    private int guardAge;
    private boolean areRulesPending;

    public PolicyStage(Guards guards, Counters counters) {
        this.guards = guards;
        this.counters = counters;
        this.fragments = new FirstFragments(guards.seed());
    }

    /** Returns whether the network has a guarded endpoint. If not, its packets need not pass this stage. */
    public boolean covers(int vni) {
        return guards.covers(vni);
    }

    /** Returns the answers to denied packets, which the path must send after each batch. */
    public Refusals refusals() {
        return refusals;
    }

    /** Makes a packet that has passed {@code IpCheck} the current one. Call this before load balancing. */
    public void read(PacketBatch batch, int index) {
        packet.read(batch, index);
    }

    /**
     * Reads the current packet again if the load balancer has redirected it to a backend, or changed its source port. A reply keeps the backend's
     * address and the client's port that were read earlier. Flows are thus tracked between real addresses, wherever the two endpoints are.
     */
    public void readRedirected(PacketBatch batch, int index) {
        if (!packet.hasDestinationOf(batch, index) || packet.hasOtherSourcePort(batch, index)) {
            packet.read(batch, index);
        }
    }

    /** Checks the current packet on behalf of the local endpoint that sends it. */
    public Verdict checkSender(int vni, ForwardingTable table, long nowNanos) {
        Guard guard = guards.get(vni, packet.sourceHigh, packet.sourceLow);
        if (guard == null) {
            return Verdict.UNCHECKED;
        }
        select(guard, vni, false, nowNanos);
        boolean isFree = switch (packet.kind) {
            case TCP -> sendsOwnSegment(guard) || packet.isReset();
            case DATAGRAM, ECHO_REQUEST -> sendsOwnDatagram(guard, table);
            case ECHO_REPLY, ERROR, OTHER_ICMP, LATER_FRAGMENT -> true;
        };
        if (isFree) {
            return Verdict.UNCHECKED;
        }
        Guard.Rules rules = guard.rules();
        areRulesPending = rules.arePending();
        // An audit counts only incoming packets, because the replies would not exist if the rules were enforced.
        if (rules.isAudit() || findRule(rules, table) != null) {
            recordAccepted(guard);
            return Verdict.UNCHECKED;
        }
        rules.count();
        return Verdict.DENIED;
    }

    /** Checks the current packet on behalf of the local endpoint that it is addressed to. */
    public Verdict checkReceiver(int vni, ForwardingTable table, long nowNanos) {
        Guard guard = guards.get(vni, packet.destinationHigh, packet.destinationLow);
        if (guard == null) {
            return Verdict.UNCHECKED;
        }
        select(guard, vni, true, nowNanos);
        return check(guard, table);
    }

    /**
     * Returns whether a local member may receive a copy of a multicast or broadcast packet. A denied copy is counted, and
     * never answered. Sending such a packet opens no flow: that would open the sender's port to the whole network.
     */
    public boolean admitsCopy(PacketBatch batch, int index, int vni, long memberHigh, long memberLow, long nowNanos) {
        Guard guard = guards.get(vni, memberHigh, memberLow);
        if (guard == null) {
            return true;
        }
        packet.read(batch, index);
        select(guard, vni, true, nowNanos);
        boolean isDenied = check(guard, null) == Verdict.DENIED;
        if (isDenied) {
            counters.drop(DropReason.DENIED);
        }
        return !isDenied;
    }

    /**
     * Drops the current packet, which has been denied, and queues its refusal.
     *
     * @param from the route to the packet's sender
     * @param to the route to the packet's receiver
     */
    public void refuse(PacketBatch batch, int index, Route from, Route to, long nowNanos) {
        if (!areRulesPending) {
            refusals.add(packet, batch, index, vni, from, to, nowNanos);
        }
        batch.drop(index, DropReason.DENIED);
    }

    private void select(Guard guard, int network, boolean isFromPeer, long nowNanos) {
        vni = network;
        now = (int) (nowNanos / NANOS_PER_SECOND);
        peerHigh = isFromPeer ? packet.sourceHigh : packet.destinationHigh;
        peerLow = isFromPeer ? packet.sourceLow : packet.destinationLow;
        ownPort = isFromPeer ? packet.destinationPort : packet.sourcePort;
        ports = TrackedFlows.ports(packet.protocol, ownPort, isFromPeer ? packet.sourcePort : packet.destinationPort);
        state = guard.flows().get(peerHigh, peerLow, ports);
        guardAge = guard.age(now);
    }

    /**
     * Checks and counts an incoming packet.
     *
     * @param table the routes, or null for a multicast copy, which is never a reply and never from a published port
     */
    private Verdict check(Guard guard, @Nullable ForwardingTable table) {
        Guard.Rules rules = guard.rules();
        areRulesPending = rules.arePending();
        Verdict verdict;
        if (packet.kind == Kind.LATER_FRAGMENT) {
            verdict = checkLaterFragment(guard, rules, table);
        } else {
            if (table != null && receivesReply(guard)) {
                verdict = Verdict.REPLY;
            } else {
                verdict = findRule(rules, table) != null ? Verdict.ALLOWED : withoutRule(rules);
                if (verdict != Verdict.DENIED) {
                    recordAccepted(guard);
                }
            }
            if (packet.fragment != FragmentId.NONE) {
                fragments.put(packet, vni, guard, verdict, now);
            }
        }
        if (verdict == Verdict.AUDITED) {
            counters.add(Counter.POLICY_AUDITED, 1);
        }
        if (verdict == Verdict.AUDITED || verdict == Verdict.DENIED) {
            rules.count();
        }
        return verdict;
    }

    private static Verdict withoutRule(Guard.Rules rules) {
        return rules.isAudit() ? Verdict.AUDITED : Verdict.DENIED;
    }

    private Verdict checkLaterFragment(Guard guard, Guard.Rules rules, @Nullable ForwardingTable table) {
        Verdict first = fragments.get(packet, vni, guard, now);
        if (first != null) {
            return first == Verdict.ALLOWED || first == Verdict.REPLY ? first : withoutRule(rules);
        }
        if (findRule(rules, table) != null) {
            return Verdict.ALLOWED;
        }
        boolean mayBeReply =
                table != null && FlowState.isOpened(guard.flows().get(peerHigh, peerLow, ANY_DATAGRAM), now);
        return mayBeReply ? Verdict.REPLY : withoutRule(rules);
    }

    private boolean receivesReply(Guard guard) {
        return switch (packet.kind) {
            case TCP -> !packet.isSyn() && continuesOwnConnection(guard, true);
            case DATAGRAM, ECHO_REPLY -> {
                boolean isOwn = FlowState.isOpened(state, now);
                if (isOwn) {
                    recordOpened(guard);
                }
                yield isOwn;
            }
            // An error neither prolongs nor ends its flow.
            case ERROR ->
                packet.protocol == IpProtocol.TCP
                        ? state != FlowState.NONE || guard.isClientPort(ownPort)
                        : FlowState.isOpened(state, now);
            case ECHO_REQUEST, OTHER_ICMP, LATER_FRAGMENT -> false;
        };
    }

    private boolean sendsOwnSegment(Guard guard) {
        if (packet.isSyn()) {
            store(guard, ports, FlowState.connecting(now));
            return true;
        }
        return continuesOwnConnection(guard, false);
    }

    private boolean continuesOwnConnection(Guard guard, boolean isFromPeer) {
        if (state == FlowState.NONE) {
            return guard.isClientPort(ownPort);
        }
        long next = FlowState.afterSegment(state, packet.flags, isFromPeer, now);
        if (next != state) {
            store(guard, ports, next);
        }
        return true;
    }

    /** Records an outgoing datagram as part of the endpoint's own flow, unless the peer opened that flow. */
    private boolean sendsOwnDatagram(Guard guard, ForwardingTable table) {
        boolean isOwn = FlowState.isOpened(state, now) || !FlowState.isAccepted(state, now) && !isUntrackedReply(table);
        if (isOwn) {
            recordOpened(guard);
        }
        return isOwn;
    }

    /**
     * Returns whether a datagram without a flow is a reply nevertheless. If it opened a flow, a client that no rule allows
     * could keep that flow alive forever. Clients of published ports always send first. For other peers, the ports are
     * the only evidence of a request that arrived before the first rule.
     */
    private boolean isUntrackedReply(ForwardingTable table) {
        if (packet.kind != Kind.DATAGRAM) {
            return false;
        }
        Identity peer = guards.identity(vni, peerHigh, peerLow);
        return (peer == null ? isClient(table) : peer.isIngress())
                || guardAge <= UNTRACKED_REQUEST_SECONDS
                        && packet.sourcePort < FIRST_EPHEMERAL_PORT
                        && packet.destinationPort >= FIRST_EPHEMERAL_PORT;
    }

    private void recordOpened(Guard guard) {
        long next = FlowState.opened(packet.protocol, now);
        if (next != state) {
            store(guard, ports, next);
            store(guard, ANY_DATAGRAM, FlowState.opened(IpProtocol.UDP, now));
        }
    }

    private void recordAccepted(Guard guard) {
        // A multicast copy can have the ports of a unicast flow that the endpoint opened, which must stay its own.
        if (packet.kind == Kind.DATAGRAM && state != FlowState.accepted(now) && !FlowState.isOpened(state, now)) {
            store(guard, ports, FlowState.accepted(now));
        }
    }

    private void store(Guard guard, long key, long state) {
        if (guard.flows().put(peerHigh, peerLow, key, state, now)) {
            counters.add(Counter.POLICY_FLOWS_EVICTED, 1);
        }
    }

    /** Returns a rule that allows the peer to use the endpoint's port, or null if there is none. */
    private @Nullable AccessRule findRule(Guard.Rules rules, @Nullable ForwardingTable table) {
        int target = packet.kind == Kind.LATER_FRAGMENT ? PortSet.ANY_TARGET : PortSet.target(packet.protocol, ownPort);
        Identity peer = guards.identity(vni, peerHigh, peerLow);
        if (peer != null) {
            return rules.compiled().forEndpoint(peer, peerHigh, peerLow, target);
        }
        return isClient(table) ? rules.compiled().forClient(peerHigh, peerLow, target) : null;
    }

    /**
     * Returns whether a peer without an identity is a client of a published port. If it has a route, it is instead an
     * endpoint that is just being removed, possibly an ingress endpoint, and no rule may match it.
     */
    private boolean isClient(@Nullable ForwardingTable table) {
        return table != null && table.route(vni, peerHigh, peerLow) == null;
    }

    /** Describes the verdict on the current packet for a trace, with the peer and the rule. */
    public String explain(Verdict verdict, ForwardingTable table) {
        boolean isFromPeer = peerHigh == packet.sourceHigh && peerLow == packet.sourceLow;
        Guard guard = isFromPeer
                ? guards.get(vni, packet.destinationHigh, packet.destinationLow)
                : guards.get(vni, packet.sourceHigh, packet.sourceLow);
        if (guard == null) {
            return "the rules have just been removed";
        }
        Guard.Rules rules = guard.rules();
        String peer = describePeer(table);
        String missing = "no rule of " + String.join(" or ", rules.policies().keySet()) + " allows " + peer + " to use "
                + describeTarget();
        AccessRule rule = findRule(rules, table);
        return switch (verdict) {
            case UNCHECKED -> "not checked";
            case ALLOWED -> peer + " allowed" + (rule == null ? "" : " by rule " + rule);
            case REPLY -> "reply from " + peer;
            case AUDITED -> "audit: " + missing;
            case DENIED -> rules.arePending() ? "the endpoint's rules are not known yet" : missing;
        };
    }

    private String describePeer(ForwardingTable table) {
        Identity peer = guards.identity(vni, peerHigh, peerLow);
        var address = new IpAddress(peerHigh, peerLow);
        if (peer == null) {
            return (isClient(table) ? "outside client " : "unknown endpoint ") + address;
        }
        if (peer.isIngress()) {
            return "an outside client of node " + peer.node();
        }
        String services = peer.services().isEmpty() ? "" : " (service " + String.join(", ", peer.services()) + ")";
        return (peer.isTrusted() ? "endpoint " : "unverified endpoint ") + peer.endpoint() + services;
    }

    private String describeTarget() {
        if (packet.kind == Kind.LATER_FRAGMENT) {
            return "the port of this fragment";
        }
        return switch (packet.protocol) {
            case IpProtocol.TCP -> ownPort + "/tcp";
            case IpProtocol.UDP -> ownPort + "/udp";
            case IpProtocol.SCTP -> ownPort + "/sctp";
            case IpProtocol.ICMP -> "icmp";
            default -> "protocol " + packet.protocol;
        };
    }
}
