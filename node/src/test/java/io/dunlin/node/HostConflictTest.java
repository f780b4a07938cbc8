package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lets hosts hand out the same address, and checks who keeps it. */
@Timeout(120)
class HostConflictTest {
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("net").subnet("10.7.0.0/28").vni(4096);
    private static final IpAddress CONTESTED = IpAddress.parse("10.7.0.2");
    private static final int PORT = 80;

    private final PartitionedNodes cluster = new PartitionedNodes();
    private final Set<String> retired = ConcurrentHashMap.newKeySet();

    private record Allocation(String address, long bootstrapTime, long stamp) {}

    /** A host whose dynamic allocations are scripted. One without a script fails. */
    private final class Host {
        final OverlayNode node = cluster.start(false, NodeOptions.DEFAULT);
        final Queue<Allocation> script = new ConcurrentLinkedQueue<>();
        final Map<String, Allocation> allocated = new ConcurrentHashMap<>();
        final OverlayNetwork network;

        Host() throws IOException {
            NodeMembership membership = node.parts().membership;
            AddressAuthority real = membership.addresses();
            membership.setAddresses((AddressAuthority) Proxy.newProxyInstance(
                    AddressAuthority.class.getClassLoader(),
                    new Class<?>[] {AddressAuthority.class},
                    (_, method, args) -> {
                        try {
                            return switch (method.getName()) {
                                case "attach" -> {
                                    if (args[2].equals(List.of())) {
                                        yield allocate((String) args[1]);
                                    }
                                    allocated.remove((String) args[1]);
                                    yield args[2];
                                }
                                case "detach" -> allocated.remove((String) args[1]);
                                case "precedence" ->
                                    Optional.ofNullable(allocated.get((String) args[1]))
                                            .map(each -> new Precedence(each.bootstrapTime(), each.stamp()));
                                case "hasRetired" -> retired.contains((String) args[0]);
                                default -> method.invoke(real, args);
                            };
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }));
            network = node.network(NETWORK);
        }

        private List<IpAddress> allocate(String holder) throws IOException {
            Allocation next = allocated.computeIfAbsent(holder, _ -> script.poll());
            if (next == null) {
                throw new IOException("no host has answered");
            }
            return List.of(IpAddress.parse(next.address()));
        }

        Host next(String address, long bootstrapTime, long stamp) {
            script.add(new Allocation(address, bootstrapTime, stamp));
            return this;
        }

        Endpoint attach(String name) throws IOException {
            return network.attach(EndpointSpec.named(name).service(name + "s").sockets());
        }

        BlockingQueue<String> refusals() {
            var refusals = new LinkedBlockingQueue<String>();
            node.peers().subscribe(new ClusterListener() {
                @Override
                public void endpointRefused(String network, String endpoint, String reason) {
                    refusals.add(network + "/" + endpoint + ": " + reason);
                }
            });
            return refusals;
        }
    }

    @AfterEach
    void stopNodes() throws IOException {
        cluster.close();
    }

    @Test
    void theLaterStampCutsOffTheEarlierHolderUntilItIsAttachedAgain() throws Exception {
        Host first = new Host();
        Host second = new Host();
        BlockingQueue<String> refusals = first.refusals();
        Endpoint neighbor = first.next("10.7.0.3", 1, 1).attach("neighbor");
        Endpoint old = first.next("10.7.0.2", 1, 1).attach("old");
        first.next("10.7.0.9", 1, 1).network.service(ServiceSpec.named("olds"));
        first.network.policies().set("olds", AccessPolicy.allowFrom("nobody-else"));
        Endpoint winner = second.next("10.7.0.2", 1, 2).attach("winner");

        String reason = "10.7.0.2 belongs to endpoint winner on node n2";
        assertThat(refusals.take()).isEqualTo("net/old: " + reason);
        assertThat(first.refusals().take()).as("a late subscriber").endsWith(reason);
        assertThat(old.refusal()).contains(reason);
        assertThat(winner.refusal()).isEmpty();
        assertThat(addressesOf(first.network, "old")).isEmpty();
        assertThat(first.network.services().status("olds").orElseThrow().backends())
                .isEmpty();
        assertThat(first.node.health().problems().toString()).contains(reason);
        awaitRoute(second.network, neighbor);
        await(() -> second.network.peers().count() == 1);
        assertThat(second.node.health().problems().toString()).doesNotContain("10.7.0.2");
        assertReaches(neighbor, winner);
        try (var receiver = neighbor.datagramSocket(PORT)) {
            var target = new InetSocketAddress("10.7.0.3", PORT);
            old.datagramSocket(0).send(new byte[] {1}, target);
            winner.datagramSocket(0).send(new byte[] {2}, target);
            assertThat(receiver.receive(Duration.ofMinutes(1)).toBytes()).containsExactly(2);
        }

        winner.close();
        await(() -> first.network.peers().count() == 0);
        first.network.services().drain("old", Duration.ofSeconds(1));
        assertThat(old.refusal()).isPresent();
        assertThat(addressesOf(first.network, "old")).isEmpty();

        old.close();
        Endpoint again = first.next("10.7.0.4", 1, 3).attach("old");
        assertThat(again.spec().addresses()).doesNotContain(CONTESTED);
        awaitRoute(second.network, again);
    }

    @Test
    void theEarlierBootstrapTimeWinsAndUpkeepAttachesTheLoserAgain() throws Exception {
        Host first = new Host();
        Host second = new Host();
        Endpoint winner = second.next("10.7.0.2", 1, 1).attach("winner");
        awaitRoute(first.network, winner);
        first.next("10.7.0.2", 2, 9).next("10.7.0.3", 1, 9);

        try (var upkeep = new NetworkUpkeep(first.network, _ -> {})) {
            upkeep.keep(EndpointSpec.named("kept").inMemory());
            await(() -> addressesOf(second.network, "kept").equals(List.of(IpAddress.parse("10.7.0.3"))));
        }
        assertThat(winner.refusal()).isEmpty();
    }

    @Test
    void aStaticAddressWaitsForItsEarlierHolderAndBeatsALaterOne() throws Exception {
        Host first = new Host();
        Host second = new Host();
        Endpoint client = first.next("10.7.0.3", 1, 1).attach("client");
        Endpoint earlier = second.next("10.7.0.2", 1, 1).attach("earlier");
        awaitRoute(first.network, earlier);

        Endpoint fixed = first.network.attach(
                EndpointSpec.named("fixed").address("10.7.0.2").sockets());
        assertThat(fixed.refusal()).contains("10.7.0.2 belongs to endpoint earlier on node n2");
        assertThat(fixed.lastingRefusal()).isEmpty();
        awaitRoute(second.network, client);
        assertReaches(client, earlier);

        earlier.close();
        awaitRoute(second.network, fixed);
        assertThat(fixed.refusal()).isEmpty();
        assertReaches(client, fixed);

        Endpoint free = first.network.attach(
                EndpointSpec.named("free").address("10.7.0.4").sockets());
        Endpoint later = second.next("10.7.0.4", 1, 2).attach("later");
        await(() -> later.refusal().isPresent());
        assertThat(free.refusal()).isEmpty();
    }

    @Test
    void aReservedAddressKeepsItsRankAndIsReleasedWithTheEndpointThatHasLostIt() throws Exception {
        Host first = new Host().next("10.7.0.2", 1, 1).next("10.7.0.3", 1, 3);
        first.network.reserveAddresses("slot", List.of());
        Endpoint container = first.network.attach(
                EndpointSpec.named("container").address("10.7.0.2").inMemory(),
                EndpointOptions.DEFAULT.reservation("slot"));

        new Host().next("10.7.0.2", 1, 2).attach("winner");
        await(() -> container.lastingRefusal().isPresent());
        container.close();

        assertThat(first.network.reserveAddresses("slot", List.of())).doesNotContain(CONTESTED);
    }

    @Test
    void aVirtualIpCutsOffAnEndpointWithAWorseRank() throws Exception {
        Endpoint endpoint = new Host().next("10.7.0.2", 1, 1).attach("box");
        new Host().next("10.7.0.2", 1, 2).network.service(ServiceSpec.named("web"));

        await(() -> endpoint.refusal().equals(Optional.of("10.7.0.2 is the virtual IP of service web")));
    }

    @Test
    @Tag("slow")
    void aVirtualIpThatLosesMovesOnAllHostsThatDeclareItOnceAnAllocationSucceeds() throws Exception {
        Host first = new Host();
        Host second = new Host();
        Host third = new Host();
        OverlayService db = first.next("10.7.0.2", 2, 1).network.service(ServiceSpec.named("db"));
        await(() -> second.network.services().status("db").isPresent());
        OverlayService joined = second.network.service(ServiceSpec.named("db"));
        OverlayService web = third.next("10.7.0.2", 1, 1).network.service(ServiceSpec.named("web"));

        await(() -> first.node.health().problems().toString().contains("is the virtual IP of service web"));
        assertThat(addressesOf(first.network, "db")).isEmpty();
        assertThat(db.vips()).isEmpty();
        assertThat(db.spec().vips()).containsExactly(CONTESTED);
        first.next("10.7.0.2", 1, 2).next("10.7.0.5", 1, 2); // The first is not free, so its stamp must not win.

        List<IpAddress> moved = List.of(IpAddress.parse("10.7.0.5"));
        await(() ->
                joined.vips().equals(moved) && addressesOf(third.network, "db").equals(moved));
        assertThat(db.vips()).isEqualTo(moved);
        assertThat(web.vips()).containsExactly(CONTESTED);
    }

    @Test
    @Tag("slow")
    void aHostDoesNotAdoptAnOlderDefinitionWhoseVirtualIpHasLost() throws Exception {
        Host first = new Host();
        Host second = new Host();
        cluster.cutOff.add(first.node.dataPath().toInetAddress());
        first.next("10.7.0.2", 2, 1).network.service(ServiceSpec.named("db"));
        Endpoint holder = second.next("10.7.0.2", 1, 1).attach("holder");
        OverlayService own = second.next("10.7.0.5", 1, 1).network.service(ServiceSpec.named("db"));

        cluster.cutOff.clear();
        await(() -> second.network.services().status("db").isEmpty());

        assertThat(own.vips()).doesNotContain(CONTESTED);
        assertThat(holder.refusal()).isEmpty();
        first.next("10.7.0.6", 1, 2);
        await(() -> own.vips().equals(List.of(IpAddress.parse("10.7.0.6"))));
    }

    @Test
    @Tag("slow")
    void afterATakeoverInAPartitionExactlyOneEndpointIsRefusedAndAllNodesRouteToTheOther() throws Exception {
        List<OverlayNetwork> networks = startRealHosts();
        var clients = new ArrayList<Endpoint>();
        for (OverlayNetwork network : networks) {
            clients.add(attachWhenAllocated(network, "client" + clients.size()));
        }
        networks.forEach(network -> clients.forEach(client -> awaitRoute(network, client)));

        cluster.cutOff.add(cluster.nodes.getFirst().dataPath().toInetAddress());
        await(() -> networks.get(1).peers().all().stream().anyMatch(PeerEndpoint::isHeld));
        Endpoint early = attachWhenAllocated(networks.getFirst(), "early");
        Endpoint late = attachWhenAllocated(networks.get(1), "late0");
        for (int i = 1; !late.spec().addresses().equals(early.spec().addresses()); i++) {
            late = attachWhenAllocated(networks.get(1), "late" + i);
        }
        List<Endpoint> rivals = List.of(early, late);

        cluster.cutOff.clear();
        await(() -> rivals.stream().anyMatch(each -> each.refusal().isPresent()));
        Endpoint winner = early.refusal().isEmpty() ? early : late;
        Endpoint loser = early.refusal().isEmpty() ? late : early;
        for (OverlayNetwork network : networks) {
            awaitRoute(network, winner);
            clients.forEach(client -> awaitRoute(network, client));
            assertThat(addressesOf(network, loser.spec().name())).isEmpty();
        }
        for (Endpoint client : clients) {
            assertReaches(client, winner);
        }
        assertThat(winner.refusal()).isEmpty();
        assertThat(loser.refusal().orElseThrow()).contains(winner.spec().name());
    }

    @Test
    @Tag("slow")
    void twoHostsThatDeclareAServiceAllocateAnotherVirtualIpForIt() throws Exception {
        List<OverlayNetwork> networks = startRealHosts();
        for (int i = 0; i < networks.size(); i++) {
            attachWhenAllocated(networks.get(i), "box" + i);
        }
        cluster.cutOff.add(cluster.nodes.getFirst().dataPath().toInetAddress());
        OverlayService db = networks.get(1).service(ServiceSpec.named("db"));
        OverlayService joined = networks.get(2).service(ServiceSpec.named("db"));
        IpAddress lost = db.vips().getFirst();
        Endpoint fixed = networks.getFirst()
                .attach(EndpointSpec.named("fixed").address(lost.toString()).sockets());

        cluster.cutOff.clear();
        await(() -> !db.vips().isEmpty()
                && !db.vips().contains(lost)
                && joined.vips().equals(db.vips())
                && networks.stream().allMatch(each -> addressesOf(each, "db").equals(db.vips())));

        networks.forEach(network -> awaitRoute(network, fixed));
    }

    /** Starts three hosts whose allocations are not scripted. */
    private List<OverlayNetwork> startRealHosts() throws IOException {
        var networks = new ArrayList<OverlayNetwork>();
        for (int i = 0; i < 3; i++) {
            networks.add(cluster.start(false, NodeOptions.DEFAULT).network(NETWORK));
        }
        return networks;
    }

    /** The short patience that speeds up a takeover also limits each wait. The test's timeout ends the retries. */
    private static Endpoint attachWhenAllocated(OverlayNetwork network, String name) throws IOException {
        while (true) {
            try {
                return network.attach(EndpointSpec.named(name).sockets());
            } catch (AllocationTimeoutException _) {
                // The loop tries again.
            } catch (RefusedException e) {
                if (!e.isTemporary()) {
                    throw e;
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void aFailedHostIsNoProblemOnceItHasRetired() throws Exception {
        Host first = new Host();
        Host second = new Host();
        second.next("10.7.0.9", 1, 1).network.service(ServiceSpec.named("webs"));
        awaitRoute(second.network, first.next("10.7.0.2", 1, 1).attach("web"));
        cluster.cutOff.add(first.node.dataPath().toInetAddress());
        await(() -> second.node.health().problems().toString().contains("down"));

        retired.add("n1");

        await(() -> second.node.health().problems().isEmpty());
    }

    private static void assertReaches(Endpoint from, Endpoint to) throws IOException {
        try (ServerSocket listener = to.serverSocketFactory().createServerSocket(PORT);
                Socket _ = from.socketFactory()
                        .createSocket(to.spec().addresses().getFirst().toString(), PORT)) {
            listener.accept().close();
        }
    }

    private static List<IpAddress> addressesOf(OverlayNetwork network, String name) {
        return network.services().zone().orElseThrow().addressesOf(name).orElse(List.of());
    }

    private static void awaitRoute(OverlayNetwork from, Endpoint to) {
        await(() -> addressesOf(from, to.spec().name()).equals(to.spec().addresses()));
    }
}
