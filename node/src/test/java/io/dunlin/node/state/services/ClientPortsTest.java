package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientPortsTest {
    @Test
    void onlyOpenConnectionsOfTheEndpointWithoutAListenerCount() {
        List<String> lines = """
                  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
                   0: 00000000:0050 00000000:0000 0A 00000000:00000000 listens on port 80
                   1: 0200000A:0050 0300000A:9C40 01 00000000:00000000 accepted
                   2: 0200000A:9C41 0300000A:1538 01 00000000:00000000 opened
                   3: 0200000A:9C42 0300000A:1538 06 00000000:00000000 in TIME_WAIT
                   4: 0201000A:9C43 0301000A:1538 01 00000000:00000000 in another network
                   0: 000000FD000000000000000002000000:9C44 000000FD000000000000000003000000:1538 02 connecting
                   1: 0000000000000000FFFF00000200000A:9C45 0000000000000000FFFF00000300000A:1538 01 IPv4-mapped
                """.lines().toList();
        var addresses = List.of(IpAddress.parse("10.0.0.2"), IpAddress.parse("fd00::2"));
        List<KernelSocket> sockets = lines.stream()
                .flatMap(line -> KernelSocket.parse(line, ByteOrder.LITTLE_ENDIAN).stream())
                .toList();

        assertThat(ClientPorts.among(sockets, addresses)).containsExactlyInAnyOrder(0x9C41, 0x9C44, 0x9C45);
    }
}
