package io.dunlin.vxlan.io.linux.internal;

import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests {@link TcpDescriptors} against a JDK socket on loopback. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class TcpDescriptorsTest {
    private final byte[] buffer = new byte[1 << 16];
    private TcpDescriptors descriptors;
    private EpollPoller poller;
    private int listener;
    private Socket client;
    private StreamSockets.Accepted accepted;

    @BeforeEach
    void connect() throws IOException {
        descriptors = new TcpDescriptors();
        poller = EpollPoller.open();
        poller.add(descriptors, _ -> 0);
        listener = descriptors.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
        descriptors.watch(listener, 0, OP_ACCEPT);
        assertThat(descriptors.accept(listener)).isNull();
        client = new Socket();
        client.connect(descriptors.localAddress(listener));
        awaitReady(listener);
        accepted = Objects.requireNonNull(descriptors.accept(listener));
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        descriptors.close(listener);
        poller.close();
        descriptors.close();
    }

    private void awaitReady(int socket) throws IOException {
        assertThat(poller.poll(-1)).isOne();
        assertThat(descriptors.poll()).isOne();
        assertThat(descriptors.ready(0)).isEqualTo(socket);
    }

    @Test
    void carriesDataAndHalfClosesInBothDirections() throws IOException {
        int socket = accepted.socket();
        assertThat(accepted.peer()).isEqualTo(client.getLocalSocketAddress());
        assertThat(descriptors.localAddress(socket)).isEqualTo(client.getRemoteSocketAddress());
        assertThat(descriptors.read(socket, buffer, 10)).isZero();
        descriptors.watch(socket, 0, OP_READ);
        client.getOutputStream().write(new byte[] {1, 2, 3});
        client.shutdownOutput();
        awaitReady(socket);
        assertThat(descriptors.read(socket, buffer, 10)).isEqualTo(3);
        awaitReady(socket);
        assertThat(descriptors.read(socket, buffer, 10)).isEqualTo(-1);
        assertThat(descriptors.write(socket, buffer, 3)).isEqualTo(3);
        descriptors.shutdownOutput(socket);
        assertThat(client.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
        descriptors.close(socket);
    }

    @Test
    void aConnectionInheritsNoDelayAndKeepAlive() {
        var state = new CallState();
        assertThat(SocketCalls.getsockopt(state, accepted.socket(), 6, 1))
                .as("TCP_NODELAY")
                .isOne();
        assertThat(SocketCalls.getsockopt(state, accepted.socket(), 1, 9))
                .as("SO_KEEPALIVE")
                .isOne();
        descriptors.close(accepted.socket());
    }

    @Test
    void aFullSocketAcceptsNothingUntilTheClientReads() throws IOException {
        int socket = accepted.socket();
        long total = 0;
        for (int sent = 1; sent > 0; total += sent) {
            sent = descriptors.write(socket, buffer, buffer.length);
        }
        descriptors.watch(socket, 0, OP_WRITE);
        client.getInputStream().skipNBytes(total);
        awaitReady(socket);
        descriptors.close(socket);
    }

    @Test
    void aResetConnectionFailsButIsNotReportedWhileUnwatched() throws IOException {
        int socket = accepted.socket();
        descriptors.watch(socket, 0, OP_READ);
        client.setSoLinger(true, 0);
        client.close();
        awaitReady(socket);
        descriptors.watch(socket, OP_READ, 0);
        assertThat(descriptors.poll()).isZero();
        assertThatThrownBy(() -> descriptors.read(socket, buffer, 1)).isInstanceOf(LinuxException.class);
        assertThatThrownBy(() -> descriptors.write(socket, buffer, 1)).isInstanceOf(LinuxException.class);
        descriptors.close(socket);
    }

    @Test
    void resetsTheClient() throws IOException {
        descriptors.reset(accepted.socket());
        assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void aSocketThatCannotBeBoundIsClosed() throws IOException {
        InetSocketAddress taken = descriptors.localAddress(listener);
        IpAddress unscoped = IpAddress.parse("fe80::1");
        var loopback = new InetSocketAddress(IpAddress.parse("::1").toInetAddress(), taken.getPort());
        long before = Packets.openDescriptors();
        assertThatThrownBy(() -> descriptors.listen(taken, 1)).isInstanceOf(BindException.class);
        assertThatThrownBy(() -> descriptors.connect(unscoped, loopback)).isInstanceOf(LinuxException.class);
        assertThat(Packets.openDescriptors()).isLessThanOrEqualTo(before); // A cleaner may close another test's.
        descriptors.close(accepted.socket());
    }

    @Test
    void reportsAPortInUseAsTheJdkDoes() {
        assertThatThrownBy(() -> descriptors.listen(descriptors.localAddress(listener), 1))
                .isInstanceOf(BindException.class)
                .hasMessageContaining("in use");
        descriptors.close(accepted.socket());
    }
}
