package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** West has a new endpoint, of which east learns only after its first packets. */
class EarlySynsTest {
    private static final String WEST = "192.0.2.1";
    private static final String NEW = "10.0.0.77";

    private final List<IpAddress> reported = new ArrayList<>();
    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final EarlySyns kept = new EarlySyns(() -> nodes.east.table, reported::add);

    EarlySynsTest() {
        nodes.east.inbound.keepEarlySyns(kept);
        nodes.west.local(VNI, "new", NEW, "fd00::77");
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void aSynIsDeliveredOnceWhenItsSourceIsAnnounced() {
        byte[] ipv6 = Ipv6Packet.of("fd00::77", "fd00::3")
                .carrying(tcp(1, Transport.SYN))
                .bytes();
        send(ipv4(1, Transport.SYN));
        send(ipv6);
        assertThat(kept.isReady()).isFalse();
        assertThat(nodes.east.counters.drops()).containsEntry(DropReason.SPOOFED_SOURCE, 2L);

        assertThat(announce(WEST, "10.0.0.78")).isEmpty();
        assertThat(announce(WEST, NEW, "fd00::77")).containsExactly(ipv4(1, Transport.SYN), ipv6);
        assertThat(announce(WEST, "10.0.0.79")).isEmpty();
    }

    @Test
    void aSynIsNotDeliveredIfItsSourceIsBehindAnotherVtep() {
        send(ipv4(1, Transport.SYN));
        assertThat(announce("192.0.2.66", NEW)).isEmpty();
    }

    @Test
    void otherPacketsAndOldSynsAreNotDelivered() {
        send(ipv4(1, Transport.SYN));
        nodes.east.now += EarlySyns.MAX_AGE_NANOS;
        send(ipv4(2, Transport.ACK));
        send(ipv4(3, Transport.SYN | Transport.ACK));
        assertThat(announce(WEST, NEW)).isEmpty();
    }

    @Test
    void aFloodKeepsTheNewestSynsAndIsReportedAtALimitedRate() {
        int last = 3 * EarlySyns.CAPACITY;
        for (int port = 1; port < last; port++) {
            send(ipv4(port, Transport.SYN));
        }
        nodes.east.now += EarlySyns.REPORT_INTERVAL_NANOS;
        send(ipv4(last, Transport.SYN));

        assertThat(reported).hasSize(2).containsOnly(IpAddress.parse(WEST));
        assertThat(announce(WEST, NEW))
                .hasSize(EarlySyns.CAPACITY)
                .contains(ipv4(last, Transport.SYN), ipv4(last - EarlySyns.CAPACITY + 1, Transport.SYN));
    }

    private static Transport tcp(int port, int flags) {
        return Transport.tcp(port, 80, flags, new byte[0], new byte[0]);
    }

    private static byte[] ipv4(int port, int flags) {
        return Ipv4Packet.of(NEW, "10.0.0.3").carrying(tcp(port, flags)).bytes();
    }

    private void send(byte[] packet) {
        nodes.west.send("new", VNI, packet);
        nodes.east.receive();
    }

    /** Tells east about remote addresses, and returns the packets that it then delivers. */
    private List<byte[]> announce(String vtep, String... addresses) {
        PathFixture east = nodes.east.remote(VNI, vtep, addresses);
        while (kept.isReady()) {
            east.inbound.run(kept, east.table, null, east.now);
        }
        return east.arrived("db");
    }
}
