package io.dunlin.swarm.overlay;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.addresses.HolderNames;
import io.dunlin.node.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a restarted node keeps its addresses and releases those that are no longer used. */
class ManagedAddressesTest {
    private static final String NETWORK = "backend";

    private final Semaphore anHour = new Semaphore(0);
    private final Host real = Host.of(Clock.systemUTC(), new SecureRandom());
    private final Host host = new Host(
            real.clock(),
            real.nanoClock(),
            time -> {
                if (time.equals(ManagedAddresses.RELEASE_DELAY)) {
                    anHour.acquire();
                } else {
                    real.pause().sleep(time);
                }
            },
            real.random());

    private MemoryClusterMember part;
    private MemoryClusterMember other;
    private ManagedAddresses addresses;

    @BeforeEach
    void aNodeThatHadThreeEndpoints() throws IOException {
        var managers = new MemoryManagers(host, IpamConfig.defaults().quarantine(Duration.ZERO), 4789);
        other = managers.join("host2", new InetSocketAddress("198.18.0.2", 2377), Role.MANAGER);
        part = managers.join("host1", new InetSocketAddress("198.18.0.1", 2377), Role.MANAGER);
        part.change(new Command.CreateNetwork(NetworkEntry.of("n1", NETWORK)));
        for (String endpoint : List.of("attached", "late", "forgotten")) {
            part.change(new Command.Attach("n1", part.node(), endpoint, List.of()));
        }
        addresses = new ManagedAddresses(part, host, IpAddress.parse("198.18.0.1"), () -> true, _ -> {});
        addresses.open(List.of(NetworkSpec.named(NETWORK)));
    }

    @AfterEach
    void stop() {
        addresses.stop();
    }

    private List<String> granted() throws IOException {
        return part.requireManager()
                .read(state -> state.attached("n1").stream()
                        .map(ClusterState.Attached::endpoint)
                        .sorted()
                        .toList());
    }

    /** Releasing the address without the node's knowledge simulates a restored backup. */
    @Test
    void claimsAnAddressAgainThatTheManagersHaveForgotten() throws IOException {
        List<IpAddress> had = addresses.attach(NETWORK, "attached", List.of());
        part.change(new Command.Detach("n1", part.node(), "attached"));

        await(() -> part.assignments().orElseThrow().view().endpoints().size() == 3);
        assertThat(addresses.refusal(NETWORK, "attached")).isEmpty();
        assertThat(addresses.attach(NETWORK, "attached", List.of())).isEqualTo(had);
    }

    @Test
    void givesUpAnAddressThatTheManagersHaveAllocatedToAnother() throws IOException {
        List<IpAddress> had = addresses.attach(NETWORK, "attached", List.of());
        List<Address> contested = List.of(IpamAddresses.address(had.getFirst()));
        part.cutOff(true);
        other.change(new Command.Attach("n1", part.node(), "attached", List.of(Address.parse("10.0.0.99"))));
        assertThat(other.change(new Command.Attach("n1", other.node(), "rival", contested)))
                .isEqualTo(Outcome.DONE);
        part.cutOff(false);

        await(() -> addresses.refusal(NETWORK, "attached").isPresent());
        assertThat(addresses.attach(NETWORK, "attached", List.of())).containsExactly(IpAddress.parse("10.0.0.99"));
        assertThat(addresses.refusal(NETWORK, "attached")).isEmpty();
    }

    /** The managers know no such service, as after its removal or a restore. */
    @Test
    void neverClaimsTheVirtualIpOfAService() throws IOException {
        addresses.claimStatic(NETWORK, Map.of(HolderNames.ofVips("lost"), List.of(IpAddress.parse("10.0.0.80"))));
        // Claims are sent in order, so the first one would have arrived before this one.
        addresses.claimStatic(NETWORK, Map.of("static", List.of(IpAddress.parse("10.0.0.81"))));

        await(() -> part.assignments().orElseThrow().view().endpoints().stream()
                .anyMatch(endpoint -> endpoint.name().equals("static")));
        assertThat(granted()).containsExactly("attached", "forgotten", "late", "static");
    }

    @Test
    void releasesUnusedAddressesAnHourAfterStartup() throws IOException {
        List<IpAddress> had = addresses.attach(NETWORK, "attached", List.of());
        addresses.expect(NETWORK, "late");
        assertThat(granted()).containsExactly("attached", "forgotten", "late");
        anHour.release();
        await(
                () -> "forgotten is still there",
                () -> part.assignments().orElseThrow().view().endpoints().stream()
                        .noneMatch(endpoint -> endpoint.name().equals("forgotten")));
        assertThat(granted()).containsExactly("attached", "late");
        assertThat(addresses.attach(NETWORK, "attached", List.of())).isEqualTo(had);
    }
}
