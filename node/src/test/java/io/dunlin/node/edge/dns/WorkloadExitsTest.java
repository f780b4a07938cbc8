package io.dunlin.node.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.edge.dns.ForwardingGate.Verdict;
import io.dunlin.node.edge.dns.WorkloadExits.Access;
import io.dunlin.node.platform.KernelRoute;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadExitsTest {
    private static final Vni FRONT = new Vni(1);
    private static final Vni BACK = new Vni(2);
    private static final IpAddress ADDRESS = IpAddress.parse("10.1.0.2");
    private static final EndpointSpec IN_FRONT =
            EndpointSpec.named("app").address("10.1.0.2").namespace("/run/netns/app");
    private static final EndpointSpec IN_BACK = EndpointSpec.named("app")
            .address("10.2.0.2")
            .namespace("/run/netns/app")
            .device("dunlin1");

    private final Queue<Runnable> reads = new ArrayDeque<>();
    private long now;
    private final WorkloadExits exits = new WorkloadExits(reads::add, () -> now);

    /** Parses routes of the form DEVICE=DESTINATION. */
    private static OtherInterfaces.Routes routes(String text) {
        return () -> Stream.of(text.split(" "))
                .map(each -> each.split("=", 2))
                .map(each -> new KernelRoute(Cidr.parse(each[1]), IpAddress.parse("::"), 0, each[0]))
                .toList();
    }

    private Verdict decide() {
        var verdicts = new ArrayList<Verdict>();
        exits.decide(FRONT.value(), ADDRESS, verdicts::add);
        Stream.ofNullable(reads.poll()).forEach(Runnable::run);
        assertThat(verdicts).containsExactly(exits.verdict(FRONT.value(), ADDRESS));
        return verdicts.getFirst();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            false, dunlin0=10.1.0.0/24 dunlin1=10.2.0.0/24,              REFUSE
            false, dunlin0=0.0.0.0/0 dunlin1=::/0,                       REFUSE
            false, lo=::1/128 *=0.0.0.0/0 eth0=fe80::/64 eth0=ff00::/8,  REFUSE
            false, eth0=0.0.0.0/0,                                       FORWARD
            false, dunlin0=10.1.0.0/24 eth0=2001:db8::/64,               FORWARD
            true,  eth0=10.1.0.0/24 eth0=0.0.0.0/0 dunlin1=10.2.0.0/24,  REFUSE
            true,  eth0=10.1.0.0/24 eth1=0.0.0.0/0,                      FORWARD
            """)
    void onlyAnInterfaceThatIsNoEndpointIsAWayOut(boolean isRenamed, String routes, Verdict expected) {
        exits.put(FRONT, IN_FRONT, new Access(false, isRenamed, routes(routes)));
        exits.put(BACK, IN_BACK, new Access(false, false, routes(routes)));

        assertThat(decide()).isEqualTo(expected);
        now += OtherInterfaces.MAX_AGE.toNanos();
        assertThat(exits.verdict(FRONT.value(), ADDRESS)).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aGatewayInAnotherNetworkCountsWhileItIsAttached() {
        OtherInterfaces.Routes routes = routes("dunlin0=10.1.0.0/24");
        exits.put(FRONT, IN_FRONT, new Access(false, false, routes));
        exits.put(BACK, IN_BACK, new Access(true, false, routes));
        assertThat(decide()).isEqualTo(Verdict.FORWARD);

        exits.remove(BACK, IN_BACK);
        assertThat(decide()).isEqualTo(Verdict.REFUSE);
        assertThat(exits.verdict(BACK.value(), IpAddress.parse("10.2.0.2"))).isEqualTo(Verdict.REFUSE);
    }

    @Test
    void routesThatCannotBeReadAreNoWayOut() {
        exits.put(FRONT, IN_FRONT, new Access(false, false, () -> {
            throw new IOException("the namespace is gone");
        }));

        assertThat(decide()).isEqualTo(Verdict.REFUSE);
    }

    @Test
    void aLimitedNumberOfQueriesWaitForOneReading() {
        exits.put(FRONT, IN_FRONT, new Access(false, false, routes("eth0=0.0.0.0/0")));
        var verdicts = new ArrayList<Verdict>();
        for (int i = 0; i <= OtherInterfaces.MAX_WAITING; i++) {
            exits.decide(FRONT.value(), ADDRESS, verdicts::add);
        }
        assertThat(verdicts).containsExactly(Verdict.UNKNOWN);

        assertThat(reads).hasSize(1);
        reads.remove().run();
        assertThat(verdicts).filteredOn(Verdict.FORWARD::equals).hasSize(OtherInterfaces.MAX_WAITING);
    }
}
