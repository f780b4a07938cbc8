package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.RequestAddress;
import io.dunlin.ipam.Command.RequestSubnet;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import org.junit.jupiter.api.Test;

/** Tests the operations with which an address or a subnet changes hands without a quarantine. */
class HandOverTest {
    private static final Requester WEB = new Requester("web");
    private static final Requester DB = new Requester("db");

    private final IpamState state =
            IpamState.of(IpamConfig.defaults(), UsageListener.NONE).orElseThrow();
    private final Subnet subnet =
            state.apply(new RequestSubnet(WEB, Family.IPV4, 0)).orElseThrow();

    private Address next(Requester requester) {
        return state.apply(new RequestAddress(requester, subnet, 0)).orElseThrow();
    }

    @Test
    void anAbandonedAddressIsFreeAtOnce() throws MalformedStateException {
        Address address = next(WEB);
        assertThat(state.abandon(new ReleaseAddress(DB, subnet, address, 0))).isInstanceOf(Refused.class);
        assertThat(state.abandon(new ReleaseAddress(WEB, subnet, address, 0))).isInstanceOf(Granted.class);
        assertThat(state.hasInQuarantine(subnet, WEB, 0)).isFalse();
        IpamState restored = IpamState.read(state.toBytes(), UsageListener.NONE);
        assertThat(restored.usage(subnet, 0)).isEqualTo(state.usage(subnet, 0));
        assertThat(state.apply(new ClaimAddress(DB, subnet, address, 0))).isInstanceOf(Granted.class);
    }

    @Test
    void anAnonymousRequesterCannotAbandonAnAddress() {
        Address address = next(Requester.ANONYMOUS);
        assertThat(state.abandon(new ReleaseAddress(Requester.ANONYMOUS, subnet, address, 0)))
                .isInstanceOf(Refused.class);
    }

    @Test
    void aReleasedAddressIsInQuarantineForItsHolderUntilThePeriodEnds() {
        assertThat(state.hasInQuarantine(subnet, WEB, 0)).isFalse();
        state.apply(new ReleaseAddress(WEB, subnet, next(WEB), 0)).orElseThrow();
        assertThat(state.hasInQuarantine(subnet, WEB, 59_999)).isTrue();
        assertThat(state.hasInQuarantine(subnet, DB, 59_999)).isFalse();
        assertThat(state.hasInQuarantine(subnet, WEB, 60_000)).isFalse();
    }

    @Test
    void allocationContinuesPastAnAddressAndAShareOfTheFreeOnes() {
        state.skipAfter(subnet, subnet.address(100), 10);
        assertThat(next(WEB)).isEqualTo(subnet.address(126));
        state.skipAfter(subnet, subnet.address(254), 0);
        assertThat(next(DB)).isEqualTo(subnet.address(2));
        assertThatIllegalArgumentException().isThrownBy(() -> state.skipAfter(subnet, subnet.address(2), 100));
    }
}
