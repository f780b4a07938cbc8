package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.Usage;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.addresses.AddressLedger.AllocationResult;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AddressLedgerTest {
    private static final IpamConfig POOLS = IpamConfig.of().pool("10.0.0.0/16", 24);
    private static final Holder WEB = new Holder("n2", "web");
    private static final Holder DB = new Holder("n3", "db");
    private static final Cidr SUBNET = Cidr.parse("10.0.0.0/24");
    private static final IpAddress THIRD = IpAddress.parse("10.0.0.3");

    private final List<String> warnings = new ArrayList<>();
    private long nowMillis = 1_700_000_000_000L;
    /** The error of the wall clock. */
    private long clockErrorMillis;

    private AddressLedger ledger = ledger(POOLS);

    private long wallMillis() {
        return nowMillis + clockErrorMillis;
    }

    private long nanos() {
        return nowMillis * 1_000_000;
    }

    private AddressLedger ledger(IpamConfig config) {
        var pools = IpamState.of(config, (percent, usage) -> warnings.add(percent + " % " + usage.pool()))
                .orElseThrow();
        return new AddressLedger("n1", pools, this::wallMillis, this::nanos);
    }

    private NetworkRecord create(NetworkSpec spec) {
        return ledger.create(spec, NetworkOptions.DEFAULT).orElseThrow();
    }

    private static NetworkRecord other(int vni, String subnet) {
        return new NetworkRecord(new Vni(vni), List.of(Cidr.parse(subnet)), false, false, false, "n9", 1);
    }

    private static AllocationResult has(String address) {
        return new AllocationResult.Allocated(List.of(IpAddress.parse(address)));
    }

    @Test
    void takesSubnetsInOrderAndTheSameVniForANameAtEachNode() {
        NetworkRecord one = create(NetworkSpec.named("one"));
        NetworkRecord two = create(NetworkSpec.named("two"));
        assertThat(one.subnets()).containsExactly(Cidr.parse("10.0.0.0/24"));
        assertThat(two.subnets()).containsExactly(Cidr.parse("10.0.1.0/24"));
        assertThat(one.vni()).isNotEqualTo(two.vni());
        ledger = ledger(IpamConfig.of().pool("10.9.0.0/16", 24));
        assertThat(create(NetworkSpec.named("two")).vni()).isEqualTo(two.vni());
        assertThat(one.vni().value())
                .as("CRC-32C of the name, in every version")
                .isEqualTo(4_096 + 9_917_161);
    }

    @Test
    void takesOneOfEachFamilyThatHasPools() {
        ledger = ledger(IpamConfig.of().pool("10.0.0.0/16", 24).pool("fd00::/48", 64));
        assertThat(create(NetworkSpec.named("one")).subnets())
                .containsExactly(Cidr.parse("10.0.0.0/24"), Cidr.parse("fd00::/64"));
        assertThat(ledger.request("one", WEB, 1, List.of()))
                .isEqualTo(new AllocationResult.Allocated(
                        List.of(IpAddress.parse("10.0.0.2"), IpAddress.parse("fd00::2"))));
    }

    @Test
    void resourcesOfOtherNodesAreNotAllocated() {
        int vni = create(NetworkSpec.named("one")).vni().value();
        ledger.removeNetwork("one");
        nowMillis += 100_000;
        ledger.learn("far", other(vni, "10.0.0.0/23"));
        NetworkRecord one = create(NetworkSpec.named("one"));
        assertThat(one.subnets()).containsExactly(Cidr.parse("10.0.2.0/24"));
        assertThat(one.vni().value()).isEqualTo(vni + 1);
        ledger.removeNetwork("far");
        assertThat(ledger.own("far")).isNull();
        assertThat(ledger.usage().getFirst().granted()).isEqualTo(1);
    }

    @Test
    void anAddressInQuarantineWaitsForItsHolderWhileTheOwnerIsAway() throws IOException {
        create(NetworkSpec.named("one"));
        assertThat(ledger.request("one", WEB, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.release("one", WEB, 1)).isTrue();
        nowMillis += Duration.ofDays(7).toMillis();
        restart();
        assertThat(ledger.request("one", DB, 1, List.of())).isEqualTo(has("10.0.0.3"));
        assertThat(ledger.request("one", WEB, 2, List.of())).isEqualTo(has("10.0.0.2"));
    }

    private void restart() throws IOException {
        byte[] stored = ledger.toBytes();
        var store = new LedgerStore() {
            @Override
            public Optional<byte[]> read() {
                return Optional.of(stored);
            }

            @Override
            public void write(byte[] content) {}
        };
        ledger = GossipedAddresses.ledger("n1", POOLS, store, this::wallMillis, this::nanos);
    }

    /** This also applies to a ledger written by a release that used the wall clock. */
    @Test
    void aClockThatWasFarAheadForAWhileKeepsNoAddressForYears() throws IOException {
        long ahead = Duration.ofDays(4000).toMillis();
        clockErrorMillis = ahead;
        ledger = ledger(POOLS); // in 2037
        create(NetworkSpec.named("one"));
        ledger.request("one", WEB, 1, List.of());
        ledger.release("one", WEB, 1);
        clockErrorMillis = 0;
        assertThat(ledger.usage(SUBNET).map(Usage::inQuarantine)).contains(1L);
        nowMillis += 60_000;
        assertThat(ledger.usage(SUBNET).map(Usage::inQuarantine)).contains(0L);
        ledger.request("one", DB, 1, List.of());
        ledger.release("one", DB, 1);
        restart();
        nowMillis += 60_000;
        assertThat(ledger.usage(SUBNET).map(Usage::inQuarantine)).contains(0L);
        clockErrorMillis = -ahead;
        ledger.request("one", WEB, 2, List.of());
        ledger.release("one", WEB, 2);
        nowMillis += 60_000;
        assertThat(ledger.usage(SUBNET).map(Usage::inQuarantine)).contains(0L);
    }

    @Test
    void choosingAgainGivesADifferentResult() {
        NetworkRecord first = create(NetworkSpec.named("one"));
        ledger.removeNetwork("one");
        nowMillis++;
        NetworkRecord second = create(NetworkSpec.named("one"));
        assertThat(second.subnets()).isNotEqualTo(first.subnets());
        assertThat(second.vni()).isNotEqualTo(first.vni());
    }

    @Test
    void aNetworkSupersededByAnOlderOneLeavesNothingInThePools() {
        NetworkRecord own = create(NetworkSpec.named("one"));
        ledger.request("one", WEB, 1, List.of());
        ledger.learn("one", new NetworkRecord(own.vni(), own.subnets(), false, false, false, "n9", 1));
        assertThat(ledger.own("one")).isNull();
        assertThat(ledger.allocations("one")).isEmpty();
        nowMillis += 60_000;
        create(NetworkSpec.named("two"));
        assertThat(ledger.usage().getFirst().granted()).as("both").isEqualTo(2);
        ledger.removeNetwork("one");
        ledger.removeNetwork("two");
        assertThat(ledger.usage())
                .allSatisfy(usage -> assertThat(usage.granted()).isZero());
    }

    @Test
    void aServiceHasItsVirtualIpWhicheverNodeAsks() {
        create(NetworkSpec.named("one"));
        var maker = new Holder("n2", HolderNames.ofVips("web"));
        var teller = new Holder("n3", HolderNames.ofVips("Web"));
        assertThat(ledger.request("one", maker, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.request("one", teller, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.request("one", new Holder("n3", HolderNames.ofVips("db")), 1, List.of()))
                .isEqualTo(has("10.0.0.3"));
        assertThat(ledger.release("one", teller, 2)).isFalse();
        assertThat(ledger.allocations("one")).containsKey(maker);
    }

    @Test
    void requestsAreIdempotent() {
        create(NetworkSpec.named("one"));
        assertThat(ledger.request("one", WEB, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.request("one", WEB, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.request("one", DB, 1, List.of())).isEqualTo(has("10.0.0.3"));
        assertThat(ledger.request("one", WEB, 2, List.of())).isEqualTo(has("10.0.0.2"));
    }

    @Test
    void lateMessagesOfAnEarlierAttemptAreIgnored() {
        create(NetworkSpec.named("one"));
        ledger.request("one", WEB, 7, List.of());
        assertThat(ledger.release("one", WEB, 6)).isFalse();
        assertThat(ledger.request("one", WEB, 6, List.of(THIRD))).isEqualTo(new AllocationResult.Stale(7));
        assertThat(ledger.request("one", DB, 1, List.of())).isEqualTo(has("10.0.0.3"));
        assertThat(ledger.release("one", WEB, 7)).isTrue();
        assertThat(ledger.allocations("one")).containsOnlyKeys(DB);
    }

    @Test
    void aReleasedAddressIsReusedOnlyAfterTheQuarantine() {
        ledger = ledger(IpamConfig.of().pool("10.0.0.0/16", 29));
        create(NetworkSpec.named("one"));
        for (int i = 0; i < 5; i++) {
            assertThat(ledger.request("one", new Holder("n", "e" + i), 1, List.of()))
                    .isInstanceOf(AllocationResult.Allocated.class);
        }
        ledger.release("one", new Holder("n", "e0"), 1);
        assertThat(ledger.request("one", WEB, 1, List.of()))
                .isEqualTo(new AllocationResult.Exhausted(
                        "10.0.0.0/29 is exhausted: 5 of 5 are allocated or in quarantine"));
        assertThat(ledger.request("one", WEB, 2, List.of(IpAddress.parse("10.0.0.2"))))
                .isEqualTo(new AllocationResult.Quarantined());
        nowMillis += 60_000;
        assertThat(ledger.request("one", WEB, 3, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(warnings).contains("80 % 10.0.0.0/29", "95 % 10.0.0.0/29");
    }

    @Test
    void aStaticAddressIsNotAllocatedTwiceAndTheErrorNamesBothHolders() {
        create(NetworkSpec.named("one"));
        ledger.request("one", WEB, 1, List.of(THIRD));
        assertThat(ledger.request("one", DB, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.request("one", new Holder("n4", "x"), 1, List.of())).isEqualTo(has("10.0.0.4"));
        assertThat(ledger.request("one", new Holder("n5", "y"), 1, List.of(THIRD)))
                .isEqualTo(new AllocationResult.Denied("10.0.0.3 is allocated to endpoint \"web\" of node n2"));
        assertThat(ledger.request("one", new Holder("n5", "y"), 2, List.of(IpAddress.parse("10.1.0.3"))))
                .isEqualTo(new AllocationResult.Denied(
                        "10.1.0.3 is not in network \"one\", whose subnets are [10.0.0.0/24]"));
        assertThat(ledger.allocations("one")).hasSize(3);
    }

    @Test
    void claimingAnotherAddressReleasesTheFirst() {
        create(NetworkSpec.named("one"));
        ledger.request("one", WEB, 1, List.of());
        assertThat(ledger.request("one", WEB, 2, List.of(THIRD))).isEqualTo(has("10.0.0.3"));
        assertThat(ledger.usage(Cidr.parse("10.0.0.0/24")).map(Usage::granted)).contains(1L);
    }

    @Test
    void oneOfTwoNetworksWithTheSameSubnetAllocatesItsAddresses() {
        create(NetworkSpec.named("one").vni(7).subnet("10.0.0.0/24"));
        create(NetworkSpec.named("two").vni(8).subnet("10.0.0.0/25"));
        assertThat(ledger.request("one", WEB, 1, List.of())).isEqualTo(has("10.0.0.2"));
        assertThat(ledger.request("two", WEB, 1, List.of()))
                .isEqualTo(new AllocationResult.Denied("10.0.0.0/25 overlaps the allocated subnet 10.0.0.0/24"));
        ledger.removeNetwork("one");
        nowMillis += 60_000;
        assertThat(ledger.request("two", WEB, 1, List.of())).isEqualTo(has("10.0.0.2"));
    }

    @Tag("slow")
    @Test
    void aThousandNetworksHaveAThousandVnisAndNoneIsLost() {
        ledger = ledger(IpamConfig.defaults());
        var vnis = new HashSet<Vni>();
        for (int i = 0; i < 1000; i++) {
            vnis.add(create(NetworkSpec.named("net" + i)).vni());
        }
        assertThat(vnis).hasSize(1000);
        for (int i = 0; i < 1000; i++) {
            ledger.removeNetwork("net" + i);
        }
        assertThat(ledger.usage())
                .allSatisfy(usage -> assertThat(usage.granted()).isZero());
    }
}
