package io.dunlin.node.packet.bulk;

import io.dunlin.vxlan.io.internal.NioPoller;
import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.io.internal.TcpChannels;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the same tests on the JDK's channels. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PortableBulkLinksTest extends BulkLinksTest {
    private final NioPoller poller = new NioPoller();

    PortableBulkLinksTest() throws IOException {}

    @AfterEach
    void closePoller() {
        poller.close();
    }

    @Override
    String subnet() {
        return "127.0.241.";
    }

    @Override
    StreamSockets newSockets() throws IOException {
        var sockets = new TcpChannels(System::nanoTime);
        poller.add(sockets, _ -> 0);
        return sockets;
    }

    @Override
    void poll() throws IOException {
        var _ = poller.poll(0);
    }
}
