package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.LongTests;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.state.addresses.SimulatedAddresses.SimulatedNode;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the invariants of address allocation under network faults and crashes, using {@link SimulatedAddresses}. */
class AddressSimulationTest {
    private static final Duration RECLAIM = Duration.ofMinutes(10);
    private static final NetworkSpec BACKEND = NetworkSpec.named(SimulatedAddresses.NETWORK);
    private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");
    private static final int ENDPOINTS = 6;
    private static final int STEPS = LongTests.either(400, 20_000);
    private static final int STEPS_OF_MANY = LongTests.either(100, 5_000);

    private static SimulatedAddresses cluster(long seed) throws IOException {
        return cluster(seed, NAMES, true);
    }

    private static SimulatedAddresses cluster(long seed, List<String> names, boolean isKept) throws IOException {
        var cluster = new SimulatedAddresses(seed, SimulatedAddresses.pools("10.0.0.0/16", 22, RECLAIM), isKept);
        for (String name : names) {
            cluster.start(name);
        }
        cluster.run(Duration.ofSeconds(10));
        return cluster;
    }

    private static void openEverywhere(SimulatedAddresses cluster, List<String> names) {
        cluster.node("n1").open(BACKEND);
        cluster.run(Duration.ofSeconds(3));
        names.stream().skip(1).forEach(name -> cluster.node(name).open(BACKEND));
        cluster.run(Duration.ofSeconds(3));
        assertThat(cluster.up()).allSatisfy(each -> assertThat(each.opened()).isPresent());
    }

    private static Map<String, List<IpAddress>> live(SimulatedAddresses cluster) {
        var live = new TreeMap<String, List<IpAddress>>();
        for (SimulatedNode station : cluster.up()) {
            station.endpoints.forEach((name, addresses) -> live.put(station.name + "/" + name, addresses));
        }
        return live;
    }

    private static Map<String, List<IpAddress>> held(SimulatedNode owner) {
        var held = new TreeMap<String, List<IpAddress>>();
        owner.ledger()
                .allocations(SimulatedAddresses.NETWORK)
                .forEach((holder, holding) -> held.put(holder.toString(), holding.addresses()));
        return held;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void noAddressIsDuplicatedOrLeakedDespiteLossAndCrashes(long seed) throws IOException {
        assertNoAddressIsDuplicatedOrLeaked(seed, NAMES, STEPS);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void noAddressIsDuplicatedOrLeakedWithMoreSeeds(long seed) throws IOException {
        assertNoAddressIsDuplicatedOrLeaked(seed, NAMES, STEPS);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"1, 7", "2, 7", "3, 12", "4, 12", "5, 20", "6, 20"})
    void noAddressIsDuplicatedOrLeakedInLargerClusters(long seed, int nodes) throws IOException {
        assertNoAddressIsDuplicatedOrLeaked(seed, nodes);
    }

    @Test
    @EnabledIfSystemProperty(named = "dunlin.long", matches = "true", disabledReason = "takes minutes: -Plong")
    void noAddressIsDuplicatedOrLeakedWithFiftyNodes() throws IOException {
        assertNoAddressIsDuplicatedOrLeaked(7, 50);
    }

    private static void assertNoAddressIsDuplicatedOrLeaked(long seed, int nodes) throws IOException {
        List<String> names =
                IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
        assertNoAddressIsDuplicatedOrLeaked(seed, names, STEPS_OF_MANY);
    }

    private static void assertNoAddressIsDuplicatedOrLeaked(long seed, List<String> names, int steps)
            throws IOException {
        SimulatedAddresses cluster = cluster(seed, names, true);
        openEverywhere(cluster, names);
        cluster.loss = 0.15;
        cluster.duplicates = 0.1;
        cluster.kills = 0.1;
        for (int i = 0; i < steps; i++) {
            // keep the per-node event rate independent of the cluster size
            for (int each = 0; each < names.size(); each += NAMES.size()) {
                step(cluster, names);
            }
            cluster.run(Duration.ofMillis(cluster.random.nextInt(3000)));
            assertThat(cluster.conflicts).as("seed %d, step %d", seed, i).isEmpty();
        }
        cluster.loss = 0;
        cluster.kills = 0;
        cluster.partition(Map.of());
        for (String name : names) {
            if (!cluster.node(name).isUp) {
                cluster.start(name).open(BACKEND);
            }
        }
        cluster.run(RECLAIM.plusMinutes(10)); // until every release is acknowledged or obsolete
        assertThat(cluster.conflicts).as("seed %d", seed).isEmpty();
        String owner = cluster.node("n1").owner();
        assertThat(cluster.up())
                .as("seed %d", seed)
                .allMatch(each -> each.owner().equals(owner));
        assertThat(held(cluster.node(owner))).as("seed %d", seed).isEqualTo(live(cluster));
        assertThat(cluster.grants).as("it was not idle").isGreaterThan(steps / 20);
        assertThat(cluster.killed).isPositive();
    }

    private static void step(SimulatedAddresses cluster, List<String> names) throws IOException {
        String name = names.get(cluster.random.nextInt(names.size()));
        SimulatedNode station = cluster.node(name);
        String endpoint = "e" + cluster.random.nextInt(ENDPOINTS);
        int what = cluster.random.nextInt(100);
        if (!station.isUp) {
            if (what < 30) {
                cluster.start(name).open(BACKEND);
            }
        } else if (what < 45) {
            station.attach(endpoint);
        } else if (what < 85) {
            station.detach(endpoint);
        } else if (what < 88) {
            station.crash();
        } else if (what < 92) {
            var parts = new HashMap<String, Integer>();
            names.forEach(each -> parts.put(each, cluster.random.nextInt(2)));
            cluster.partition(parts);
        } else {
            cluster.partition(Map.of());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void concurrentlyCreatedNetworksGetDifferentSubnetsAndVnis(long seed) throws IOException {
        SimulatedAddresses cluster = cluster(seed);
        for (String name : NAMES) {
            cluster.node(name).open(NetworkSpec.named("net-" + name));
        }
        cluster.run(Duration.ofSeconds(20));
        var vnis = new HashSet<Integer>();
        var subnets = new HashSet<String>();
        for (SimulatedNode station : cluster.up()) {
            NetworkSpec opened = station.opened().orElseThrow();
            vnis.add(Objects.requireNonNull(opened.vni()).value());
            subnets.add(opened.subnets().toString());
        }
        assertThat(vnis).hasSameSizeAs(NAMES);
        assertThat(subnets).hasSameSizeAs(NAMES);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void aConcurrentlyCreatedNetworkHasOneOwner(long seed) throws IOException {
        SimulatedAddresses cluster = cluster(seed);
        for (String name : NAMES) {
            cluster.node(name).open(BACKEND);
        }
        cluster.run(Duration.ofSeconds(20));
        for (SimulatedNode station : cluster.up()) {
            for (int i = 0; i < ENDPOINTS; i++) {
                station.attach("e" + i);
            }
        }
        cluster.run(Duration.ofSeconds(20));
        assertThat(live(cluster)).hasSize(NAMES.size() * ENDPOINTS);
        assertThat(cluster.conflicts).isEmpty();
        List<SimulatedNode> owners = cluster.up().stream()
                .filter(each -> each.ledger().own(SimulatedAddresses.NETWORK) != null)
                .toList();
        assertThat(owners).hasSize(1);
        assertThat(held(owners.getFirst())).isEqualTo(live(cluster));
    }

    @Test
    void partitionedNodesStillChooseDifferentVnis() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        cluster.partition(Map.of("n1", 1, "n2", 2, "n3", 3, "n4", 4, "n5", 5));
        cluster.run(Duration.ofSeconds(10));
        Set<Integer> vnis = new HashSet<>();
        for (String name : NAMES) {
            cluster.node(name).open(NetworkSpec.named("net-" + name));
            cluster.run(Duration.ofSeconds(10));
            vnis.add(Objects.requireNonNull(
                            cluster.node(name).opened().orElseThrow().vni())
                    .value());
        }
        assertThat(vnis).hasSameSizeAs(NAMES);
    }

    @Test
    void sameNamedNetworksFromTwoPartitionsMergeIntoTheOlder() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        cluster.partition(Map.of("n1", 1, "n2", 2));
        cluster.run(Duration.ofSeconds(10));
        cluster.node("n2").open(BACKEND);
        cluster.run(Duration.ofSeconds(10));
        cluster.node("n1").open(BACKEND);
        cluster.run(Duration.ofSeconds(10));
        cluster.partition(Map.of());
        cluster.run(Duration.ofSeconds(10));
        NetworkRecord elder = Objects.requireNonNull(cluster.node("n2").ledger().own(SimulatedAddresses.NETWORK));
        assertThat(cluster.node("n1").ledger().networks()).containsEntry(SimulatedAddresses.NETWORK, elder);
        cluster.node("n1").attach("e");
        cluster.run(Duration.ofSeconds(5));
        assertThat(held(cluster.node("n2"))).containsKey("n1/e");
    }

    @Test
    void anAddressAllocatedInBothPartitionsIsDeniedToOneEndpointUntilItGetsAnother() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        cluster.partition(Map.of("n1", 1, "n2", 2));
        cluster.run(Duration.ofSeconds(10));
        SimulatedNode one = cluster.node("n1");
        SimulatedNode two = cluster.node("n2");
        for (SimulatedNode each : List.of(one, two)) {
            each.open(BACKEND);
            cluster.run(Duration.ofSeconds(10));
            each.attach("of-" + each.name);
            cluster.run(Duration.ofSeconds(10));
        }
        assertThat(one.endpoints.get("of-n1")).isNotNull().isEqualTo(two.endpoints.get("of-n2"));
        cluster.partition(Map.of());
        cluster.run(Duration.ofSeconds(30));
        assertThat(one.refusal("of-n1")).isEmpty(); // n1's network is the older one
        assertThat(two.refusal("of-n2"))
                .hasValueSatisfying(why -> assertThat(why).contains("is allocated to endpoint \"of-n1\" of node n1"));

        two.detach("of-n2");
        two.attach("of-n2");
        cluster.run(Duration.ofSeconds(10));
        assertThat(two.refusal("of-n2")).isEmpty();
        assertThat(two.endpoints.get("of-n2")).isNotNull().isNotEqualTo(one.endpoints.get("of-n1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void anAddressAllocatedInBothPartitionsGoesToTheServiceNotTheEndpoint(String of) throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES); // n1 allocates the addresses
        SimulatedNode station = cluster.node(of);
        station.attach("e");
        cluster.run(Duration.ofSeconds(5));
        List<IpAddress> before = Objects.requireNonNull(station.endpoints.get("e"));
        assertThat(before).hasSize(1);

        var vni = Objects.requireNonNull(station.opened().orElseThrow().vni());
        var web = new ServiceRecord(
                vni, ServiceSpec.named("web").vip(before.getFirst().toString()), "n3", 1);
        cluster.node("n3").put(ServiceRecord.TABLE, web.key(), web.encode());
        cluster.run(Duration.ofSeconds(20));
        assertThat(station.refusal("e"))
                .hasValueSatisfying(why -> assertThat(why).contains("is the virtual IP of service \"web\""));

        station.detach("e");
        station.attach("e");
        cluster.run(Duration.ofMinutes(2));
        assertThat(station.refusal("e")).isEmpty();
        assertThat(station.endpoints.get("e")).hasSize(1).isNotEqualTo(before);
        assertThat(held(cluster.node("n1"))).containsEntry("n3/vip:web", before);
    }

    @Test
    void nobodyButTheOwnerRefusesAnAddress() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        SimulatedNode asking = cluster.node("n2");
        asking.attach("web");
        var first = new AddressMessage.Attempt(
                SimulatedAddresses.NETWORK, "web", (SimulatedAddresses.START_MILLIS << 10) + 1);
        asking.deliver(new AddressMessage("n3", "n2", first, new AddressMessage.Content.Refused("says a stranger")));
        cluster.run(Duration.ofSeconds(3));
        assertThat(asking.endpoints).containsKey("web");
    }

    @Test
    void rowsThatContradictTheirKeysTakeNoAddress() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        NetworkSpec network = cluster.node("n1").opened().orElseThrow();
        var vni = Objects.requireNonNull(network.vni());
        IpAddress vip = network.subnets().getFirst().address(9);
        var web = new ServiceRecord(vni, ServiceSpec.named("web").vip(vip.toString()), "n2", 1);
        var elsewhere = new EndpointRecord(new Vni(vni.value() + 1), 0, List.of(vip));
        SimulatedNode liar = cluster.node("n2");
        liar.put(ServiceRecord.TABLE, RowKey.of(vni, "api"), web.encode());
        liar.put(EndpointRecord.TABLE, RowKey.of(vni, "e"), elsewhere.encode());
        cluster.run(Duration.ofSeconds(20));
        assertThat(held(cluster.node("n1"))).isEmpty();
        liar.put(ServiceRecord.TABLE, web.key(), web.encode());
        cluster.run(Duration.ofSeconds(20));
        assertThat(held(cluster.node("n1"))).containsOnlyKeys("n2/vip:web");
    }

    @Test
    void anAbsentOwnerIsReportedAndLeavesNoPartialState() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        List.of("n1", "n3", "n4").forEach(name -> cluster.node(name).crash()); // too many for a successor
        cluster.run(Duration.ofSeconds(5));
        cluster.node("n2").attach("e");
        cluster.run(Duration.ofSeconds(7));
        assertThat(cluster.unanswered).isEqualTo(1);
        assertThat(live(cluster)).isEmpty();
        cluster.start("n1").open(BACKEND);
        cluster.run(Duration.ofMinutes(1));
        assertThat(held(cluster.node("n1"))).isEmpty();
        cluster.node("n2").attach("e");
        cluster.run(Duration.ofSeconds(5));
        assertThat(held(cluster.node("n1"))).containsOnlyKeys("n2/e");
    }

    @Test
    void aFullDiskBlocksAllocationAndLosesNothing() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        cluster.node("n1").isDiskFull = true;
        cluster.node("n1").attach("e");
        cluster.node("n2").attach("e");
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.unanswered).isEqualTo(2);
        assertThat(cluster.node("n1").lastReason).contains("but cannot save them");
        assertThat(cluster.node("n2").lastReason).contains("node n1").contains("did not answer");
        assertThat(live(cluster)).isEmpty();
        cluster.node("n1").isDiskFull = false;
        cluster.run(Duration.ofMinutes(1));
        assertThat(held(cluster.node("n1"))).isEmpty();
        cluster.node("n2").attach("e");
        cluster.run(Duration.ofSeconds(5));
        assertThat(live(cluster)).containsOnlyKeys("n2/e");
    }

    @Test
    void creatingANetworkOnAFullDiskFailsAtOnceWithTheCause() throws IOException {
        SimulatedNode node = cluster(1, List.of("n1"), true).node("n1");
        node.isDiskFull = true;
        node.open(BACKEND);
        assertThat(node.opened()).isEmpty();
        assertThat(node.lastReason).isEqualTo("cannot be created: no space left");
    }

    @Test
    void anOwnerThatRestartsOnAFullDiskConfirmsWhatItHadStored() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        cluster.node("n1").attach("e");
        cluster.node("n2").attach("e");
        cluster.run(Duration.ofSeconds(5));
        Map<String, List<IpAddress>> before = live(cluster);
        assertThat(before).hasSize(2);

        List<String> restarted = List.of("n1", "n2");
        restarted.forEach(name -> cluster.node(name).crash());
        for (String name : restarted) {
            cluster.start(name).isDiskFull = true;
        }
        cluster.run(Duration.ofSeconds(10));
        cluster.node("n3").attach("new"); // Puts the owner's ledger ahead of its file.
        cluster.run(Duration.ofSeconds(1));
        restarted.forEach(name -> cluster.node(name).open(BACKEND));
        restarted.forEach(name -> cluster.node(name).attach("e"));
        cluster.run(Duration.ofSeconds(10));
        assertThat(live(cluster)).isEqualTo(before);
        assertThat(cluster.node("n1").errors.snapshot().toString()).contains("no space left");

        restarted.forEach(name -> cluster.node(name).isDiskFull = false);
        cluster.node("n3").attach("new");
        cluster.run(Duration.ofSeconds(5));
        assertThat(live(cluster)).containsAllEntriesOf(before).containsKey("n3/new");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void noAddressIsAllocatedTwiceWhileDisksFillUpAndNodesCrash(long seed) throws IOException {
        SimulatedAddresses cluster = cluster(seed);
        openEverywhere(cluster, NAMES);
        for (int step = 0; step < STEPS; step++) {
            SimulatedNode station = cluster.node(NAMES.get(cluster.random.nextInt(3)));
            String endpoint = "e" + cluster.random.nextInt(ENDPOINTS);
            switch (cluster.random.nextInt(10)) {
                case 0 -> station.isDiskFull = !station.isDiskFull;
                case 1 -> {
                    station.crash();
                    SimulatedNode again = cluster.start(station.name);
                    again.isDiskFull = station.isDiskFull;
                    again.open(BACKEND);
                }
                case 2, 3, 4 -> station.detach(endpoint);
                default -> station.attach(endpoint);
            }
            cluster.run(Duration.ofMillis(cluster.random.nextInt(1000)));
        }
        assertThat(cluster.grants).isGreaterThan(20);
        assertThat(cluster.conflicts).isEmpty();
    }

    @Test
    void anAnnouncedDefinitionOverridesAStoredOne() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        cluster.node("n5").crash();
        NAMES.stream().limit(4).forEach(name -> cluster.node(name).close());
        cluster.run(RECLAIM.plusMinutes(1));
        cluster.node("n2").open(BACKEND); // a different network with the same name
        cluster.run(Duration.ofSeconds(10));
        cluster.start("n5").open(BACKEND);
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.node("n5").opened())
                .isEqualTo(cluster.node("n2").opened())
                .isPresent();
    }

    @Test
    void aFailedNodeKeepsItsAddressesUntilTheyAreReclaimed() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        cluster.node("n2").attach("e");
        cluster.node("n3").attach("e");
        cluster.run(Duration.ofSeconds(5));
        cluster.node("n2").crash();
        cluster.node("n3").crash();
        cluster.run(RECLAIM.minusMinutes(1));
        assertThat(held(cluster.node("n1"))).containsOnlyKeys("n2/e", "n3/e");
        assertThat(cluster.node("n1").reclaim("n3")).as("by hand").isEqualTo(1);
        assertThat(held(cluster.node("n1"))).containsOnlyKeys("n2/e");
        cluster.run(Duration.ofMinutes(2));
        assertThat(held(cluster.node("n1"))).as("in time").isEmpty();
    }

    @Test
    void aNodeThatLeftGracefullyKeepsItsAddressesForARestart() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        cluster.node("n2").attach("e");
        cluster.node("n3").attach("e");
        cluster.run(Duration.ofSeconds(5));
        List<IpAddress> before = live(cluster).get("n2/e");
        cluster.node("n2").leave();
        cluster.node("n3").leave();
        cluster.run(Duration.ofMinutes(1));
        cluster.start("n2").open(BACKEND);
        cluster.run(Duration.ofSeconds(5));
        cluster.node("n2").attach("e");
        cluster.run(Duration.ofMinutes(2));
        assertThat(live(cluster)).containsEntry("n2/e", before);
        assertThat(held(cluster.node("n1"))).as("n3 may come back").containsOnlyKeys("n2/e", "n3/e");
        cluster.run(RECLAIM);
        assertThat(held(cluster.node("n1"))).as("n3 did not come back").containsOnlyKeys("n2/e");
    }

    @Test
    void aFullSubnetTakesBackTheAddressThatHasBeenUnusedLongest() throws IOException {
        var cluster = new SimulatedAddresses(1, SimulatedAddresses.pools("10.0.0.0/28", 29, Duration.ofDays(1)), true);
        for (String name : List.of("n1", "n2", "n3")) {
            cluster.start(name);
        }
        openEverywhere(cluster, List.of("n1", "n2", "n3"));
        List.of("a", "b").forEach(cluster.node("n2")::attach);
        List.of("c", "d", "e").forEach(cluster.node("n3")::attach); // the subnet has only five addresses
        cluster.run(Duration.ofSeconds(10));
        cluster.node("n3").leave();
        cluster.run(Duration.ofMinutes(1));
        cluster.node("n2").leave();
        cluster.run(Duration.ofMinutes(1));
        cluster.node("n1").attach("new"); // is denied, but reclaims an address
        cluster.run(Duration.ofMinutes(2)); // wait out the quarantine
        cluster.node("n1").attach("new");
        cluster.run(Duration.ofSeconds(10));
        assertThat(held(cluster.node("n1"))).containsOnlyKeys("n1/new", "n2/a", "n2/b", "n3/d", "n3/e");
    }

    @Test
    void anIsolatedOwnerRestoresEndpointsImmediatelyAndAllocatesAfterATimeout() throws IOException {
        List<String> names = List.of("n1", "n2");
        SimulatedAddresses cluster = cluster(1, names, true);
        openEverywhere(cluster, names);
        cluster.node("n1").attach("e");
        cluster.run(Duration.ofSeconds(5));
        List<IpAddress> before = live(cluster).get("n1/e");
        names.forEach(name -> cluster.node(name).crash());
        cluster.run(Duration.ofMinutes(1));

        cluster.start("n1").open(BACKEND);
        cluster.run(Duration.ofMillis(100));
        cluster.node("n1").attach("e");
        cluster.node("n1").attach("new");
        cluster.run(Duration.ofSeconds(1));
        assertThat(live(cluster)).containsOnlyKeys("n1/e").containsEntry("n1/e", before);

        cluster.run(PoolsConfig.DEFAULT.patience());
        assertThat(live(cluster)).containsOnlyKeys("n1/e", "n1/new");
    }

    @Test
    void aNetworkOutlivesItsOwnersAbsence() throws IOException {
        SimulatedAddresses cluster = cluster(1);
        openEverywhere(cluster, NAMES);
        cluster.node("n1").crash();
        cluster.node("n5").crash();
        cluster.run(Duration.ofMinutes(1));
        cluster.start("n5").open(BACKEND);
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.node("n5").opened()).isEqualTo(cluster.node("n2").opened());
        assertThat(cluster.node("n5").ledger().networks().get(SimulatedAddresses.NETWORK))
                .extracting(NetworkRecord::owner)
                .isEqualTo("n1");
    }

    @Test
    void anOwnerWithoutItsFileAdoptsAnnouncedAddresses() throws IOException {
        SimulatedAddresses cluster = cluster(1, NAMES, false);
        openEverywhere(cluster, NAMES);
        for (int i = 0; i < ENDPOINTS; i++) {
            cluster.node("n2").attach("e" + i);
        }
        cluster.run(Duration.ofSeconds(5));
        cluster.node("n1").crash();
        cluster.run(Duration.ofSeconds(10));
        cluster.start("n1").open(BACKEND);
        cluster.node("n3").attach("e");
        cluster.run(Duration.ofSeconds(20));
        assertThat(cluster.conflicts).isEmpty();
        assertThat(held(cluster.node("n1"))).isEqualTo(live(cluster)).hasSize(ENDPOINTS + 1);
    }
}
