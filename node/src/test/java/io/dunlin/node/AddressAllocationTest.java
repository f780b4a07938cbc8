package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.testkit.Await;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests automatic subnet and address allocation, on loopback with in-memory endpoints. Needs no privileges. */
@Timeout(120)
@Tag("slow")
class AddressAllocationTest {
    private static final NetworkSpec BACKEND = NetworkSpec.named("backend");

    @TempDir
    Path directory;

    private final LoopbackNodes loopback = new LoopbackNodes();

    private NodeConfig alone(String address) {
        return loopback.config("n" + address.charAt(address.length() - 1), address)
                .pools(PoolsConfig.DEFAULT
                        .ranges(IpamConfig.of().pool("10.20.0.0/16", 26))
                        .patience(Duration.ofSeconds(2)));
    }

    private OverlayNode start(String address) throws IOException {
        NodeConfig config = alone(address);
        return loopback.start(config.gossip(loopback.gossip(config.name())));
    }

    private static Endpoint attach(OverlayNetwork network, String name) throws IOException {
        return network.attach(EndpointSpec.named(name).inMemory());
    }

    private static IpAddress addressOf(Endpoint endpoint) {
        assertThat(endpoint.spec().addresses()).hasSize(1);
        return endpoint.spec().addresses().getFirst();
    }

    @Test
    void aSingleNodeAllocatesSubnetsAndAddressesInOrder() throws IOException {
        try (var node = OverlayNode.start(alone("127.0.11.1"))) {
            var one = node.network(NetworkSpec.named("one"));
            var two = node.network(NetworkSpec.named("two"));
            assertThat(one.spec().subnets()).containsExactly(Cidr.parse("10.20.0.0/26"));
            assertThat(two.spec().subnets()).containsExactly(Cidr.parse("10.20.0.64/26"));
            assertThat(one.vni()).isNotEqualTo(two.vni());
            one.attach(EndpointSpec.named("by-hand").address("10.20.0.3").inMemory());
            one.remote(RemoteSpec.named("kernel").address("10.20.0.4").vtep("127.0.11.9"));
            var first = attach(one, "first");
            assertThat(addressOf(first)).isEqualTo(IpAddress.parse("10.20.0.2"));
            assertThat(addressOf(attach(one, "second"))).isEqualTo(IpAddress.parse("10.20.0.5"));
            first.close();
            assertThat(addressOf(attach(one, "third"))).as("quarantine").isEqualTo(IpAddress.parse("10.20.0.6"));
            assertThat(addressOf(attach(one, "first"))).as("its own").isEqualTo(IpAddress.parse("10.20.0.2"));
            assertThatThrownBy(() -> attach(one, "third"))
                    .hasMessage("network \"one\" already has an endpoint \"third\"");
            PoolsStatus.Network status = node.pools().networks().getFirst();
            assertThat(status.owner()).isEqualTo("n1");
            assertThat(status.usage().getFirst().granted()).isEqualTo(5);
        }
    }

    @Test
    void theLoserOfTwoConcurrentOpensLeavesTheNetworkOpen() throws IOException {
        try (var node = OverlayNode.start(alone("127.0.11.1"))) {
            AddressAuthority real = node.parts().membership.addresses();
            InvocationHandler overtaken = (_, method, arguments) -> {
                if (method.getName().equals("open")) {
                    node.parts().membership.setAddresses(real);
                    // A swarm's authority grants both requests.
                    return List.of(node.network(BACKEND).spec());
                }
                return method.invoke(real, arguments);
            };
            Class<?>[] types = {AddressAuthority.class};
            var proxy = (AddressAuthority) Proxy.newProxyInstance(types[0].getClassLoader(), types, overtaken);
            node.parts().membership.setAddresses(proxy);

            assertThatThrownBy(() -> node.network(BACKEND)).hasMessageContaining("already has a network");
            assertThat(addressOf(attach(node.networks().getFirst(), "web"))).isEqualTo(IpAddress.parse("10.20.0.2"));
        }
    }

    @Test
    void aRefusedSecondOpenLeavesTheNetworkOpen() throws IOException {
        try (var node = OverlayNode.start(alone("127.0.11.1"))) {
            var network = node.network(BACKEND);
            var other = NetworkSpec.named("other");

            // This is the call of a thread that has passed the node's own check before the network existed.
            assertThatThrownBy(() -> node.parts().membership.addresses().open(List.of(other, BACKEND)))
                    .hasMessage("network \"backend\" is already being opened");
            assertThat(addressOf(attach(network, "web"))).isEqualTo(IpAddress.parse("10.20.0.2"));
            assertThat(node.network(other).spec().subnets()).hasSize(1);
        }
    }

    @Test
    void aFailedAttachLeavesNothingBehind() throws IOException {
        try (var node = OverlayNode.start(alone("127.0.11.1"))) {
            var network = node.network(BACKEND);
            assertThatThrownBy(() -> network.attach(EndpointSpec.named("tun"))) // this platform has no TUN devices
                    .isInstanceOf(IllegalArgumentException.class);
            assertThat(node.pools().networks().getFirst().usage().getFirst().granted())
                    .isZero();
            for (int i = 0; i < 61; i++) {
                attach(network, "e" + i);
            }
            assertThatThrownBy(() -> attach(network, "one-too-many"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("endpoint \"one-too-many\": 10.20.0.0/26 is exhausted:"
                            + " 61 of 61 are allocated or in quarantine");
        }
    }

    @Test
    void allocationsSurviveARestart() throws IOException {
        Path file = directory.resolve("pools");
        var config = alone("127.0.11.1");
        config = config.pools(config.pools().stateFile(file));
        int vni;
        try (var node = OverlayNode.start(config)) {
            node.network(NetworkSpec.named("first"));
            var network = node.network(BACKEND);
            vni = network.vni().value();
            attach(network, "a");
            attach(network, "b");
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        try (var node = OverlayNode.start(config)) {
            var network = node.network(BACKEND);
            assertThat(network.vni().value()).isEqualTo(vni);
            assertThat(network.spec().subnets()).containsExactly(Cidr.parse("10.20.0.64/26"));
            assertThat(addressOf(attach(network, "b"))).isEqualTo(IpAddress.parse("10.20.0.67"));
            assertThat(addressOf(attach(network, "c"))).isEqualTo(IpAddress.parse("10.20.0.68"));
        }
        var otherPools = config.pools(config.pools().ranges(IpamConfig.of().pool("10.30.0.0/16", 24)));
        try (var node = OverlayNode.start(otherPools)) {
            var network = node.network(BACKEND);
            assertThat(addressOf(attach(network, "b"))).as("stays").isEqualTo(IpAddress.parse("10.20.0.67"));
            assertThat(node.network(NetworkSpec.named("new")).spec().subnets())
                    .containsExactly(Cidr.parse("10.30.0.0/24"));
        }
        Files.write(file, new byte[] {1});
        var corrupt = config;
        assertThatThrownBy(() -> OverlayNode.start(corrupt))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("address pool state file " + file
                        + ": not an address allocation file: wrong magic number. If it is corrupt, remove it");
        Files.delete(file);
        OverlayNode.start(config).close(); // the data-path port was released
    }

    @Test
    void aNetworkIsFoundByNameAndEachHostAllocatesFromItsShare() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2");
                var c = start("127.0.11.3")) {
            var made = a.network(BACKEND.vni(9));
            var given = new HashSet<IpAddress>();
            for (OverlayNode node : List.of(b, c)) {
                var joined = node.network(BACKEND);
                assertThat(joined.spec()).isEqualTo(made.spec());
                for (int i = 0; i < 5; i++) {
                    given.add(addressOf(attach(joined, node.name() + "-" + i)));
                }
            }
            given.add(addressOf(attach(made, "own")));
            assertThat(given).hasSize(11);
            Await.await(() -> a.pools().networks().getFirst().usage().getFirst().granted() == 11);
            assertThat(b.pools().networks().getFirst().shares().getFirst()).isPositive();
            assertThat(b.pools().networks().getFirst().owner()).isEqualTo("n1");
            assertThatThrownBy(() -> c.network(NetworkSpec.named("backend").vni(10)))
                    .hasMessage("node \"n3\" already has a network \"backend\"");
        }
    }

    @Test
    void nodesThatCreateANetworkConcurrentlyShareIt() throws Exception {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2");
                var c = start("127.0.11.3")) {
            Set<NetworkSpec> specs = new HashSet<>();
            Set<IpAddress> addresses = new HashSet<>();
            var threads = new ArrayList<Thread>();
            for (OverlayNode node : List.of(a, b, c)) {
                threads.add(Thread.ofVirtual().start(() -> {
                    try {
                        var network = node.network(BACKEND);
                        IpAddress address = addressOf(attach(network, node.name()));
                        synchronized (specs) {
                            specs.add(network.spec());
                            addresses.add(address);
                        }
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                }));
            }
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(specs).hasSize(1);
            assertThat(addresses).hasSize(3);
        }
    }

    @Test
    void aHostKeepsAllocatingAfterTheCreatorHasRetired() throws Exception {
        try (var b = start("127.0.11.2")) {
            OverlayNetwork joined;
            var used = new ArrayList<IpAddress>();
            try (var a = start("127.0.11.1")) {
                used.add(addressOf(attach(a.network(BACKEND), "retired")));
                joined = b.network(BACKEND);
                used.add(addressOf(attach(joined, "before")));
            }
            used.addAll(joined.service(ServiceSpec.named("web").port(80)).vips());
            used.add(addressOf(attach(joined, "after")));
            assertThat(used).hasSize(4).doesNotHaveDuplicates();
            assertThat(b.addressTakeovers()).isZero();
        }
    }

    @Test
    void theLastCloseFreesASubnetAndEndsTheNetwork() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2")) {
            var existing = NetworkOptions.DEFAULT.existing();
            assertRefused(() -> b.network(BACKEND, existing), RefusedException.Reason.NOT_FOUND);
            OverlayNetwork created = a.network(BACKEND);
            OverlayNetwork joined = b.network(BACKEND, existing);
            assertThat(joined.options()).isEqualTo(NetworkOptions.DEFAULT);
            created.close();
            attach(joined, "last");
            joined.close();
            Await.await(
                    () -> a.pools().networks().isEmpty() && b.pools().networks().isEmpty());
            assertThat(a.network(NetworkSpec.named("next")).spec().subnets())
                    .isEqualTo(created.spec().subnets());
        }
    }

    @Test
    void twoNetworksMayHaveTheSameExplicitSubnet() throws IOException {
        try (var node = OverlayNode.start(alone("127.0.11.1"))) {
            for (String name : List.of("one", "two")) {
                assertThat(addressOf(attach(node.network(NetworkSpec.named(name).subnet("172.28.0.0/24")), "app")))
                        .isEqualTo(IpAddress.parse("172.28.0.2"));
            }
        }
    }

    @Test
    void aCompleteSpecificationThatDiffersFromTheLiveNetworkIsRefused() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2")) {
            a.network(BACKEND);
            Await.await(() -> !b.pools().networks().isEmpty());
            assertRefused(() -> b.network(BACKEND.vni(9).subnet("10.9.0.0/24")), RefusedException.Reason.MISMATCH);
        }
    }

    @Test
    void refusalsHaveReasons() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2")) {
            a.network(BACKEND.subnet("10.20.0.0/30"));
            assertRefused(() -> b.network(BACKEND.subnet("10.20.1.0/30")), RefusedException.Reason.MISMATCH);
            OverlayNetwork joined = b.network(BACKEND);
            attach(joined, "only");
            assertRefused(() -> attach(joined, "e"), RefusedException.Reason.EXHAUSTED);
            Thread.currentThread().interrupt();
            assertRefused(() -> attach(joined, "e"), RefusedException.Reason.INTERRUPTED);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private static void assertRefused(ThrowingCallable call, RefusedException.Reason reason) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void aSecondNodeIsRefusedTheStateFileUntilTheFirstHasClosed() throws IOException {
        Path file = directory.resolve("pools");
        NodeConfig first = alone("127.0.11.1").pools(PoolsConfig.DEFAULT.stateFile(file));
        NodeConfig second = alone("127.0.11.2").pools(PoolsConfig.DEFAULT.stateFile(directory.resolve("./pools")));
        try (var _ = OverlayNode.start(first)) {
            assertThatThrownBy(() -> OverlayNode.start(second))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("another node in this JVM uses it");
        }
        OverlayNode.start(second).close();
    }

    @Test
    void aConflictingNetworkDefinitionIsRejected() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2")) {
            a.network(BACKEND.vni(9));
            assertThatThrownBy(() -> b.network(BACKEND.vni(10)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage(
                            "network \"backend\" already exists with VNI 9, [10.20.0.0/26], created by n1, but the request specifies:"
                                    + " VNI 10, not encrypted");
            assertThat(b.network(BACKEND).vni().value()).isEqualTo(9);
        }
    }

    @Test
    void joiningNodesInheritTheInternalFlag() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2")) {
            a.network(BACKEND.internal());
            assertThat(b.network(BACKEND).spec().isInternal()).isTrue();
        }
    }

    @Test
    void requestingANonInternalNetworkAsInternalIsRejected() throws IOException {
        try (var a = start("127.0.11.1");
                var b = start("127.0.11.2")) {
            a.network(BACKEND);
            assertThatThrownBy(() -> b.network(BACKEND.internal()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageEndingWith("but the request specifies: not encrypted, internal");
        }
    }
}
