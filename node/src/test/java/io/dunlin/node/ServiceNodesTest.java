package io.dunlin.node;

import static io.dunlin.node.ServiceNodes.BACKEND;
import static io.dunlin.node.ServiceNodes.attach;
import static io.dunlin.node.ServiceNodes.awaitBackends;
import static io.dunlin.node.ServiceNodes.service;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.lb.Backend;
import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests services on nodes that are given only a seed and a network name. {@link ServiceFlowsTest} covers their flows.
 */
@Timeout(120)
@Tag("slow")
class ServiceNodesTest {
    private static final Duration THIRTY_SECONDS = Duration.ofSeconds(30);

    private final ServiceNodes nodes = new ServiceNodes();

    @Test
    void aServiceCreatedOnOneNodeAppearsOnAllWithAllBackends() throws IOException {
        try (var one = nodes.start("127.0.12.1");
                var two = nodes.start("127.0.12.2")) {
            var onOne = one.network(BACKEND);
            var onTwo = two.network(BACKEND);
            attach(onOne, "web.1");
            var web = onOne.service(ServiceSpec.named("web").port(80));
            assertThat(web.vips()).containsExactly(IpAddress.parse("10.30.0.3"));
            var second = attach(onTwo, "web.2");
            awaitBackends(onOne, "web.1", "web.2");
            awaitBackends(onTwo, "web.1", "web.2");
            assertThat(Objects.requireNonNull(service(onTwo, "web")).vips()).isEqualTo(web.vips());
            second.close();
            awaitBackends(onOne, "web.1");
            awaitBackends(onTwo, "web.1");
            web.close();
            await(() -> service(onTwo, "web") == null);
            assertThat(service(onOne, "web")).isNull();
        }
    }

    @Test
    void aVipIsNeverUsedAsAnAllocatedOrStaticEndpointAddress() throws IOException {
        try (var one = nodes.start("127.0.12.1");
                var two = nodes.start("127.0.12.2")) {
            var onOne = one.network(BACKEND);
            var onTwo = two.network(BACKEND);
            IpAddress vip = onTwo.service(ServiceSpec.named("web")).vips().getFirst();
            for (int i = 0; i < 60; i++) {
                Endpoint endpoint = onOne.attach(EndpointSpec.named("e" + i).inMemory());
                assertThat(endpoint.spec().addresses()).doesNotContain(vip);
            }
            assertThatThrownBy(() -> onOne.attach(EndpointSpec.named("last").inMemory()))
                    .hasMessageContaining("is exhausted: 61 of 61 are allocated or in quarantine");
            await(() -> service(onOne, "web") != null);
            String taken = "address " + vip + " is the VIP of service \"web\"";
            assertThatThrownBy(() -> onOne.attach(
                            EndpointSpec.named("thief").address(vip.toString()).inMemory()))
                    .hasMessage("endpoint \"thief\": " + taken);
            assertThatThrownBy(() -> onOne.service(ServiceSpec.named("api").vip(vip.toString())))
                    .hasMessage("service \"api\": " + taken + ": choose another address");
            assertThatThrownBy(() -> onOne.service(ServiceSpec.named("api").vip("10.30.0.3")))
                    .hasMessage("service \"api\": address 10.30.0.3 is in use by an endpoint: choose another address");
            assertThatThrownBy(() -> onOne.service(ServiceSpec.named("api").vip("10.30.0.1")))
                    .hasMessage("service \"api\": address 10.30.0.1 is the network's gateway (10.30.0.0/26)");
        }
    }

    @Test
    void aServiceDeclaredOnTwoNodesSurvivesItsCreator() throws IOException {
        try (var one = nodes.start("127.0.12.1")) {
            var onOne = one.network(BACKEND);
            var two = nodes.start("127.0.12.2");
            var onTwo = two.network(BACKEND);
            var made = onTwo.service(ServiceSpec.named("web").port(80));
            await(() -> service(onOne, "web") != null);
            assertThatThrownBy(() -> onOne.service(ServiceSpec.named("web").port(81)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage(
                            "network \"backend\" already has a different service \"web\", created by node \"n2\": existing: vip "
                                    + made.vips().getFirst()
                                    + ", ports 80/tcp, round-robin; requested: vip, ports 81/tcp, round-robin");
            var joined = onOne.service(ServiceSpec.named("web").port(80));
            assertThat(joined.vips()).isEqualTo(made.vips());
            attach(onTwo, "web.2");
            awaitBackends(onOne, "web.2");
            two.close();
            awaitBackends(onOne);
            assertThat(Objects.requireNonNull(service(onOne, "web")).vips()).isEqualTo(made.vips());
            assertThatThrownBy(() -> onOne.service(ServiceSpec.named("web").port(80)))
                    .hasMessage("network \"backend\" already has a service \"web\"");
        }
    }

    @Test
    void backendsOfANodeThatFallsSilentAreUnhealthy() throws IOException {
        try (var one = nodes.start("127.0.12.1");
                var two = nodes.start("127.0.12.2")) {
            var onOne = one.network(BACKEND);
            onOne.service(ServiceSpec.named("web"));
            attach(onOne, "web.1");
            attach(two.network(BACKEND), "web.2");
            awaitBackends(onOne, "web.1", "web.2");
            two.parts().membership.member().orElseThrow().simulateCrash();
            awaitBackends(onOne, "web.1");
            Backend lost = Objects.requireNonNull(
                    Objects.requireNonNull(service(onOne, "web")).backend("web.2"));
            assertThat(lost.state()).as("it keeps its flows").isEqualTo(Backend.State.DRAINING);
            assertThat(onOne.services()
                            .status("web")
                            .orElseThrow()
                            .backends()
                            .getLast()
                            .state())
                    .isEqualTo(Backend.State.UNHEALTHY);
        }
    }

    @Test
    void aServiceWithoutVipHasTheAddressesOfItsBackends() throws IOException {
        try (var one = nodes.start("127.0.12.1")) {
            var network = one.network(BACKEND);
            var web = network.service(ServiceSpec.named("web").dnsRoundRobin());
            assertThat(web.vips()).isEmpty();
            attach(network, "web.1");
            awaitBackends(network, "web.1");
            assertThat(one.pools().networks().getFirst().usage().getFirst().granted())
                    .isEqualTo(1);
        }
    }

    @Test
    void statusListsTheCreatorAndTheAnnouncers() throws IOException {
        try (var one = nodes.start("127.0.12.1");
                var two = nodes.start("127.0.12.2")) {
            var onOne = one.network(BACKEND);
            var onTwo = two.network(BACKEND);
            var web = onOne.service(ServiceSpec.named("web"));
            await(() -> onTwo.services().status("web").isPresent());
            assertThat(onTwo.services().own("web")).isEmpty();
            onTwo.service(ServiceSpec.named("web"));
            await(() -> onOne.services().status("WEB").orElseThrow().nodes().equals(List.of("n1", "n2")));
            assertThat(onTwo.services().all())
                    .containsExactly(new ServiceStatus(web.spec(), "n1", List.of("n1", "n2"), List.of()));
            assertThat(onTwo.services().own("Web")).isPresent();
        }
    }

    @Test
    void aWatcherExceptionIsRecordedAndHarmless() throws Exception {
        try (var one = nodes.start("127.0.12.1")) {
            var network = one.network(BACKEND);
            try (var _ = network.services().watch((_, _) -> {
                throw new IllegalStateException("nosy");
            })) {
                var web = network.service(ServiceSpec.named("web"));
                Endpoint first = attach(network, "web.1");
                awaitBackends(network, "web.1");
                first.close();
                assertThat(network.endpoints()).isEmpty();
                assertThatThrownBy(() -> first.packets().write(ByteBuffer.allocate(1)))
                        .hasMessage("device \"web.1\" is closed");
                awaitBackends(network);
                web.close();
            }
            assertThat(service(network, "web")).isNull();
            assertThat(one.stats().errors())
                    .containsEntry("service watcher: java.lang.IllegalStateException: nosy", 4L);
        }
    }

    @Test
    void changesMadeByAWatcherReachAllWatchers() throws Exception {
        try (var one = nodes.start("127.0.12.1");
                var two = nodes.start("127.0.12.2")) {
            var onOne = one.network(BACKEND);
            var onTwo = two.network(BACKEND);
            onOne.service(ServiceSpec.named("web"));
            var depth = new AtomicInteger();
            try (var _ = onOne.services().watch((_, now) -> {
                assertThat(depth.incrementAndGet()).as("one call at a time").isOne();
                boolean isNew = now.orElseThrow().backends().stream()
                        .anyMatch(backend -> backend.state() == Backend.State.HEALTHY);
                if (isNew) {
                    onOne.services().drain("web.1", THIRTY_SECONDS);
                }
                depth.decrementAndGet();
            })) {
                attach(onOne, "web.1");
                assertThat(onOne.services()
                                .status("web")
                                .orElseThrow()
                                .backends()
                                .getFirst()
                                .state())
                        .isEqualTo(Backend.State.DRAINING);
                await(() -> onTwo.services().status("web").stream()
                        .flatMap(status -> status.backends().stream())
                        .anyMatch(backend -> backend.state() == Backend.State.DRAINING));
            }
            assertThat(one.stats().errors()).isEmpty();
        }
    }

    @Test
    void aClosedNetworkIsNotWatched() throws IOException {
        try (var one = nodes.start("127.0.12.1")) {
            var network = one.network(BACKEND);
            network.close();
            assertThatThrownBy(() -> network.services().watch((_, _) -> {}))
                    .hasMessage("network \"backend\" is closed");
        }
    }

    @Test
    void aServiceCannotBeJoinedWhileItIsBeingCreated() throws Exception {
        try (var one = nodes.start("127.0.12.1");
                var two = nodes.start("127.0.12.2")) {
            one.network(BACKEND);
            var onTwo = two.network(BACKEND);
            one.parts().membership.member().orElseThrow().simulateCrash(); // this node would allocate the VIP
            var outcome = new CompletableFuture<OverlayService>();
            var maker = Thread.ofPlatform().start(() -> {
                try {
                    outcome.complete(onTwo.service(ServiceSpec.named("web")));
                } catch (IOException | RuntimeException e) {
                    outcome.completeExceptionally(e);
                }
            });
            await(() -> maker.getState() == Thread.State.TIMED_WAITING);
            var heard = new ServiceRecord(onTwo.vni(), ServiceSpec.named("web").vip("10.30.0.9"), "n3", 1);
            NodeAssembly parts = two.parts();
            synchronized (parts.lock) {
                parts.services.apply(
                        new RowChange.Added(new Row(ServiceRecord.TABLE, heard.key(), heard.encode(), "n3", 1, 1)));
                parts.services.publishAndNotify();
            }
            assertThatThrownBy(() -> onTwo.service(ServiceSpec.named("web")))
                    .hasMessage("network \"backend\": service \"web\" is already being created");
            maker.interrupt(); // It would otherwise wait until this node has become the owner.
            assertThatThrownBy(() -> outcome.get(30, TimeUnit.SECONDS))
                    .cause()
                    .hasMessage("interrupted while waiting for an address for service \"web\"");
            assertThat(onTwo.service(ServiceSpec.named("web")).vips()).isEqualTo(heard.vips());
        }
    }
}
