package io.dunlin.nio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client sees when a policy denies it: the same exception as for a closed port, instead of a timeout. */
@Timeout(30)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DeniedConnectTest {
    private static final int ALLOWED = 80;
    private static final int DENIED = 81;
    private static final String REFUSAL =
            "Connection refused: no access rule of service db allows endpoint first to use port 81/tcp";

    private EndpointPair pair;
    private SelectorProvider client;

    @BeforeEach
    void start() throws IOException {
        pair = new EndpointPair("127.0.206.5");
        pair.network().service(ServiceSpec.named("db").allowFrom("endpoint=first:" + ALLOWED));
        pair.network().services().assign("second", List.of("db"));
        client = OverlaySelectorProvider.of(pair.first().socketHost());
    }

    @AfterEach
    void stop() throws IOException {
        pair.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "fd00::3"})
    void aDeniedConnectionIsRefusedByItsFirstSegment(String address) throws IOException {
        InetAddress server = IpAddress.parse(address).toInetAddress();
        try (ServerSocket _ = pair.second().serverSocketFactory().createServerSocket(ALLOWED);
                ServerSocket _ = pair.second().serverSocketFactory().createServerSocket(DENIED);
                Socket _ = pair.first().socketFactory().createSocket(server, ALLOWED);
                SocketChannel channel = client.openSocketChannel()) {
            assertThatThrownBy(() -> pair.first().socketFactory().createSocket(server, DENIED))
                    .isInstanceOf(ConnectException.class)
                    .hasMessage(REFUSAL);
            assertThatThrownBy(() -> channel.connect(new InetSocketAddress(server, DENIED)))
                    .isInstanceOf(ConnectException.class)
                    .hasMessage(REFUSAL);
            assertThat(pair.network().policies().denied("db"))
                    .as("no SYN was repeated")
                    .isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "fd00::3"})
    void aConnectedDatagramChannelReportsADeniedDatagram(String address) throws IOException {
        try (var _ = pair.second().datagramSocket(DENIED);
                DatagramChannel channel = client.openDatagramChannel()) {
            channel.connect(new InetSocketAddress(IpAddress.parse(address).toInetAddress(), DENIED));
            channel.write(ByteBuffer.allocate(1));
            assertThatThrownBy(() -> channel.read(ByteBuffer.allocate(1))).isInstanceOf(PortUnreachableException.class);
        }
    }
}
