package io.dunlin.ipam;

import static io.dunlin.ipam.Family.IPV4;
import static io.dunlin.ipam.Requester.ANONYMOUS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.Result.Refused;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests adding pools to an allocator that has allocations. */
class AddedPoolTest {
    private static final Requester WEB = new Requester("web");
    private static final Requester DB = new Requester("db");
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochMilli(1_019));
    private static final IpamConfig CONFIG =
            IpamConfig.of().pool("10.0.0.0/24", 24).exclude(Subnet.parse("10.9.0.0/25"), Subnet.parse("10.9.1.0/25"));

    private final Ipam ipam = open(CONFIG);

    @Test
    void anExhaustedAllocatorContinuesInTheNewPoolAlsoAfterARestore() throws MalformedStateException {
        Subnet first = ipam.requestSubnet(WEB, IPV4).orElseThrow();
        assertThat(ipam.requestSubnet(DB, IPV4)).isInstanceOf(Refused.class);
        AddressPool pool = pool("10.9.0.0/16", 24);
        assertThat(ipam.addPool(pool).orElseThrow()).isEqualTo(pool);

        for (Ipam each : List.of(ipam, Ipam.read(ipam.toBytes(), CLOCK, UsageListener.NONE))) {
            assertThat(each.addPool(pool).orElseThrow()).isEqualTo(pool);
            assertThat(each.config()).isEqualTo(CONFIG.pool(pool));
            assertThat(each.requestSubnet(WEB, IPV4).orElseThrow()).isEqualTo(first);
            assertThat(each.requestSubnet(DB, IPV4).orElseThrow()).hasToString("10.9.2.0/24");
        }
    }

    @Test
    void theFirstIpv6PoolEnablesPairs() {
        ipam.addPool(pool("fd00::/8", 64)).orElseThrow();
        assertThat(ipam.requestSubnetPair(WEB).orElseThrow().ipv6()).hasToString("fd00::/64");
    }

    @Test
    void anOverlappingInvalidOrExcludedPoolChangesNothing() {
        byte[] before = ipam.toBytes();
        for (AddressPool pool : List.of(pool("10.0.0.0/24", 26), pool("10.1.0.0/16", 8), pool("10.9.0.0/23", 24))) {
            assertThat(ipam.addPool(pool)).isInstanceOf(Refused.class);
        }
        assertThat(ipam.toBytes()).isEqualTo(before);
    }

    /** The log has claimed 172.16.0.0/12, which is larger than, equal to or smaller than the new pool's subnets. */
    @Test
    void theStateIsAsIfThePoolHadAlwaysBeenThere() throws MalformedStateException {
        for (AddressPool pool : List.of(
                pool("172.0.0.0/8", 30),
                pool("172.0.0.0/8", 12),
                pool("172.0.0.0/8", 10),
                pool("172.17.0.0/16", 24),
                pool("192.168.0.0/16", 24),
                pool("fc00::/8", 64))) {
            IpamState expected = IpamState.of(SampleLog.CONFIG.pool(pool), UsageListener.NONE)
                    .orElseThrow();
            SampleLog.COMMANDS.forEach(command -> expected.apply(command).orElseThrow());
            Ipam grown = Ipam.read(SampleLog.applied().toBytes(), CLOCK, UsageListener.NONE);

            grown.addPool(pool).orElseThrow();

            assertThat(grown.toBytes()).as("%s", pool).isEqualTo(expected.toBytes());
            assertThat(grown.usage()).as("%s", pool).isEqualTo(expected.usage());
        }
    }

    @Test
    void claimsThatShareANewPoolSubnetBlockItUntilBothAreReleased() {
        Subnet low = ipam.claimSubnet(WEB, AddressPlan.of(Subnet.parse("10.1.0.0/26")))
                .orElseThrow();
        Subnet high = ipam.claimSubnet(DB, AddressPlan.of(Subnet.parse("10.1.0.64/26")))
                .orElseThrow();
        ipam.requestSubnet(ANONYMOUS, IPV4).orElseThrow();
        ipam.addPool(pool("10.1.0.0/24", 24)).orElseThrow();

        ipam.releaseSubnet(WEB, low).orElseThrow();
        assertThat(ipam.requestSubnet(ANONYMOUS, IPV4)).isInstanceOf(Refused.class);
        ipam.releaseSubnet(DB, high).orElseThrow();
        assertThat(ipam.requestSubnet(ANONYMOUS, IPV4).orElseThrow()).hasToString("10.1.0.0/24");
    }

    private static Ipam open(IpamConfig config) {
        return Ipam.open(config, CLOCK, UsageListener.NONE).orElseThrow();
    }

    private static AddressPool pool(String range, int prefix) {
        return new AddressPool(Subnet.parse(range), prefix);
    }
}
