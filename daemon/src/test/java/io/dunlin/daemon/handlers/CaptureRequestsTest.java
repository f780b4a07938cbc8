package io.dunlin.daemon.handlers;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.client.CaptureClient;
import io.dunlin.daemon.api.request.CaptureRequests.CapturePackets;
import io.dunlin.node.CaptureOptions;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a capture starts and ends on the control socket. */
class CaptureRequestsTest extends NodeUnderControl {
    private static final CapturePackets ALL = new CapturePackets(null, List.of(), null, null);

    private OverlayNetwork network;

    @BeforeEach
    void createNetwork() {
        assertThat(
                        ask(
                                "{\"ask\":\"create-network\",\"network\":{\"name\":\"backend\",\"subnets\":[\"10.0.0.0/24\"]}}\n"))
                .doesNotContain("error");
        network = node.networks().getFirst();
    }

    @Test
    void aClientThatStopsReceivesTheRemainingPacketsAndTheTotals() throws Exception {
        Endpoint web =
                network.attach(EndpointSpec.named("web").address("10.0.0.2").inMemory());
        try (var client = CaptureClient.start(path, ALL)) {
            web.packets()
                    .write(ByteBuffer.wrap(Ipv4Packet.of("10.0.0.2", "10.0.0.2")
                            .carrying(Transport.udp(1, 2, "greeting".getBytes(ISO_8859_1)))
                            .bytes()));
            assertThat(web.packets().read(ByteBuffer.allocate(1500), Duration.ofSeconds(20)))
                    .isPositive();

            client.stop();

            var file = new ByteArrayOutputStream();
            assertThat(client.transferTo(file)).isEqualTo(new CaptureClient.Totals(2, 0));
            assertThat(file.toString(ISO_8859_1)).startsWith("\n\r\r\n").contains("greeting");
        }
    }

    @Test
    void aClientThatDisconnectsFreesItsCapture() throws IOException {
        var clients = new ArrayList<CaptureClient>();
        for (int i = 0; i < 4; i++) {
            clients.add(CaptureClient.start(path, ALL));
        }
        assertThatThrownBy(() -> CaptureClient.start(path, ALL))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("maximum of 4 captures");

        for (CaptureClient client : clients) {
            client.close();
        }

        await(this::canCapture);
    }

    @Test
    void anHttpResponseIsOnlyThePcapngFile() throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            channel.write(ISO_8859_1.encode("POST /v1/capture HTTP/1.1\r\nHost: node\r\n\r\n"));
            channel.shutdownOutput();

            String[] response =
                    new String(Channels.newInputStream(channel).readAllBytes(), ISO_8859_1).split("\r\n\r\n", 2);

            assertThat(response[0]).startsWith("HTTP/1.1 200").contains("application/x-pcapng");
            ByteBuffer body = ISO_8859_1.encode(response[1]).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(body.getInt(0)).isEqualTo(0x0a0d0d0a);
            assertThat(body.getInt(4)).as("the length of the only block").isEqualTo(body.limit());
        }
    }

    @Test
    void aCaptureCannotBeRequestedWithGet() {
        assertThat(ask("GET /v1/capture HTTP/1.1\r\nHost: node\r\n\r\n")).contains("400", "cannot be sent with GET");
    }

    @Test
    void invalidFieldsAreRejected() {
        assertThat(ask("{\"ask\":\"capture\",\"snapLength\":0}\n")).contains("invalid snapshot length 0");
        assertThat(ask("{\"ask\":\"capture\",\"count\":-1}\n")).contains("invalid packet count -1");
        assertThat(ask("{\"ask\":\"capture\",\"endpoints\":[null]}\n")).contains("expected an array of strings");
    }

    private boolean canCapture() {
        try {
            network.capture(CaptureOptions.DEFAULT).close();
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
