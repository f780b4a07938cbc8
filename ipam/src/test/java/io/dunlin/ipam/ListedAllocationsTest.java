package io.dunlin.ipam;

import static io.dunlin.ipam.NumberSpace.VNI;
import static io.dunlin.ipam.Requester.ANONYMOUS;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the lists of allocations. The property tests also compare them with the slow models. */
class ListedAllocationsTest {
    private static final Requester WEB = new Requester("node-01/web.1");
    private static final Requester PROBE = new Requester("node-02/probe-ü");
    private static final Requester BACKEND = new Requester("backend");
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochMilli(2_000));

    private final Ipam ipam;

    ListedAllocationsTest() throws MalformedStateException {
        ipam = Ipam.read(SampleLog.applied().toBytes(), CLOCK, UsageListener.NONE);
    }

    @Test
    void subnetsAreInOrderWithoutBlockedExcludedOrQuarantinedOnes() {
        assertThat(ipam.subnets())
                .containsExactly(
                        entry(Subnet.parse("10.20.0.0/26"), BACKEND),
                        entry(Subnet.parse("10.20.0.128/26"), ANONYMOUS),
                        entry(Subnet.parse("10.30.64.16/28"), ANONYMOUS),
                        entry(Subnet.parse("10.30.128.0/17"), PROBE),
                        entry(Subnet.parse("172.16.0.0/12"), WEB),
                        entry(Subnet.parse("fd00::/64"), BACKEND));
    }

    @Test
    void addressesOmitTheGatewayAndTheQuarantine() {
        assertThat(ipam.addresses(Subnet.parse("10.20.0.0/26")))
                .containsExactly(entry(Address.parse("10.20.0.3"), PROBE));
        assertThat(ipam.addresses(Subnet.parse("10.20.0.128/26"))).isEmpty();
        assertThat(ipam.addresses(Subnet.parse("10.99.0.0/26"))).isEmpty();
    }

    @Test
    void theLastAddressOfAnIpv6SubnetIsListed() {
        Subnet subnet = Subnet.parse("fd00::/64");
        Address last = ipam.claimAddress(ANONYMOUS, subnet, Address.parse("fd00::ffff:ffff:ffff:ff7f"))
                .orElseThrow();
        assertThat(ipam.addresses(subnet))
                .containsExactly(entry(Address.parse("fd00::1234:56ff:fe78:9abc"), PROBE), entry(last, ANONYMOUS));
    }

    @Test
    void aClaimThatBlocksAHugePoolIsListedOnce() {
        ipam.addPool(new AddressPool(Subnet.parse("fc00::/64"), 120)).orElseThrow();
        Subnet all =
                ipam.claimSubnet(WEB, AddressPlan.of(Subnet.parse("fc00::/64"))).orElseThrow();
        assertThat(ipam.subnets()).hasSize(7).containsEntry(all, WEB);
    }

    @Test
    void aListIsAnUnmodifiableSnapshot() {
        Map<Integer, Requester> vnis = ipam.numbers(VNI);
        ipam.releaseNumber(BACKEND, VNI, 4096).orElseThrow();
        assertThat(vnis).containsExactly(entry(42, new Requester("frontend")), entry(4096, BACKEND));
        assertThatThrownBy(vnis::clear).isInstanceOf(UnsupportedOperationException.class);
    }
}
