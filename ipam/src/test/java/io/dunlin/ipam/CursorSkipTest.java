package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.ReleaseSubnet;
import io.dunlin.ipam.Command.RequestAddress;
import io.dunlin.ipam.Command.RequestSubnet;
import io.dunlin.ipam.Result.Granted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Skipping rotates the order in which a pool allocates its free values, and loses none of them. */
class CursorSkipTest {
    private static final RequestSubnet NEXT = new RequestSubnet(Requester.ANONYMOUS, Family.IPV4, 0);

    private static IpamState twoPools() {
        IpamConfig config =
                IpamConfig.of().pool("10.0.0.0/18", 24).pool("10.8.0.0/20", 24).quarantine(Duration.ZERO);
        return IpamState.of(config, UsageListener.NONE).orElseThrow();
    }

    private static List<Subnet> drain(IpamState state) throws MalformedStateException {
        IpamState copy = IpamState.read(state.toBytes(), UsageListener.NONE);
        var order = new ArrayList<Subnet>();
        while (copy.apply(NEXT) instanceof Granted<Subnet>(Subnet subnet)) {
            order.add(subnet);
        }
        return order;
    }

    @Test
    void skipsPortsToo() {
        IpamState skipped =
                IpamState.of(IpamConfig.defaults(), UsageListener.NONE).orElseThrow();
        skipped.skip(50, List.of());
        var request = new Command.RequestNumber(Requester.ANONYMOUS, NumberSpace.TCP_PORT, 0);
        assertThat(skipped.apply(request).orElseThrow()).isEqualTo(31_384);
    }

    @Test
    void theSkippedValuesComeLast() throws MalformedStateException {
        for (int seed = 0; seed < 200; seed++) {
            var random = new SplittableRandom(seed);
            IpamState state = twoPools();
            for (int i = random.nextInt(200); i > 0; i--) {
                if (state.apply(NEXT) instanceof Granted<Subnet>(Subnet subnet) && random.nextInt(3) > 0) {
                    var _ = state.apply(new ReleaseSubnet(Requester.ANONYMOUS, subnet, 0));
                }
            }
            List<Subnet> expected = drain(state);
            int percent = random.nextInt(100);
            Collections.rotate(expected, -(expected.size() * percent / 100));

            state.skip(percent, List.of());

            assertThat(drain(state)).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void skipsAddressesOfBothFamilies() {
        IpamState state = twoPools();
        List<Subnet> subnets = List.of(Subnet.parse("10.0.1.0/24"), Subnet.parse("fd00:1::/64"));
        subnets.forEach(each -> state.apply(new ClaimSubnet(Requester.ANONYMOUS, AddressPlan.of(each), 0)));

        state.skip(50, subnets);

        assertThat(subnets)
                .map(each -> state.apply(new RequestAddress(Requester.ANONYMOUS, each, 0))
                        .orElseThrow()
                        .toString())
                .containsExactly("10.0.1.128", "fd00:1::8000:2");
    }

    @Test
    void refusesToSkipEverything() {
        assertThatThrownBy(() -> twoPools().skip(100, List.of())).hasMessageContaining("expected 0 to 99");
    }
}
