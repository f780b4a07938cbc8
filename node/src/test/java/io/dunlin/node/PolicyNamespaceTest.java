package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.IPV6;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a policy on a TUN endpoint, whose connections belong to the Linux kernel. */
@Timeout(120)
class PolicyNamespaceTest {
    /** Opens a connection in each IP version, and echoes on them and on those that it accepts. */
    private static final String ECHO = """
            import socket, threading
            def echo(s):
                try:
                    while data := s.recv(65536):
                        s.sendall(data)
                except ConnectionError:
                    pass
            server = socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True)
            for host in ("10.0.0.2", "fd00::2"):
                threading.Thread(target=echo, args=[socket.create_connection((host, 7))]).start()
            while True:
                threading.Thread(target=echo, args=[server.accept()[0]]).start()
            """;

    @Test
    void theFirstRuleKeepsTheKernelsOwnConnectionsAndResetsTheOthers() throws Exception {
        Hosts.assumePossible("python3");
        try (var lab = new SocketsLab(false);
                ServerSocket listener = lab.app().serverSocketFactory().createServerSocket(7)) {
            OverlayNetwork network = lab.workloadNetwork();
            network.services().assign("w2", List.of("db"));
            var _ = lab.lab().start("w2", "python3", "-c", ECHO);
            try (Socket first = listener.accept();
                    Socket second = listener.accept();
                    Socket inbound = PolicyNodes.dial(lab.app(), IPV4 + 3, 80)) {
                assertEchoes(inbound);
                network.policies().set("db", AccessPolicy.allowFrom("api"));
                assertEchoes(first);
                assertEchoes(second);
                assertThatThrownBy(() -> assertEchoes(inbound)).isInstanceOf(SocketException.class);
            }
            for (String address : List.of(IPV4 + 3, IPV6 + 3)) {
                assertThatThrownBy(() -> PolicyNodes.dial(lab.app(), address, 80))
                        .isInstanceOf(ConnectException.class);
            }
            await(() -> network.policies().denied("db") >= 3);

            network.policies().set("db", AccessPolicy.allowFrom("endpoint=app:80"));
            for (String address : List.of(IPV4 + 3, IPV6 + 3)) {
                try (Socket allowed = PolicyNodes.dial(lab.app(), address, 80)) {
                    assertEchoes(allowed);
                }
            }
        }
    }

    /** Sends enough for GSO packets in both directions. */
    private static void assertEchoes(Socket socket) throws Exception {
        var data = new byte[30_000];
        socket.setSoTimeout(PolicyNodes.TIMEOUT_MILLIS);
        socket.getOutputStream().write(data);
        assertThat(socket.getInputStream().readNBytes(data.length)).hasSize(data.length);
    }
}
