package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop.Udp;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A router that translates UDP, with the behaviors of RFC 4787. Times are in milliseconds. */
final class SimulatedNat {
    enum Type {
        FULL_CONE,
        ADDRESS_RESTRICTED,
        PORT_RESTRICTED,
        SYMMETRIC,
        /**
         * Linux's masquerading without a firewall. It tracks an unsolicited packet as a flow of its own, and an inside
         * host whose flow would clash with that one gets another port.
         */
        CARELESS_LINUX
    }

    /** A tracked flow. Its inside end is null if the flow ends at the router. */
    private static final class Flow {
        final @Nullable Udp inside;
        final int port;
        final Udp remote;
        long used;

        Flow(@Nullable Udp inside, int port, Udp remote) {
            this.inside = inside;
            this.port = port;
            this.remote = remote;
        }
    }

    final Type type;
    final @Nullable SimulatedNat outer;
    final IpAddress address;
    final Map<IpAddress, SimulatedNat> innerNats = new HashMap<>();
    final Map<IpAddress, SimulatedNode> hosts = new HashMap<>();

    long timeout = 30_000;
    boolean hairpins;
    boolean blocksUdp;

    /** The number of flows that got another port because an early packet had taken theirs. */
    int stolenPorts;

    private final RandomGenerator random;
    private final List<Flow> flows = new ArrayList<>();
    private final Map<Udp, Integer> ports = new HashMap<>();

    SimulatedNat(Type type, IpAddress address, @Nullable SimulatedNat outer, RandomGenerator random) {
        this.type = type;
        this.address = address;
        this.outer = outer;
        this.random = random;
    }

    /** Forgets all mappings, as in a reboot. New ones get other ports. */
    void reset() {
        flows.clear();
        ports.clear();
    }

    /** Returns the translated source of an outgoing packet. */
    Udp leave(Udp inside, Udp remote, long now) {
        expire(now);
        Flow flow = flows.stream()
                .filter(known -> inside.equals(known.inside) && remote.equals(known.remote))
                .findFirst()
                .orElseGet(() -> track(inside, choosePort(inside, remote), remote));
        flow.used = now;
        return new Udp(address, flow.port);
    }

    /** Handles an outgoing packet whose TTL ends here. Linux looks up its flow first, but does not keep a new one. */
    void expireHere(Udp inside, Udp remote, long now) {
        expire(now);
        for (Flow flow : flows) {
            if (type == Type.CARELESS_LINUX && inside.equals(flow.inside) && remote.equals(flow.remote)) {
                flow.used = now;
            }
        }
    }

    private int choosePort(Udp inside, Udp remote) {
        int port = ports.computeIfAbsent(inside, _ -> freePort());
        if (flows.stream().anyMatch(flow -> flow.inside == null && flow.port == port && flow.remote.equals(remote))) {
            stolenPorts++;
            return freePort();
        }
        return type == Type.SYMMETRIC ? freePort() : port;
    }

    private int freePort() {
        while (true) {
            int port = random.nextInt(1024, 65_536);
            if (flows.stream().noneMatch(flow -> flow.port == port)) {
                return port;
            }
        }
    }

    /** Returns the inside destination of an incoming packet, or null if it is dropped. */
    @Nullable
    Udp enter(Udp remote, int port, long now) {
        expire(now);
        for (Flow flow : flows) {
            boolean isAllowed = switch (type) {
                case FULL_CONE -> true;
                case ADDRESS_RESTRICTED -> flow.remote.address().equals(remote.address());
                case PORT_RESTRICTED, SYMMETRIC, CARELESS_LINUX -> flow.remote.equals(remote);
            };
            if (flow.port == port && isAllowed) {
                if (type == Type.CARELESS_LINUX) {
                    flow.used = now; // Other NATs need to refresh a mapping only for outgoing packets.
                }
                return flow.inside;
            }
        }
        if (type == Type.CARELESS_LINUX) {
            track(null, port, remote).used = now;
        }
        return null;
    }

    private Flow track(@Nullable Udp inside, int port, Udp remote) {
        var flow = new Flow(inside, port, remote);
        flows.add(flow);
        return flow;
    }

    private void expire(long now) {
        if (flows.removeIf(flow -> now - flow.used >= timeout)) {
            ports.keySet().removeIf(inside -> flows.stream().noneMatch(flow -> inside.equals(flow.inside)));
        }
    }
}
