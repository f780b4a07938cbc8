package io.dunlin.node.state.addresses;

import static io.dunlin.node.state.addresses.SimulatedAddresses.NETWORK;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.SimulatedAddresses.SimulatedNode;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests changes of owner, stored claims and abandoned addresses, using {@link SimulatedAddresses}. */
class SuccessionSimulationTest {
    private static final NetworkSpec BACKEND = NetworkSpec.named(NETWORK);

    private SimulatedAddresses cluster = simulation(1, 24);

    private static SimulatedAddresses simulation(long seed, int prefix) {
        return new SimulatedAddresses(seed, SimulatedAddresses.pools("10.0.0.0/16", prefix, Duration.ofDays(30)), true);
    }

    /** Starts the nodes n1 and up in that order, so that n1 is the owner and n2 has been running next longest. */
    private void start(int nodes) throws IOException {
        for (int i = 1; i <= nodes; i++) {
            join("n" + i);
        }
    }

    private SimulatedNode join(String name) throws IOException {
        SimulatedNode node = cluster.start(name);
        node.open(BACKEND);
        cluster.run(ofSeconds(7));
        return node;
    }

    private SimulatedNode node(int number) {
        return cluster.node("n" + number);
    }

    /** Attaches endpoints, and waits until each has an address or has failed. */
    private void attach(SimulatedNode node, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            node.attach(prefix + i);
        }
        for (int i = 0; i < 1000 && !node.attaching.isEmpty(); i++) {
            cluster.run(ofMillis(100));
        }
    }

    private void assertOwner(String owner) {
        assertThat(cluster.up()).extracting(SimulatedNode::owner).containsOnly(owner);
        assertThat(cluster.up()).allMatch(each -> each.missingOwner().isEmpty());
        assertThat(cluster.conflicts).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "3, true", "4, false", "5, false", "6, false"})
    void allHostsOfANearlyFullSubnetAreReplacedOneByOne(long seed, boolean isGraceful) throws IOException {
        cluster = simulation(seed, 24);
        start(5);
        cluster.up().forEach(each -> attach(each, "e", 40));
        cluster.duplicates = 0.1;
        for (int i = 1; i <= 5; i++) {
            cluster.run(ofMinutes(1)); // The addresses of the previous host are needed, and have a quarantine.
            if (isGraceful) {
                node(i).leave();
            } else {
                node(i).crash();
            }
            attach(node(i + 1), "during" + i + "-", 1);
            attach(join("n" + (i + 5)), "e", 40);
            assertThat(node(i + 5).endpoints).as("seed %d, host %d", seed, i).hasSize(40);
            assertOwner("n" + (i + 1));
        }
        assertThat(cluster.unanswered).isZero();
        assertThat(cluster.refusals).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 7", "false, 10, 17"})
    void anAttachWaitsForTheSuccessor(boolean isGraceful, int minSeconds, int maxSeconds) throws IOException {
        start(3);
        if (isGraceful) {
            node(1).leave();
        } else {
            node(1).crash();
        }
        node(3).attach("e");
        cluster.run(ofSeconds(minSeconds));
        assertThat(node(3).endpoints).isEmpty();
        cluster.run(ofSeconds(maxSeconds - minSeconds));
        assertThat(node(3).endpoints).containsKey("e");
        assertOwner("n2");
    }

    @Test
    void theOnlyOtherHostIsAMajority() throws IOException {
        start(2);
        node(1).crash();
        attach(node(2), "e", 1);
        assertThat(node(2).endpoints).hasSize(1);
    }

    @Test
    void anOwnerThatOnlyRebootsStaysTheOwnerUnlessItTakesTooLong() throws IOException {
        start(3);
        node(1).leave();
        cluster.run(ofMinutes(2));
        join("n1");
        assertOwner("n1");
        node(1).crash();
        cluster.run(Succession.MAX_VACANCY.plusSeconds(10));
        assertOwner("n2");
    }

    @Test
    void anOwnerThatWasReplacedDuringItsRebootGetsItsAddressesFromTheSuccessor() throws IOException {
        start(3);
        attach(node(1), "e", 5);
        var before = Map.copyOf(node(1).endpoints);
        cluster.run(ofSeconds(2));
        node(1).crash();
        attach(node(3), "e", 200);
        attach(join("n1"), "e", 5);
        assertThat(node(1).endpoints).isEqualTo(before);
        assertOwner("n2");
    }

    @Test
    void aMinorityReportsTheMissingOwnerEvenAfterARestartUntilItIsReclaimed() throws IOException {
        start(3);
        node(1).crash();
        node(3).crash();
        cluster.run(ofMinutes(10));
        assertThat(node(2).missingOwner()).get().asString().contains("sees 1 of 2");
        node(2).crash();
        attach(join("n2"), "e", 1);
        attach(join("n4"), "e", 1);
        assertThat(cluster.unanswered).isEqualTo(2);
        assertThat(cluster.up()).allMatch(each -> each.missingOwner().isPresent());

        node(2).reclaim("n1");
        attach(node(4), "e", 1);
        assertThat(node(4).endpoints).hasSize(1);
        assertOwner("n2");
    }

    @Test
    void bothSidesOfAPartitionAllocateFromDifferentPartsOfTheSubnet() throws IOException {
        start(5);
        attach(node(5), "before", 20);
        cluster.run(ofSeconds(2));
        cluster.partition(Map.of("n1", 1, "n5", 1));
        attach(node(5), "e", 50);
        attach(node(3), "e", 50);
        assertThat(node(5).endpoints).hasSize(70);
        assertThat(node(3).endpoints).hasSize(50);
        cluster.partition(Map.of());
        cluster.run(ofSeconds(20));
        assertOwner("n2");
        assertThat(node(2).ledger().allocations(NETWORK)).hasSize(120);
    }

    @Test
    void duplicatesFromALongPartitionAreRefusedWhenItHeals() throws IOException {
        start(2);
        cluster.partition(Map.of("n1", 1));
        attach(node(1), "e", 100);
        attach(node(2), "e", 100);
        assertThat(cluster.conflicts).isNotEmpty();
        cluster.partition(Map.of());
        cluster.run(ofSeconds(20));
        assertThat(node(1).endpoints.keySet().stream()
                        .filter(each -> node(1).refusal(each).isPresent()))
                .hasSameSizeAs(cluster.conflicts);
    }

    @Test
    void anOwnerThatResumesFromAPauseLearnsOfItsSuccessorBeforeItAllocates() throws IOException {
        start(2);
        node(1).isPaused = true;
        cluster.partition(Map.of("n1", 1));
        attach(node(2), "e", 252);
        cluster.run(ofMinutes(1));

        cluster.partition(Map.of());
        node(1).isPaused = false;
        attach(node(1), "late", 1);
        assertThat(node(1).endpoints).hasSize(1);
        assertOwner("n2");
    }

    @Test
    void aNodeWhosePoolsExcludeTheSubnetIsPassedOver() throws IOException {
        cluster.ownRanges.put("n2", IpamConfig.of().pool("10.0.0.0/16", 24).exclude(Subnet.parse("10.0.0.128/25")));
        start(3);
        node(1).leave();
        attach(node(2), "e", 1);
        assertThat(node(2).endpoints).hasSize(1);
        assertOwner("n3");
    }

    @Test
    void aSuccessorThatJoinedLateUsesAbsentAndReservedAddressesLast() throws IOException {
        cluster = simulation(1, 28);
        start(2);
        attach(node(2), "e", 3);
        var retained = new ArrayList<IpAddress>(node(1).allocate("kernel", List.of(IpAddress.parse("10.0.0.9"))));
        node(2).endpoints.values().forEach(retained::addAll);
        cluster.run(ofSeconds(1));
        node(2).crash();
        cluster.run(ofMinutes(2));
        join("n3");
        node(1).leave();

        attach(node(3), "e", 9);
        assertThat(node(3).endpoints.values()).hasSize(9).noneMatch(retained::containsAll);
        attach(node(3), "last", 3);
        assertThat(node(3).endpoints.values()).hasSize(12).doesNotContain(List.of(IpAddress.parse("10.0.0.9")));
    }

    @Test
    void aSuccessorCollectsTheClaimsThatNobodyAnnounces() throws IOException {
        cluster = simulation(1, 29);
        start(3);
        List<IpAddress> vip = node(3).allocate(HolderNames.ofVips("web"), List.of());
        cluster.run(ofMillis(300));
        node(1).leave();
        attach(node(2), "e", 5);
        assertThat(vip).hasSize(1);
        assertThat(node(2).endpoints.values()).hasSize(4).doesNotContain(vip);
        assertThat(cluster.refusals).containsExactly(Reason.EXHAUSTED);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "2, false"})
    void aRestartedNodeGetsItsAddressesAtOnceWithoutAWriteForEach(int number, boolean hasOwner) throws IOException {
        start(3);
        attach(node(number), "e", 200);
        var before = Map.copyOf(node(number).endpoints);
        cluster.run(ofSeconds(2));
        node(number).crash();
        if (!hasOwner) {
            node(1).crash();
            node(3).crash();
        }
        SimulatedNode again = join("n" + number);
        long writes = cluster.writes;
        before.keySet().stream().sorted().toList().reversed().forEach(again::attach);
        cluster.run(ofMillis(200)); // one round trip
        assertThat(again.endpoints).isEqualTo(before);
        assertThat(cluster.writes - writes).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStoredClaimYieldsToALiveHolder(boolean hasOwner) throws IOException {
        start(3);
        attach(node(3), "e", 1);
        List<IpAddress> address = node(3).endpoints.getOrDefault("e0", List.of());
        node(3).leave();
        cluster.run(ofSeconds(5));
        node(1).reclaim("n3");
        cluster.run(ofMinutes(2));
        attach(node(2), "e", 253);
        String other = address.equals(node(2).endpoints.get("e0")) ? "e1" : "e0";
        node(2).detach(other);
        cluster.run(ofMinutes(2));
        if (!hasOwner) {
            node(1).leave();
        }
        attach(join("n3"), "e", 1);
        assertThat(node(3).endpoints.get("e0")).isNotNull().isNotEqualTo(address);
        assertThat(cluster.conflicts).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anAbandonedAddressIsFreeAtOnceUnlessItsHolderHadItBefore(int number) throws IOException {
        cluster = simulation(1, 30); // one address
        start(2);
        for (int i = 0; i < 3; i++) {
            assertThat(allocateAndAbandon(node(number), "failed" + i)).hasSize(1);
        }
        attach(node(number), "seen", 1);
        node(number).detach("seen0");
        cluster.run(ofSeconds(1));
        assertThat(allocateAndAbandon(node(number), "seen0")).hasSize(1);
        assertThat(allocateAndAbandon(node(number), "other")).isEmpty();
    }

    private List<IpAddress> allocateAndAbandon(SimulatedNode node, String holder) {
        List<IpAddress> addresses = node.allocate(holder, List.of());
        cluster.run(ofMillis(300));
        node.abandon(holder);
        cluster.run(ofMillis(300));
        return addresses;
    }
}
