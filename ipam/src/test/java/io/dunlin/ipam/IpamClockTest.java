package io.dunlin.ipam;

import static io.dunlin.ipam.Family.IPV4;
import static io.dunlin.ipam.NumberSpace.VNI;
import static io.dunlin.ipam.Requester.ANONYMOUS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** Tests that a quarantine is neither extended nor cut short by a clock that is set back. */
class IpamClockTest {
    private static final Requester WEB = new Requester("web");
    private static final long EIGHT_HOURS = Duration.ofHours(8).toMillis();

    private long millis = 100 * EIGHT_HOURS;
    private final InstantSource clock = () -> Instant.ofEpochMilli(millis);
    private Ipam ipam =
            Ipam.open(IpamConfig.defaults(), clock, UsageListener.NONE).orElseThrow();
    private final Subnet subnet = ipam.requestSubnet(ANONYMOUS, IPV4).orElseThrow();
    private final Subnet other = ipam.requestSubnet(WEB, IPV4).orElseThrow();
    private final Address address = ipam.requestAddress(WEB, subnet).orElseThrow();
    private final int vni = ipam.requestNumber(WEB, VNI).orElseThrow();

    @Test
    void aReleaseAfterTheCorrectionIsQuarantinedForOnePeriod() {
        millis -= EIGHT_HOURS;
        release();
        assertQuarantineEndsIn(60_000);
    }

    @Test
    void aQuarantineKeepsItsRemainingTimeEvenIfOnlyAnotherPoolIsUsed() {
        release();
        millis += 20_000;
        ipam.requestNumber(WEB, NumberSpace.TCP_PORT).orElseThrow();
        millis -= EIGHT_HOURS;
        ipam.requestNumber(WEB, NumberSpace.TCP_PORT).orElseThrow();
        assertQuarantineEndsIn(40_000);
    }

    @Test
    void aStateFromTheFutureContinuesWhenItIsRestored() throws MalformedStateException {
        release();
        restartAfter(-EIGHT_HOURS);
        assertQuarantineEndsIn(60_000);
    }

    @Test
    void downtimeStillCountsAfterACorrection() throws MalformedStateException {
        millis -= EIGHT_HOURS;
        release();
        restartAfter(20_000);
        restartAfter(30_000);
        assertQuarantineEndsIn(10_000);
    }

    @Test
    void thePreviousHolderStillGetsItsAddressBack() {
        release();
        millis -= EIGHT_HOURS;
        assertThat(ipam.requestAddress(WEB, subnet).orElseThrow()).isEqualTo(address);
    }

    private void release() {
        ipam.releaseSubnet(WEB, other).orElseThrow();
        ipam.releaseAddress(WEB, subnet, address).orElseThrow();
        ipam.releaseNumber(WEB, VNI, vni).orElseThrow();
    }

    private void restartAfter(long downtimeMillis) throws MalformedStateException {
        byte[] saved = ipam.toBytes();
        millis += downtimeMillis;
        ipam = Ipam.read(saved, clock, UsageListener.NONE);
    }

    private void assertQuarantineEndsIn(long remainingMillis) {
        millis += remainingMillis - 1;
        assertThat(quarantined()).isEqualTo(3);
        millis++;
        assertThat(quarantined()).isZero();
    }

    private long quarantined() {
        return ipam.usage().stream().mapToLong(Usage::inQuarantine).sum()
                + ipam.usage(subnet).orElseThrow().inQuarantine();
    }
}
