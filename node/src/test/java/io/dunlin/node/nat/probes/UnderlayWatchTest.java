package io.dunlin.node.nat.probes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnderlayWatchTest {
    private final List<String> warnings = new ArrayList<>();
    private int mtu = 1500;

    private final UnderlayWatch watch =
            new UnderlayWatch(IpAddress.parse("192.168.39.1"), 1500, this::mtu, warnings::add);

    private int mtu() throws IOException {
        if (mtu == 0) {
            throw new IOException("no such address");
        }
        if (mtu < 0) {
            throw new SocketException("Too many open files");
        }
        return mtu;
    }

    private List<String> after(int... mtus) throws SocketException {
        for (int each : mtus) {
            mtu = each;
            watch.poll();
        }
        return warnings;
    }

    @Test
    void reportsLossAndReturnOfTheAddressOnce() throws SocketException {
        assertThat(after(1500, 0, 0, 1500, 1500))
                .hasSize(2)
                .first()
                .asString()
                .startsWith("the data-path address 192.168.39.1 has been removed from this host: ");
        assertThat(warnings).last().isEqualTo("192.168.39.1 is available again with its original MTU");
    }

    @Test
    void warnsWhenTheInterfaceMtuDrops() throws SocketException {
        assertThat(after(9000, 1400, 1400)).singleElement().asString().contains("has dropped from 1500 to 1400 bytes");
    }

    @Test
    void aLackOfDescriptorsIsNotMistakenForARemovedAddress() throws SocketException {
        assertThatThrownBy(() -> after(-1)).hasMessage("Too many open files");
        assertThat(after(1500)).isEmpty();
    }
}
