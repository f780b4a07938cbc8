package io.dunlin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SocketDropsTest {
    /** Sample output from Linux 6.12 on x86-64. The drop counts in the second and third lines are invented. */
    private static final String UDP = """
           sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
         8765: 0127A8C0:12B5 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 2187 2 000000003f8cd3b8 7
         8765: 0127A8C0:12B5 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 2188 2 000000003f8cd3b9 35
         8765: 0227A8C0:12B5 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 2189 2 000000003f8cd3ba 1
        """;

    private static final String UDP6 =
            " 100: 0000000000000000000000000100007F:12B5 00000000000000000000000000000000:0000 07 00000000:00000000"
                    + " 00:00000000 00000000 0 0 1 2 0 1\n"
                    + " 100: B80D0120000000000000000001000000:12B5 00000000000000000000000000000000:0000 07"
                    + " 00000000:00000000 00:00000000 00000000 0 0 1 2 0 9\n";

    @Test
    void addsUpTheSocketsOfAnAddressAndPort() {
        assertThat(drops(UDP, "192.168.39.1", 4789)).hasValue(42);
        assertThat(drops(UDP, "192.168.39.2", 4789)).hasValue(1);
        assertThat(drops(UDP6, "2001:db8::1", 4789)).hasValue(9);
    }

    @Test
    void returnsEmptyForUnknownSockets() {
        assertThat(drops(UDP, "192.168.39.1", 4790)).isEmpty();
        assertThat(drops(UDP, "192.168.39.3", 4789)).isEmpty();
        assertThat(drops("", "192.168.39.1", 4789)).isEmpty();
    }

    private static OptionalLong drops(String table, String address, int port) {
        return SocketDrops.in(table.lines(), IpAddress.parse(address), port);
    }
}
