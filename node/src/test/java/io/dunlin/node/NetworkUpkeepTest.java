package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NetworkUpkeepTest {
    private static final EndpointSpec LATE =
            EndpointSpec.named("late").address("10.0.0.2").namespace("/run/netns/dunlin-none");

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final Queue<String> news = new ConcurrentLinkedQueue<>();

    @Test
    void createsWhatItCanAndWaitsForTheRest() throws IOException {
        try (var node = OverlayNode.start(loopback.config("a", "127.0.18.1"))) {
            var net = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/29"));
            try (var upkeep = new NetworkUpkeep(net, news::add)) {
                upkeep.keep(LATE);
                upkeep.keep(EndpointSpec.named("here").inMemory());
                upkeep.keep(ServiceSpec.named("web"));
                await(() -> upkeep.waiting().keySet().equals(Set.of("endpoint late")));
                await(() -> upkeep.waiting().toString().contains("ip netns add dunlin-none creates it"));
                assertThat(net.endpoints()).hasSize(1);
                assertThat(net.services().all()).hasSize(1);
                assertThat(news).anyMatch(line -> line.startsWith("endpoint late waits: "));
                assertThatThrownBy(() -> upkeep.keep(LATE))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessage("endpoint late is already registered");

                upkeep.dropEndpoint("here");
                upkeep.dropService("web");
                assertThat(net.endpoints()).isEmpty();
                assertThat(net.services().all()).isEmpty();
            }
        }
    }

    @Test
    void keepsAnAbsentWorkloadsAddressFromOthersUntilItIsDropped() throws IOException {
        var pools = PoolsConfig.DEFAULT.ranges(PoolsConfig.DEFAULT.ranges().quarantine(Duration.ZERO));
        try (var node = OverlayNode.start(loopback.config("a", "127.0.18.1").pools(pools))) {
            // a subnet with one usable address
            var net = node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/30"));
            try (var upkeep = new NetworkUpkeep(net, news::add)) {
                upkeep.keep(LATE);
                assertThatThrownBy(() -> net.attach(EndpointSpec.named("other").inMemory()))
                        .isInstanceOf(IllegalStateException.class);
                upkeep.dropEndpoint("late");
                var other = net.attach(EndpointSpec.named("other").inMemory());
                assertThat(other.spec().addresses()).containsExactly(IpAddress.parse("10.0.0.2"));
            }
        }
    }
}
