package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ClaimNumber;
import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.ReleaseNumber;
import io.dunlin.ipam.Command.ReleaseSubnet;
import io.dunlin.ipam.Command.RequestAddress;
import io.dunlin.ipam.Command.RequestNumber;
import io.dunlin.ipam.Command.RequestSubnet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that both requests and claims raise usage warnings, and that releases re-arm them. */
class UsageWarningTest {
    private static final Requester ANY = Requester.ANONYMOUS;
    private static final Subnet ONE = Subnet.parse("10.0.0.0/24");
    /** A subnet with one allocatable address, because the other one is the gateway. */
    private static final Subnet PAIR = Subnet.parse("192.168.7.0/31");

    private static final String SUBNETS_FULL = "95: 10.0.0.0/24 cut into /24 1";
    private static final String ADDRESSES_FULL = "95: 192.168.7.0/31 1";

    private final List<String> warnings = new ArrayList<>();

    /** A state whose only pool has a single subnet. */
    private final IpamState state = IpamState.of(
                    IpamConfig.of().pool("10.0.0.0/24", 24).quarantine(Duration.ZERO),
                    (percent, usage) -> warnings.add(percent + ": " + usage.pool() + " " + usage.granted()))
            .orElseThrow();

    private void done(Command<?> command) {
        assertThat(state.apply(command)).isInstanceOf(Result.Granted.class);
    }

    @Test
    void subnetPoolsWarnAgainAfterARelease() {
        done(new RequestSubnet(ANY, Family.IPV4, 0));
        assertThat(warnings).containsExactly(SUBNETS_FULL);
        done(new ReleaseSubnet(ANY, ONE, 0));
        done(new ClaimSubnet(ANY, AddressPlan.of(ONE), 0));
        assertThat(warnings).containsExactly(SUBNETS_FULL, SUBNETS_FULL);
        done(new ReleaseSubnet(ANY, ONE, 0));
        done(new RequestSubnet(ANY, Family.IPV4, 0));
        assertThat(warnings).hasSize(3);
    }

    @Test
    void addressPoolsWarnAgainAfterARelease() {
        done(new ClaimSubnet(ANY, AddressPlan.of(PAIR), 0));
        done(new RequestAddress(ANY, PAIR, 0));
        assertThat(warnings).containsExactly(ADDRESSES_FULL);
        done(new ReleaseAddress(ANY, PAIR, PAIR.last(), 0));
        done(new ClaimAddress(ANY, PAIR, PAIR.last(), 0));
        assertThat(warnings).containsExactly(ADDRESSES_FULL, ADDRESSES_FULL);
        done(new ReleaseAddress(ANY, PAIR, PAIR.last(), 0));
        done(new RequestAddress(ANY, PAIR, 0));
        assertThat(warnings).hasSize(3);
    }

    /**
     * Ports behave like subnets and addresses. Because the pool has many values, this also shows that the release
     * itself re-arms the warning.
     */
    @Test
    void portsWarnAgainAfterTheReleaseThatBroughtThemFivePointsBelow() {
        NumberSpace ports = NumberSpace.TCP_PORT;
        int size = ports.last() - ports.first() + 1;
        int first80 = 2215; // 80 % of 2768
        int last75 = 2076;
        String at80 = "80: TCP ports 30000 to 32767 2215";
        String at95 = "95: TCP ports 30000 to 32767 2630";
        for (int i = 0; i < first80; i++) {
            done(new RequestNumber(ANY, ports, 0));
        }
        assertThat(warnings).containsExactly(at80);
        for (int i = last75 - 1; i < first80; i++) {
            done(new ReleaseNumber(ANY, ports, ports.first() + i, 0));
        }
        for (int i = last75 - 1; i < size; i++) {
            done(new ClaimNumber(ANY, ports, ports.first() + i, 0));
        }
        assertThat(warnings).containsExactly(at80, at80, at95);
    }
}
