package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single rules of allocation in a simulated {@link World}. */
class AddressProtocolTest {
    private static final List<String> SEEDS = List.of("h0", "h1");

    private final World world = new World(1);

    private static IpAddress address(SimulatedHost host, String holder) {
        return Objects.requireNonNull(host.heldIn("a").get(holder), holder).address();
    }

    private List<SimulatedHost> attached(int size) {
        List<SimulatedHost> hosts = Scenario.cluster(world, size);
        for (SimulatedHost host : hosts) {
            host.attach("a", host.name + ".web");
            world.run(2);
        }
        return hosts;
    }

    @Test
    void aHostThatIsNotTheFirstSeedWaitsAndNamesItsSeeds() {
        SimulatedHost second = world.start("h1", SEEDS);
        second.attach("a", "web");
        world.run(100);
        assertThat(second.open).isEmpty();
        assertThat(second.protocol.obstacle())
                .hasValueSatisfying(text -> assertThat(text).contains("seeds do not answer: h0."));
        assertThat(second.refusals).singleElement().asString().contains("seeds do not answer: h0.");

        world.start("h0", SEEDS);
        world.run(5);
        assertThat(second.isWaiting()).isFalse();
        assertThat(second.protocol.obstacle()).isEmpty();
    }

    @Test
    void theFirstSeedBootstrapsWithTheHostsThatItReaches() {
        List<String> seeds = List.of("h0", "h1", "never");
        List<SimulatedHost> hosts = List.of(world.start("h0", seeds), world.start("h1", seeds));
        hosts.forEach(host -> host.attach("a"));
        world.run(4.9);
        assertThat(hosts).allMatch(SimulatedHost::isWaiting);
        world.run(2);
        assertThat(hosts).noneMatch(SimulatedHost::isWaiting);
    }

    @Test
    void aFullSubnetNamesTheMissingHostAndTakesItsAddressAfterAnHour() {
        world.pools = IpamConfig.of().pool("10.0.0.0/24", 29);
        SimulatedHost survivor = attached(2).getFirst();
        world.kill("h1");
        IntStream.range(0, 4).forEach(_ -> survivor.attach("a"));
        world.run(3590);
        assertThat(survivor.waitingIn("a")).hasSize(1);
        assertThat(survivor.refusals.getLast())
                .contains("10.0.0.0/29 is exhausted: 5 of 5", "missing host h1", "ipam reclaim h1");
        world.run(30);
        assertThat(survivor.isWaiting()).isFalse();
    }

    @Test
    void aReplacementLearnsWhatAMissingHostWasUsing() {
        world.pools = IpamConfig.of().pool("10.0.0.0/24", 29);
        attached(2);
        world.kill("h1");
        world.run(10);
        SimulatedHost replacement = world.start("new", SEEDS);
        replacement.open("a");
        world.run(10);
        world.retire("h0");
        IntStream.range(0, 5).forEach(_ -> replacement.attach("a"));
        world.run(600);
        assertThat(replacement.waitingIn("a")).hasSize(1);
        assertThat(replacement.refusals.getLast()).contains("missing host h1");
    }

    @Test
    void aReclaimOnOneHostEndsTheWaitsOfAll() {
        world.pools = IpamConfig.of().pool("10.0.0.0/24", 29);
        List<SimulatedHost> hosts = attached(3);
        world.kill("h2");
        world.run(8);
        assertThat(hosts.get(0).protocol.reclaim("h2")).isOne();
        IntStream.range(0, 3).forEach(_ -> hosts.get(1).attach("a"));
        world.run(3);
        assertThat(hosts.get(1).isWaiting()).isFalse();
        assertThat(hosts.get(1).protocol.context().roster().hasRetired("h2")).isTrue();
        assertThat(world.referee.takeovers).isZero();
    }

    @Test
    void aReclaimOfAnUnknownHostIsRefusedButOneOfARetiredHostCanBeRepeated() {
        AddressProtocol first = attached(3).getFirst().protocol;
        world.kill("h2");
        world.run(8);
        assertThatThrownBy(() -> first.reclaim("hots2")).hasMessageContainingAll("hots2", "[h2]");
        assertThat(first.reclaim("h2")).isOne();
        assertThat(first.reclaim("h2")).isZero();
    }

    @Test
    void aReclaimAlsoReachesAHostThatIsNotAttachedAndHasMissedIt() {
        world.pools = IpamConfig.of().pool("10.0.0.0/24", 30);
        List<SimulatedHost> hosts = Scenario.cluster(world, 3);
        hosts.get(2).attach("a");
        world.run(2);
        world.kill("h2");
        hosts.get(0).attach("a");
        world.run(20);
        world.jams.add(List.of("h0", "h1"));
        hosts.get(0).protocol.reclaim("h2");
        world.jams.clear();
        world.run(8);
        assertThat(hosts.get(1).protocol.context().roster().hasRetired("h2")).isTrue();
        assertThat(hosts.get(0).isWaiting()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"h0", "h1"})
    void aFullSubnetTakesTheAddressesThatNobodyHasAskedForSinceARestart(String asker) {
        world.pools = IpamConfig.of().pool("10.0.0.0/24", 30);
        List<SimulatedHost> hosts = Scenario.cluster(world, 2);
        hosts.get(1).attach("a");
        world.run(2);
        hosts.get(1).heldIn("a").clear();
        world.kill("h1");
        world.restart("h1", true);
        world.host(asker).attach("a");
        world.run(55);
        assertThat(world.host(asker).isWaiting()).isTrue();
        world.run(20);
        assertThat(world.host(asker).isWaiting()).isFalse();
    }

    @Test
    void aHostThatWasReclaimedWhileItRanIsListedAgain() {
        List<SimulatedHost> hosts = attached(2);
        world.split(SEEDS, SEEDS::indexOf);
        world.run(10);
        hosts.get(0).protocol.reclaim("h1");
        world.heal();
        world.run(10);
        assertThat(hosts.get(0).protocol.context().roster().isLive("h1")).isTrue();
        world.referee.checkContact();
        assertThat(world.referee.failures).isEmpty();
    }

    @Test
    void nobodyWaitsForAHostThatHasRetired() {
        SimulatedHost remaining = attached(2).getFirst();
        world.retire("h1");
        remaining.attach("b");
        world.run(0.1);
        assertThat(remaining.isWaiting()).isFalse();
    }

    @Test
    void anAddressIsStoredBeforeItIsUsedAndComesBackWithoutTheOthers() {
        attached(2);
        SimulatedHost before = world.host("h1");
        before.attach("a", "late");
        world.run(0.001);
        IpAddress address = address(before, "late");
        before.heldIn("a").clear(); // No device remembers it.
        world.kill("h0");
        world.kill("h1");
        SimulatedHost after = world.restart("h1", true);
        after.attach("a", "late");
        world.run(1.2);
        assertThat(address(after, "late")).isEqualTo(address);
    }

    @Test
    void aHostWithoutAStateFileGetsTheAddressesThatOthersRememberForItsNames() {
        SimulatedHost before = attached(2).getLast();
        before.attach("a", "second");
        world.run(2);
        IpAddress address = address(before, "second");
        before.heldIn("a").clear();
        world.kill("h1");
        world.run(600);
        SimulatedHost after = world.restart("h1", false);
        after.attach("a", "second");
        world.run(3);
        assertThat(address(after, "second")).isEqualTo(address);
    }

    @Test
    void aServiceThatIsDeclaredAgainKeepsItsVirtualIpAlthoughAHostIsMissing() {
        SimulatedHost host = attached(2).getFirst();
        host.attach("a", "vip:web");
        world.run(1);
        IpAddress vip = address(host, "vip:web");
        world.kill("h1");
        world.run(10);
        host.detach("a", "vip:web");
        host.attach("a", "vip:web");
        world.run(1);
        assertThat(address(host, "vip:web")).isEqualTo(vip);
    }

    @Test
    void aFullDiskStopsAttachesAndTransfersOnlyOnItsHost() {
        List<SimulatedHost> hosts = attached(2);
        hosts.get(0).disk.isFull = true;
        hosts.forEach(host -> IntStream.range(0, 130).forEach(_ -> host.attach("a")));
        world.run(5);
        assertThat(hosts.get(0).heldIn("a")).hasSize(1);
        assertThat(hosts.get(0).refusals).allMatch(text -> text.contains("No space left on device"));
        assertThat(hosts.get(1).heldIn("a")).hasSizeBetween(120, 128);

        hosts.get(0).disk.isFull = false;
        world.run(10);
        assertThat(hosts.get(0).heldIn("a").size() + hosts.get(1).heldIn("a").size())
                .isEqualTo(253);
        assertThat(world.referee.failures).isEmpty();
    }

    @Test
    void aStaticAddressLeavesTheOtherHostsShares() {
        List<SimulatedHost> hosts = attached(2);
        IpAddress remote = IpAddress.parse("10.0.0.9");
        hosts.get(1).protocol.claim("a", "kernel", List.of(remote));
        world.run(1);
        IntStream.range(0, 20).forEach(_ -> hosts.get(0).attach("a"));
        world.run(1);
        assertThat(hosts.get(0).heldIn("a").values())
                .hasSize(21)
                .noneMatch(held -> held.address().equals(remote));
    }

    @Test
    void aHostNeitherAllocatesNorGathersTheAddressesThatItExcludes() {
        SimulatedHost first = attached(1).getFirst();
        world.pools = world.pools.exclude(Subnet.parse("10.0.0.128/25"));
        SimulatedHost picky = world.start("picky", List.of("h0"));
        picky.attach("a", "db");
        world.run(3);
        assertThat(Cidr.parse("10.0.0.0/25").contains(address(picky, "db"))).isTrue();
        IntStream.range(0, 251).forEach(_ -> first.attach("a"));
        world.run(10);
        assertThat(first.isWaiting()).isFalse();
    }

    @Test
    void aDualStackNetworkHasTwoShares() {
        world.pools = IpamConfig.of().pool("10.0.0.0/16", 24).pool("fd00::/48", 64);
        List<SimulatedHost> hosts = attached(2);
        var first = hosts.get(0).protocol.attach("a", "db");
        var second = hosts.get(1).protocol.attach("a", "db");
        assertThat(first.join().addresses()).hasToString("[10.0.0.3, fd00::3]");
        assertThat(second.join().addresses())
                .hasSize(2)
                .doesNotContainAnyElementsOf(first.join().addresses());
    }

    @Test
    void aStoredNetworkKeepsItsSubnetUntilTheLeftoversAreRemoved() {
        world.pools = IpamConfig.of().pool("10.0.0.0/24", 24);
        attached(1).getFirst().heldIn("a").clear();
        world.kill("h0");
        SimulatedHost host = world.restart("h0", true);
        host.open("b");
        world.run(10);
        assertThat(host.refusals.getLast()).contains("no subnet is free");
        host.protocol.removeLeftovers();
        world.run(2);
        assertThat(host.open).containsKey("b");
    }

    @Test
    void theCostOfAnAttachOnTheDiskDoesNotGrow() {
        world.pools = IpamConfig.of().pool("10.0.0.0/8", 16);
        SimulatedHost host = attached(1).getFirst();
        for (int i = 0; i < 3000; i++) {
            assertThat(host.protocol.attach("a", "e" + i)).isCompleted();
        }
        assertThat(host.disk.written / 3000).isLessThan(300);
    }

    @Test
    void jvmsThatCreateNetworksTogetherAgreeOnOneSubnetForEach() {
        world.referee.checksNames = true;
        List<SimulatedHost> jvms = IntStream.range(0, 6)
                .mapToObj(i -> world.startJvm("j" + i, List.of("j0")))
                .toList();
        world.run(6);
        IntStream.range(0, 6).forEach(i -> jvms.get(i).open("net" + i % 2));
        world.run(5);
        assertThat(jvms).noneMatch(SimulatedHost::isWaiting);
        assertThat(world.referee.failures).isEmpty();
        assertThat(world.messages).isZero();
    }

    @Test
    void aJvmAsksTheHostsAndNoHostAsksIt() {
        world.referee.checksNames = true;
        SimulatedHost host = attached(1).getFirst();
        SimulatedHost jvm = world.startJvm("jvm", List.of("h0"));
        world.run(3);
        jvm.open("b");
        world.run(0.01);
        world.pause(jvm, 0.5);
        host.attach("c");
        world.run(0.1);
        assertThat(host.isWaiting()).isFalse();
        world.run(3);
        assertThat(jvm.open).containsKey("b");
        assertThat(world.referee.failures).isEmpty();
    }

    @Test
    void aHostThatReachesOnlyAJvmBootstrapsASecondClusterWhichMergesLater() {
        SimulatedHost first = world.start("h0", List.of());
        first.attach("a", "h0.web");
        world.run(8);
        IpAddress address = address(first, "h0.web");
        world.startJvm("jvm", List.of("h0"));
        world.run(3);
        world.split(List.of("h0", "jvm", "late"), name -> name.equals("h0") ? 0 : 1);
        SimulatedHost late = world.start("late", List.of("jvm"));
        late.attach("a", "db");
        world.run(15);
        assertThat(address(late, "db")).isEqualTo(address);

        world.heal();
        world.run(15);
        assertThat(address(first, "h0.web")).isEqualTo(address);
        assertThat(address(late, "db")).isNotEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ofTwoRivalNetworksTheLargerWins(boolean isLargerOlder) {
        List<SimulatedHost> hosts = Scenario.cluster(world, 3);
        world.split(world.hosts.keySet(), name -> name.equals("h2") ? 0 : 1);
        hosts.forEach(host -> host.specs = spec -> spec.subnet(host.name.equals("h2") ? "10.9.0.0/24" : "10.8.0.0/24"));
        for (SimulatedHost host : isLargerOlder ? hosts : hosts.reversed()) {
            host.open("a");
            world.run(10);
        }
        world.heal();
        world.run(10);
        assertThat(hosts.stream()
                        .map(host -> host.protocol.networks().verdict("a").supersession() != null))
                .containsExactly(false, false, true);
    }

    @Test
    void aStoredPlaintextNetworkBecomesEncryptedHostByHostAndKeepsItsAddresses() {
        for (SimulatedHost host : Scenario.cluster(world, 2)) {
            host.specs = NetworkSpec::plaintext;
            host.attach("a");
        }
        world.run(3);
        for (String name : SEEDS) {
            world.kill(name);
            SimulatedHost host = world.restart(name, true);
            host.specs = NetworkSpec::encrypted;
            world.run(5);
            assertThat(Objects.requireNonNull(host.open.get("a")).isEncrypted()).isTrue();
            assertThat(host.protocol.networks().verdict("a").plaintextMembers()).hasSize(name.equals("h0") ? 1 : 0);
        }
        assertThat(world.referee.movedDevices).isZero();
    }
}
