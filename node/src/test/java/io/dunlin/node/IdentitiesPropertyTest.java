package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that an address always has the identity of the endpoint that it is routed to, while nodes claim the same few
 * addresses, fail, return and leave. Each announcement has its own MAC address, which its route carries and its label
 * repeats, so the forwarding table is the model.
 */
class IdentitiesPropertyTest {
    private static final Vni VNI = new Vni(7);
    private static final Cidr SUBNET = Cidr.parse("10.0.0.0/24");
    private static final IpAddress SELF = IpAddress.parse("192.0.2.1");
    private static final IpAddress STATIC_VTEP = IpAddress.parse("192.0.2.99");
    private static final int ADDRESSES = 6;

    @Tag("slow")
    @Property(tries = 200)
    void theIdentityFollowsTheRoute(@ForAll long seed) {
        var random = new Random(seed);
        var node = new Node();
        for (int step = 0; step < 150; step++) {
            node.change(random);
            if (random.nextBoolean()) {
                node.publish();
                node.check();
            }
        }
    }

    @Test
    void anEndpointWithAnInvalidNameIsRoutedButHasNoIdentity() {
        var node = new Node();
        IpAddress address = SUBNET.address(2);
        node.peers.put(Node.nodeRow(1));
        node.peers.put(Node.row(1, "web\nadmin", new EndpointRecord(VNI, 0, List.of(address))));
        node.publish();

        assertThat(node.routes.route(VNI.value(), address.high(), address.low()))
                .isNotNull();
        assertThat(node.identityAt(address)).isNull();
    }

    @Test
    void anIngressEndpointCannotHaveServicesOrLabels() {
        var node = new Node();
        IpAddress address = SUBNET.address(2);
        var record = new EndpointRecord(VNI, 0, List.of(address), ServiceRole.of("api", 1));
        node.peers.put(Node.nodeRow(1));
        node.peers.put(Node.row(1, "ingress-n1", record.withLabels(Map.of("team", "ops"))));
        node.publish();

        Identity ingress = Objects.requireNonNull(node.identityAt(address));
        assertThat(ingress.isIngress()).isTrue();
        assertThat(ingress.services()).isEmpty();
        assertThat(ingress.labels()).isEmpty();
        assertThat(ingress.caller()).isEmpty();
    }

    /** The parts of a node that derive routes and identities. */
    private static final class Node implements GossipedPeers.Addresses {
        private final RejectionLog refusals = new RejectionLog("me");
        private final ErrorLog errors = new ErrorLog("me");
        private final PendingRebuild rebuild = new PendingRebuild("routes and names", errors, () -> 0);
        private final KnownServices services =
                new KnownServices("me", () -> 0, refusals, errors, rebuild, () -> {}, _ -> {});
        private final GossipedPeers peers =
                new GossipedPeers("me", new PeerVteps(SELF, SELF, 4789, 4789, refusals), refusals, services);
        private final Identities identities = new Identities();
        private final Map<IpAddress, EndpointRecord> own = new HashMap<>();
        private final Map<String, Map<String, String>> serviceLabels = new HashMap<>();
        private final Map<Long, EndpointRecord> byMac = new HashMap<>();
        private ForwardingTable routes = ForwardingTable.empty();

        Node() {
            services.watchOwnEndpoints(identities);
            peers.opened(VNI, this);
            identities.opened(NetworkSpec.named("net").vni(VNI.value()), this, Caller::new);
        }

        @Override
        public boolean admits(IpAddress address) {
            return !address.equals(SUBNET.address(0));
        }

        @Override
        public boolean isTaken(IpAddress address) {
            return own.containsKey(address);
        }

        static Row nodeRow(int host) {
            var record = new NodeRecord(4789, List.of(IpAddress.parse("192.0.2.1" + host)), 1, null, null);
            return new Row(NodeRecord.TABLE, "n" + host, record.encode(), "n" + host, 1, 1);
        }

        static Row row(int host, String name, EndpointRecord record) {
            return new Row(EndpointRecord.TABLE, RowKey.of(VNI, name), record.encode(), "n" + host, host % 2, 2);
        }

        void change(Random random) {
            int host = 1 + random.nextInt(3);
            IpAddress address = SUBNET.address(random.nextInt(ADDRESSES));
            IpAddress second = SUBNET.address(random.nextInt(ADDRESSES));
            String service = "s" + random.nextInt(2);
            Row row = row(host, "e" + random.nextInt(2), record(service, address, second));
            switch (random.nextInt(10)) {
                case 0, 1 -> peers.put(nodeRow(host));
                case 2 -> peers.remove(nodeRow(host), random.nextBoolean());
                case 3 -> peers.remove(row, random.nextBoolean());
                case 4 ->
                    peers.discardRetained(random.nextBoolean() ? NodeRecord.TABLE : EndpointRecord.TABLE, "n" + host);
                case 5 -> toggleOwn(address, service);
                case 6 -> {
                    serviceLabels.put(service, random.nextBoolean() ? Map.of() : Map.of("tier", "t" + host));
                    identities.setLabels(VNI, service, serviceLabels.getOrDefault(service, Map.of()));
                }
                default -> peers.put(row);
            }
        }

        private EndpointRecord record(String service, IpAddress... addresses) {
            long mac = byMac.size() + 1L;
            var record = new EndpointRecord(
                            VNI, mac, Stream.of(addresses).distinct().toList(), ServiceRole.of(service, 1))
                    .withLabels(Map.of("mac", Long.toString(mac), "tier", "own"));
            byMac.put(mac, record);
            return record;
        }

        /** Adds or removes a static endpoint, with the same calls as {@link OverlayNetwork}. */
        private void toggleOwn(IpAddress address, String service) {
            String name = "own" + address.lowInt();
            EndpointRecord before = own.remove(address);
            if (before != null) {
                services.detached("", name, before);
                routes = routes.with(edit -> edit.removeRoute(VNI, address));
                peers.released(VNI, List.of(address));
            } else if (admits(address)) {
                EndpointRecord record = record(service, address);
                own.put(address, record);
                routes = routes.with(edit -> edit.putRoute(VNI, address, new Route.Remote(STATIC_VTEP, record.mac())));
                peers.taken(VNI, List.of(address));
                services.attached("", name, record);
            }
        }

        void publish() {
            identities.publish(peers);
            routes = routes.with(peers::writeRoutes);
        }

        @Nullable
        Identity identityAt(IpAddress address) {
            return identities.snapshot().get(VNI.value(), address.high(), address.low());
        }

        void check() {
            var instances = new HashMap<Long, Identity>();
            for (int i = 0; i < ADDRESSES; i++) {
                IpAddress address = SUBNET.address(i);
                if (routes.route(VNI.value(), address.high(), address.low()) instanceof Route.Remote route) {
                    Identity identity = Objects.requireNonNull(identityAt(address), address::toString);
                    EndpointRecord record = Objects.requireNonNull(byMac.get(route.announcedMac()));
                    var labels = new HashMap<>(record.labels());
                    labels.putAll(serviceLabels.getOrDefault(record.services().getFirst(), Map.of()));
                    assertThat(identity.labels()).isEqualTo(labels);
                    assertThat(identity.labelPairs())
                            .containsExactly("mac=" + record.mac(), "tier=" + labels.get("tier"));
                    assertThat(identity.services()).isEqualTo(record.services());
                    assertThat(identity).isSameAs(instances.computeIfAbsent(record.mac(), _ -> identity));
                } else {
                    assertThat(identityAt(address)).isNull();
                }
            }
        }
    }
}
