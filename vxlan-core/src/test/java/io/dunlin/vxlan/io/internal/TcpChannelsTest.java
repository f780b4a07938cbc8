package io.dunlin.vxlan.io.internal;

import static io.dunlin.vxlan.io.Pollable.NO_DESCRIPTOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests connection attempts. The tests of bulk links cover the transfer of data. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "relies on how Linux treats a full backlog")
class TcpChannelsTest {
    private static final IpAddress HOST = IpAddress.parse("127.0.0.1");

    private final NioPoller poller = new NioPoller();
    private long now;
    private final TcpChannels sockets = new TcpChannels(() -> now);
    private int client = NO_DESCRIPTOR;

    TcpChannelsTest() throws IOException {
        poller.add(sockets, _ -> 0);
    }

    @AfterEach
    void close() {
        sockets.close(client);
        poller.close();
    }

    private int listen() throws IOException {
        return sockets.listen(new InetSocketAddress(HOST.toInetAddress(), 0), 1);
    }

    private void dial(InetSocketAddress address) throws IOException {
        client = sockets.connect(HOST, address);
        sockets.watch(client, 0, SelectionKey.OP_WRITE);
    }

    private void awaitClient() throws IOException {
        do {
            var _ = poller.poll(-1);
        } while (sockets.poll() == 0);
        assertThat(sockets.ready(0)).isEqualTo(client);
    }

    @Test
    void aPauseOfTheWorkerDoesNotCountAsARoundTrip() throws IOException {
        int listener = listen();
        dial(sockets.localAddress(listener));
        now += 1_000_000_000;
        awaitClient();
        assertThat(sockets.minRoundTripMicros(client)).isZero();
        sockets.close(listener);
    }

    @Test
    void aSlowHandshakeIsTimedAndThenNoLongerPolled() throws IOException {
        int listener = listen();
        InetSocketAddress address = sockets.localAddress(listener);
        try (var _ = new Socket(address.getAddress(), address.getPort());
                var _ = new Socket(address.getAddress(), address.getPort())) {
            dial(address); // The backlog is full, so its SYN is dropped.
            now += 6_000_000;
            assertThat(sockets.poll()).isZero();
            assertThat(sockets.minRoundTripMicros(client)).isEqualTo(6000);
            assertThat(sockets.isReady()).isTrue();

            now += 6_000_000;
            assertThat(sockets.poll()).isZero();
            assertThat(sockets.isReady()).isFalse();
        }
        sockets.close(listener);
    }

    @Test
    void aRefusedConnectionFailsItsFirstWrite() throws IOException {
        int listener = listen();
        InetSocketAddress address = sockets.localAddress(listener);
        sockets.close(listener);
        var _ = poller.poll(0); // The JDK closes a registered channel at the next selection.
        assertThatThrownBy(() -> {
                    dial(address);
                    awaitClient();
                    var _ = sockets.write(client, new byte[1], 1);
                })
                .isInstanceOf(ConnectException.class);
    }
}
