package io.dunlin.benchmarks.hotloop;

import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.lb.Backend;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.packet.path.EspContexts;
import io.dunlin.node.packet.path.ServiceFlows;
import io.dunlin.node.state.services.ServedNetworks;
import io.dunlin.testkit.Frames;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What the workers of a node share: the flow table, a service with three backends, and the security associations. All
 * backends are on one peer, so the workers contend for one sequence counter and one replay window. Thread-safe.
 */
final class LoopNode {
    static final int VNI = 4096;
    static final int MTU = 1400;
    static final IpAddress ADDRESS = IpAddress.parse("192.0.2.1");
    static final IpAddress PEER = IpAddress.parse("192.0.2.2");

    private static final Vni NETWORK = new Vni(VNI);
    private static final String VIP = "10.0.0.80";
    private static final List<String> BACKENDS = List.of("10.0.0.3", "10.0.0.4", "10.0.0.5");
    private static final Spi TO_PEER = new Spi(0x8000_0001);
    private static final Spi FROM_PEER = new Spi(0x8000_0002);

    /** The size that key rotation gives a replay window. */
    private static final int WINDOW = 524_224;

    final Stages stages;
    final ServiceFlows services;

    private final AeadEngine engine;
    private final OutboundSa outbound = new OutboundSa(TO_PEER, key(TO_PEER), true, Long.MAX_VALUE);
    private final InboundSa inbound = new InboundSa(FROM_PEER, key(FROM_PEER), true, true, WINDOW);

    /** It skips numbers, so that the replay window grows at once, and not whenever a worker is preempted. */
    private final OutboundSa ofPeer = new OutboundSa(FROM_PEER, key(FROM_PEER), true, WINDOW, 1L << 62, 0);

    LoopNode(Stages stages, AeadEngine engine) {
        this.stages = stages;
        this.engine = engine;
        var networks = new ServedNetworks();
        if (stages.hasVirtualIp()) {
            networks.add(VNI);
        }
        this.services = new ServiceFlows(
                new FlowTable(FlowTable.DEFAULT_MAX_FLOWS, new Random(1)),
                new AtomicReference<>(ServiceTable.empty("node").with(edit -> edit.putService(service()))),
                networks);
    }

    /** Returns the address that clients call. */
    String server() {
        return stages.hasVirtualIp() ? VIP : BACKENDS.getFirst();
    }

    ForwardingTable routes(String client, PacketDevice device) {
        return ForwardingTable.empty().with(edit -> {
            edit.putNetwork(new ForwardingTable.Network(NETWORK, MTU, stages.isEncrypted(), null, null));
            edit.putRoute(NETWORK, IpAddress.parse(client), new Route.Local(device, Frames.macOf(client)));
            BACKENDS.forEach(backend -> edit.putRoute(NETWORK, IpAddress.parse(backend), new Route.Remote(PEER)));
        });
    }

    void installKeys(EspContexts worker) {
        worker.adopt(
                new SecurityAssociations(
                        List.of(new SecurityAssociations.Outbound(PEER, 0, outbound)),
                        List.of(new SecurityAssociations.Inbound(PEER, inbound))),
                engine);
    }

    /** Returns a context that encrypts as the peer does, or null if the network is not encrypted. */
    @Nullable
    EspSeal newPeerSeal() {
        return stages.isEncrypted() ? new EspSeal(ofPeer, engine) : null;
    }

    private static Service service() {
        Service web = Service.named(NETWORK, "web").vip(VIP);
        for (int i = 0; i < BACKENDS.size(); i++) {
            web = web.backend(Backend.of("web." + i, "peer", IpAddress.parse(BACKENDS.get(i))));
        }
        return web;
    }

    private static SaKey key(Spi spi) {
        var bytes = new byte[16 + SaKey.SALT_LENGTH];
        new Random(spi.value()).nextBytes(bytes);
        return new SaKey(bytes);
    }
}
