package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NeighborsTest {
    private static final InetAddress OWN = address("192.168.1.2");
    private static final List<InetAddress> MEMBERS = Stream.of(
                    "192.168.0.255", "192.168.1.2", "192.168.1.254", "::c0a8:103", "fd00::3", "fd00:0:0:1::3")
            .map(NeighborsTest::address)
            .toList();

    private static InetAddress address(String text) {
        return IpAddress.parse(text).toInetAddress();
    }

    @Test
    void onlyOtherMembersOfTheSubnetAreSelected() {
        assertThat(Neighbors.select(OWN, 24, MEMBERS)).containsExactly(address("192.168.1.254"));
        assertThat(Neighbors.select(address("fd00::2"), 64, MEMBERS)).containsExactly(address("fd00::3"));
    }

    @Test
    void aRoutedPodHasNoNeighbors() {
        assertThat(Neighbors.select(OWN, 32, MEMBERS)).isEmpty();
    }

    @Test
    void aLargeSubnetDoesNotFillTheNeighborTable() {
        List<InetAddress> many =
                IntStream.range(1, 200).mapToObj(i -> address("192.168.2." + i)).toList();

        assertThat(Neighbors.select(OWN, 16, many)).hasSize(Neighbors.MAX_NOTIFIED);
    }
}
