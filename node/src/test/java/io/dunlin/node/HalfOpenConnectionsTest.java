package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the probe that tells the connections of a restarted peer from those of its predecessor. */
@Tag("slow")
@Timeout(60)
class HalfOpenConnectionsTest {
    private static final String CLIENT_HOST = "127.0.63.1";
    private static final String SERVER_HOST = "127.0.63.2";

    private final LoopbackNodes loopback = new LoopbackNodes();

    @ParameterizedTest
    @CsvSource({"10.0.0.0/24, 10.0.0.2, 10.0.0.3", "fd00::/64, fd00::2, fd00::3"})
    void aProbeResetsOnlyTheConnectionsThatThePeerHasForgotten(String subnet, String own, String peer)
            throws IOException {
        NetworkSpec spec = NetworkSpec.named("backend").vni(4096).subnet(subnet);
        try (var a = OverlayNode.start(loopback.config("a", CLIENT_HOST));
                var b = OverlayNode.start(loopback.config("b", SERVER_HOST))) {
            OverlayNetwork onA = a.network(spec);
            OverlayNetwork onB = b.network(spec);
            RemoteSpec toClient = RemoteSpec.named("client").address(own).vtep(CLIENT_HOST);
            EndpointSpec serverSpec = EndpointSpec.named("server").address(peer).sockets();
            onA.remote(RemoteSpec.named("server").address(peer).vtep(SERVER_HOST));
            Endpoint client =
                    onA.attach(EndpointSpec.named("client").address(own).sockets());
            RemoteEndpoint route = onB.remote(toClient);
            Endpoint server = onB.attach(serverSpec);
            ServerSocket listener = server.serverSocketFactory().createServerSocket(80);
            Socket old = client.socketFactory().createSocket(peer, 80);
            Socket forgotten = listener.accept();

            route.close(); // The RST is lost, as if the process had been killed.
            server.close();
            forgotten.close(); // Without a reference, the garbage collector could have closed it earlier, with a FIN.
            onB.remote(toClient);
            listener = onB.attach(serverSpec).serverSocketFactory().createServerSocket(80);
            Socket fresh = client.socketFactory().createSocket(peer, 80);
            Socket accepted = listener.accept();

            onA.parts().sockets.probe(List.of(client.attachment()), Set.of(IpAddress.parse(peer)));

            assertThatThrownBy(() -> old.getInputStream().read()).hasMessage("Connection reset");
            accepted.getOutputStream().write(7);
            assertThat(fresh.getInputStream().read()).isEqualTo(7);
        }
    }
}
