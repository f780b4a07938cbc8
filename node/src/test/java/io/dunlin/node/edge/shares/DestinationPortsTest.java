package io.dunlin.node.edge.shares;

import static io.dunlin.node.edge.shares.DestinationPorts.TIME_WAIT_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.Limits;
import io.dunlin.vxlan.wire.IpAddress;
import org.junit.jupiter.api.Test;

class DestinationPortsTest {
    private static final IpAddress SERVER = IpAddress.parse("192.0.2.1");
    private static final int PORTS = 64;

    private static DestinationPorts ports(boolean reusesTimeWait) {
        return new DestinationPorts(new HostCapacity(1024, PORTS, reusesTimeWait), Limits.unreported());
    }

    /** Opens and closes connections until one is refused, or twice as many as there are ports, and returns their number. */
    private static int closeFirst(DestinationPorts ports, String network, long nowNanos) {
        int count = 0;
        while (count < 2 * PORTS && ports.tryTake(network, SERVER, 80, nowNanos)) {
            ports.releaseAfterTimeWait(network, SERVER, 80, nowNanos);
            count++;
        }
        return count;
    }

    @Test
    void aPortCountsForItsNetworkUntilTimeWaitEnds() {
        DestinationPorts ports = ports(false);

        assertThat(closeFirst(ports, "greedy", 0)).isEqualTo(56);
        assertThat(closeFirst(ports, "greedy", TIME_WAIT_NANOS - 1)).isZero();
        assertThat(ports.tryTake("quiet", SERVER, 80, TIME_WAIT_NANOS - 1)).isTrue();
        ports.release("quiet", SERVER, 80);
        assertThat(closeFirst(ports, "greedy", TIME_WAIT_NANOS)).isEqualTo(56);
    }

    @Test
    void aHostThatReusesSuchPortsSetsNoLimit() {
        assertThat(closeFirst(ports(true), "busy", 0)).isEqualTo(2 * PORTS);
    }
}
