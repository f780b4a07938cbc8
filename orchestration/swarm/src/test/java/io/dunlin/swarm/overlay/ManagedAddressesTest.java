package io.dunlin.swarm.overlay;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a restarted node keeps its addresses and releases those that are no longer used. */
class ManagedAddressesTest {
    private static final String NETWORK = "backend";

    private final Host real = Host.of(Clock.systemUTC(), new SecureRandom());
    private final Host host = new Host(
            real.clock(),
            real.nanoClock(),
            time -> {
                if (time.equals(AddressCollector.INTERVAL)) {
                    new Semaphore(0).acquire(); // The tests run the rounds themselves.
                } else {
                    real.pause().sleep(Duration.ofMillis(1));
                }
            },
            real.random());

    private MemoryClusterMember part;
    private MemoryClusterMember other;
    private ManagedAddresses addresses;

    /** What happens to the next request for addresses. */
    private volatile Fault fault = Fault.NONE;

    /** The requests that are still on their way to the managers, although their callers have given up. */
    private final List<Command> delayed = new CopyOnWriteArrayList<>();

    private enum Fault {
        NONE,
        REQUEST_LOST,
        REQUEST_DELAYED,
        RESPONSE_LOST
    }

    @BeforeEach
    void aNodeThatHadThreeEndpoints() throws IOException {
        var managers = new MemoryManagers(host, IpamConfig.defaults().quarantine(Duration.ZERO), 4789);
        other = managers.join("host2", new InetSocketAddress("198.18.0.2", 2377), Role.MANAGER);
        part = managers.join("host1", new InetSocketAddress("198.18.0.1", 2377), Role.MANAGER);
        part.change(new Command.CreateNetwork(NetworkEntry.of("n1", NETWORK)));
        for (String endpoint : List.of("attached", "late", "forgotten")) {
            part.change(new Command.Attach("n1", part.node(), endpoint, List.of()));
        }
        start();
    }

    private void start() {
        var faulty = (ClusterMember) Proxy.newProxyInstance(
                ClusterMember.class.getClassLoader(),
                new Class<?>[] {ClusterMember.class},
                (_, method, arguments) -> method.getName().equals("change")
                        ? change((Command) arguments[0])
                        : method.invoke(part, arguments));
        addresses = new ManagedAddresses(faulty, host, IpAddress.parse("198.18.0.1"), () -> true, _ -> {});
        addresses.open(List.of(NetworkSpec.named(NETWORK)));
    }

    private Outcome change(Command command) throws IOException {
        Fault now = command instanceof Command.Attach ? fault : Fault.NONE;
        if (now == Fault.NONE) {
            return part.change(command);
        }
        if (now == Fault.RESPONSE_LOST) {
            part.change(command);
        } else if (now == Fault.REQUEST_DELAYED) {
            delayed.add(command);
        }
        throw new InterruptedIOException("interrupted");
    }

    private void failToAttach(String endpoint, Fault cause) {
        fault = cause;
        assertThatIOException().isThrownBy(() -> addresses.attach(NETWORK, endpoint, List.of()));
        fault = Fault.NONE;
    }

    /** Waits for the queued requests. They are sent in order, so they precede a release that is queued now. */
    private void flush() throws IOException {
        addresses.attach(NETWORK, "marker", List.of());
        addresses.detach(NETWORK, "marker");
        await(() -> part.assignments().orElseThrow().view().endpoints().stream()
                .noneMatch(endpoint -> endpoint.name().equals("marker")));
    }

    private void pass(Duration time) throws IOException {
        flush();
        for (long i = 0; i < time.dividedBy(AddressCollector.INTERVAL); i++) {
            addresses.collect();
        }
        flush();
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
        pass(Duration.ofMinutes(59));
        assertThat(granted()).containsExactly("attached", "forgotten", "late");
        pass(Duration.ofMinutes(2));
        assertThat(addresses.collected()).isOne();
        assertThat(granted()).containsExactly("attached", "late");
        assertThat(addresses.attach(NETWORK, "attached", List.of())).isEqualTo(had);
    }

    @Test
    void releasesTheAddressOfAnInterruptedAttachmentAtOnce() throws IOException {
        failToAttach("stopped", Fault.RESPONSE_LOST);
        flush();
        assertThat(granted()).containsExactly("attached", "forgotten", "late");
        assertThat(addresses.collected()).isZero();
    }

    @Test
    void collectsAnAllocationThatWasCommittedAfterItsRelease() throws IOException {
        failToAttach("stopped", Fault.REQUEST_DELAYED);
        flush();
        part.change(delayed.getFirst());
        pass(Duration.ofSeconds(30));
        assertThat(granted()).contains("stopped");
        pass(Duration.ofSeconds(30));
        assertThat(granted()).containsExactly("attached", "forgotten", "late");
        assertThat(addresses.collected()).isOne();
    }

    @Test
    void aReleaseThatWaitsForTheManagersIsNotCountedAsCollected() throws IOException {
        addresses.attach(NETWORK, "attached", List.of());
        part.cutOff(true);
        addresses.detach(NETWORK, "attached");
        addresses.collect();
        addresses.collect();
        assertThat(addresses.collected()).isZero();
    }

    @Test
    void closingAnotherSpellingOfAnOpenNetworkReleasesNothing() throws IOException {
        addresses.attach(NETWORK, "live", List.of());
        addresses.open(List.of(NetworkSpec.named("Backend")));
        addresses.close("Backend");
        pass(Duration.ofMinutes(2));
        assertThat(granted()).contains("live");
    }

    @Test
    void anInheritedAddressOutlastsAFailedAttachment() throws IOException {
        fault = Fault.REQUEST_LOST;
        assertThatIOException()
                .isThrownBy(() -> addresses.attach(NETWORK, "late", List.of(IpAddress.parse("10.0.0.77"))));
        fault = Fault.NONE;
        pass(Duration.ofMinutes(5));
        assertThat(granted()).contains("late");
    }

    @Test
    void theInheritedAddressOfATaskIsCollectedAsSoonAsTheTaskIsGone() throws IOException {
        String id = "t".repeat(25);
        String endpoint = "web.1." + TaskEntry.shortId(id);
        part.change(new Command.RaiseLevel(ClusterState.NEWEST_LEVEL));
        part.change(new Command.CreateService(ServiceEntry.of("s1", "n1", "web")));
        part.change(new Command.PlanTasks(0, List.of(TaskEntry.of(id, "s1", 1, part.node(), "run")), List.of()));
        part.change(new Command.Attach("n1", part.node(), endpoint, List.of()));
        addresses.stop();
        start();
        pass(Duration.ofMinutes(5));
        assertThat(granted()).contains(endpoint);

        part.change(new Command.ReportTasks(part.node(), List.of(new TaskReport(id, TaskPhase.ENDED, ""))));
        pass(Duration.ofMinutes(1));
        assertThat(granted()).containsExactly("attached", "forgotten", "late");
    }

    /** In the end, the managers must list exactly the endpoints that are attached, each with its first address. */
    @Test
    void everyAllocationHasAnOwnerAfterARandomHistory() throws IOException {
        for (long seed = 0; seed < (Boolean.getBoolean("dunlin.long") ? 1000 : 10); seed++) {
            var random = new Random(seed);
            var attached = new TreeMap<String, List<IpAddress>>();
            for (int step = 0; step < 30; step++) {
                takeStep(random, attached);
            }
            while (!delayed.isEmpty()) {
                part.change(delayed.removeFirst());
            }
            pass(AddressCollector.RESTART_GRACE.plusMinutes(1));
            var allocated = new TreeMap<String, List<IpAddress>>();
            for (NodeView.Endpoint each :
                    part.assignments().orElseThrow().view().endpoints()) {
                allocated.put(
                        each.name(),
                        each.addresses().stream().map(IpamAddresses::ip).toList());
            }
            assertThat(allocated).as("seed %d", seed).isEqualTo(attached);
            attached.keySet().forEach(name -> addresses.detach(NETWORK, name));
            flush();
        }
    }

    private void takeStep(Random random, Map<String, List<IpAddress>> attached) throws IOException {
        String name = "e" + random.nextInt(8);
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> attached.putIfAbsent(name, addresses.attach(NETWORK, name, List.of()));
            case 3, 4 -> {
                attached.remove(name);
                addresses.detach(NETWORK, name);
            }
            case 5, 6 -> failToAttach("f" + random.nextLong(), Fault.values()[1 + random.nextInt(3)]);
            case 7 -> pass(Duration.ofMinutes(1));
            case 8 -> { // The network is closed while it has reservations.
                addresses.close(NETWORK);
                attached.clear();
                addresses.open(List.of(NetworkSpec.named(NETWORK)));
            }
            default -> { // The node restarts, and one workload does not return.
                flush();
                addresses.stop();
                start();
                attached.remove(name);
                attached.keySet().forEach(each -> addresses.expect(NETWORK, each));
            }
        }
        flush();
    }
}
