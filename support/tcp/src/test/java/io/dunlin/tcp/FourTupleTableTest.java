package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks the table against a map under random insertions and removals. */
class FourTupleTableTest {
    private static final int STEPS = 20_000;
    private static final int PORTS = 40;

    private static final List<IpAddress> LOCAL = List.of(IpAddress.parse("10.0.0.1"), IpAddress.parse("fd00::1"));
    private static final List<IpAddress> REMOTE = List.of(IpAddress.parse("10.0.0.2"), IpAddress.parse("fd00::2"));

    @Test
    void behavesLikeAMap() {
        var random = new Random(1);
        var stack = new TcpStack(LOCAL, 1500, random, (_, _) -> {});
        var table = new FourTupleTable<>(TcpConnection::tuple, random.nextLong());
        Map<FourTuple, TcpConnection> expected = new HashMap<>();
        for (int i = 0; i < STEPS; i++) {
            int version = random.nextInt(2);
            var ends = new FourTuple(
                    LOCAL.get(version), random.nextInt(PORTS), REMOTE.get(version), random.nextInt(PORTS));
            TcpConnection there = expected.get(ends);
            assertThat(table.get(ends)).isSameAs(there);
            if (there == null) {
                var connection = new TcpConnection(stack, ends, null, 0, () -> {});
                table.add(connection);
                expected.put(ends, connection);
            } else {
                table.remove(there);
                table.remove(there);
                expected.remove(ends);
            }
        }
        assertThat(table.all()).containsExactlyInAnyOrderElementsOf(expected.values());
    }
}
