package io.dunlin.vxlan.io.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortSpreadTest {
    private static final int LONG = 5000;

    private final PortSpread spread = new PortSpread(64, 1);

    private long portsOf64Flows() {
        return IntStream.range(0, 64)
                .map(flow -> PortSpread.socketOf(flow * 0x9e37_79b9, spread.used()))
                .distinct()
                .count();
    }

    private void note(int sockets, int batches) {
        for (int i = 0; i < batches; i++) {
            spread.note(sockets);
        }
    }

    @Test
    void flowsHaveManyPorts() {
        assertThat(portsOf64Flows()).isGreaterThan(35);
        note(8, LONG);
        assertThat(portsOf64Flows()).isGreaterThan(35);
    }

    @Test
    void smallPacketsOfManyFlowsShareAFewUntilThatIsOver() {
        note(40, 100);
        assertThat(portsOf64Flows()).as("a burst").isGreaterThan(35);
        note(40, LONG);
        assertThat(portsOf64Flows()).isEqualTo(4);
        note(1, 100);
        assertThat(portsOf64Flows()).as("a pause").isEqualTo(4);
        note(1, LONG);
        assertThat(portsOf64Flows()).isGreaterThan(35);
    }

    @Test
    void oneSocketIsAllThereIs() {
        var single = new PortSpread(1, 1);
        for (int i = 0; i < LONG; i++) {
            single.note(40);
        }
        assertThat(PortSpread.socketOf(12_345, single.used())).isZero();
    }

    @Test
    void aCrowdKeepsTwoPortsForEachWorker() {
        var shared = new PortSpread(128, 4);
        for (int i = 0; i < LONG; i++) {
            shared.note(40);
        }
        assertThat(shared.used()).isEqualTo(8);
    }
}
