package io.dunlin.daemon.handlers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests published ports on a single host, with an in-memory backend. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PublishedPortsTest extends NodeUnderControl {
    private static final String HOST = "127.0.88.1";
    private static final int PORT = 18_080;

    /** A backend and its listening socket. */
    private record Web(Endpoint endpoint, ServerSocket listener) {}

    private <T> T ask(Question<T> question) throws IOException {
        try (var client = ControlClient.connect(path)) {
            return question.ask(client);
        }
    }

    private interface Question<T> {
        T ask(ControlClient client) throws IOException;
    }

    private ServicesReply publish(String port) throws IOException {
        return ask(client -> client.sendAndWait(PlainRequests.createService(
                "backend", ServiceSpec.named("web"), PublishedPort.parse(HOST + ":" + port))));
    }

    private static String published(ServicesReply reply) {
        return Objects.requireNonNull(reply.services().getFirst().endpoint()).format();
    }

    private void setUp() throws IOException {
        ask(client -> client.sendAndWait(new CreateNetwork(
                PlainRequests.networkJson(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24")))));
        assertThat(published(publish(PORT + ":80"))).isEqualTo(HOST + ":" + PORT + "->80/tcp");
    }

    private Web serve() throws IOException {
        Endpoint endpoint = node.networks()
                .getFirst()
                .attach(EndpointSpec.named("web.1").service("web").sockets());
        ServerSocket listener = endpoint.serverSocketFactory().createServerSocket(80);
        await(PublishedPortsTest::isOpen);
        return new Web(endpoint, listener);
    }

    private static boolean isOpen() {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(HOST, PORT));
            return true;
        } catch (ConnectException e) {
            return false;
        } catch (SocketException e) {
            return true; // A reset means that the port was open and closed just afterwards.
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Both ends of a connection that the backend has accepted, other than those that only probed the port. */
    private record Pair(Socket client, Socket accepted) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            client.close();
            accepted.close();
        }
    }

    private static Pair connect(Web web) throws IOException {
        var client = new Socket(HOST, PORT);
        client.setSoTimeout(20_000);
        client.getOutputStream().write('!');
        while (true) {
            Socket accepted = web.listener().accept();
            accepted.setSoTimeout(20_000);
            if (accepted.getInputStream().read() == '!') {
                return new Pair(client, accepted);
            }
            accepted.close();
        }
    }

    @Test
    void aPortIsOpenWhileThereIsABackend() throws IOException {
        setUp();
        await(() -> !isOpen());
        Web web = serve();
        try (Pair pair = connect(web)) {
            pair.accepted().getOutputStream().write("hello".getBytes(StandardCharsets.UTF_8));
            assertThat(pair.client().getInputStream().readNBytes(5)).asString().isEqualTo("hello");
        }
        web.endpoint().close();
        await(() -> !isOpen());
    }

    @Test
    void aHalfCloseAndAResetArePropagated() throws IOException {
        setUp();
        Web web = serve();
        try (Pair pair = connect(web)) {
            pair.client().shutdownOutput();
            assertThat(pair.accepted().getInputStream().read()).isEqualTo(-1);
            pair.accepted().getOutputStream().write(7);
            assertThat(pair.client().getInputStream().read()).isEqualTo(7);
            pair.accepted().shutdownOutput();
            assertThat(pair.client().getInputStream().read()).isEqualTo(-1);
        }
        try (Pair pair = connect(web)) {
            pair.accepted().setSoLinger(true, 0);
            pair.accepted().close();
            assertThatThrownBy(() -> pair.client().getInputStream().read())
                    .isInstanceOf(SocketException.class)
                    .hasMessageContaining("reset");
        }
        try (Pair pair = connect(web)) {
            pair.client().setSoLinger(true, 0);
            pair.client().close();
            assertThatThrownBy(() -> pair.accepted().getInputStream().read())
                    .isInstanceOf(SocketException.class)
                    .hasMessageContaining("reset");
        }
    }

    @Test
    void aResetAfterAHalfCloseReachesTheClient() throws IOException {
        setUp();
        Web web = serve();
        try (Pair pair = connect(web)) {
            pair.accepted().shutdownOutput();
            assertThat(pair.client().getInputStream().read()).isEqualTo(-1);
            pair.accepted().setSoLinger(true, 0);
            pair.accepted().close();
            await(() -> isBroken(pair.client()));
        }
    }

    private static boolean isBroken(Socket client) {
        try {
            client.getOutputStream().write(1);
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Test
    void aSlowReaderAppliesBackpressureAndLosesNothing() throws Exception {
        setUp();
        Web web = serve();
        var data = new byte[20_000_000];
        new Random(1).nextBytes(data);
        try (Pair pair = connect(web)) {
            for (boolean isToClient : List.of(true, false)) {
                Socket from = isToClient ? pair.accepted() : pair.client();
                Socket to = isToClient ? pair.client() : pair.accepted();
                Thread writer = Thread.ofVirtual().start(() -> {
                    try {
                        from.getOutputStream().write(data);
                        from.shutdownOutput();
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                });
                var first = to.getInputStream().readNBytes(1);
                await(() -> writer.getState() == Thread.State.WAITING);
                assertThat(first[0]).isEqualTo(data[0]);
                assertThat(to.getInputStream().readAllBytes()).isEqualTo(Arrays.copyOfRange(data, 1, data.length));
                writer.join();
            }
        }
    }

    private static final int DNS = 18_053;
    private static final int TIMEOUT_MILLIS = 20_000;

    /** Echoes each datagram, prefixed with the endpoint's name. */
    private static void serveEchoes(Endpoint endpoint) throws IOException {
        var socket = endpoint.datagramSocket(53);
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    var question = socket.receive(Duration.ofDays(1));
                    String answer =
                            endpoint.spec().name() + " " + new String(question.toBytes(), StandardCharsets.UTF_8);
                    socket.send(answer.getBytes(StandardCharsets.UTF_8), question.sender());
                }
            } catch (IOException e) {
                // the test is over
            }
        });
    }

    private static String ask(String host, int port, String what, int millis) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, port));
            socket.setSoTimeout(millis);
            return ask(socket, what);
        }
    }

    private static String ask(DatagramSocket socket, String what) throws IOException {
        byte[] question = what.getBytes(StandardCharsets.UTF_8);
        socket.send(new DatagramPacket(question, question.length));
        var answer = new DatagramPacket(new byte[100], 100);
        socket.receive(answer);
        return new String(answer.getData(), 0, answer.getLength(), StandardCharsets.UTF_8);
    }

    @Test
    void datagramsReachBackendsAndAnswersComeFromTheAddressThatWasCalled() throws IOException {
        setUp();
        publishMore(HOST + ":" + DNS + ":53/udp");
        Endpoint endpoint = node.networks()
                .getFirst()
                .attach(EndpointSpec.named("web.1").service("web").sockets());
        serveEchoes(endpoint);
        await(PublishedPortsTest::isAnswering);
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(HOST, DNS)); // A connected socket drops replies from other addresses.
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (int i = 0; i < 100; i++) {
                assertThat(ask(socket, "no " + i)).isEqualTo("web.1 no " + i);
            }
        }
        endpoint.close();
        await(PublishedPortsTest::isFree);
    }

    /** Probes with a datagram, because binding the port as {@link #isFree} does would compete with the node. */
    private static boolean isAnswering() {
        try {
            return ask(HOST, DNS, "probe", 200).endsWith("probe");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether the node has released the port. Binding is the test, because a kernel may not report closed ports
     * (docs/adr/0009).
     */
    private static boolean isFree() {
        try (var socket = new DatagramSocket(new InetSocketAddress(HOST, DNS))) {
            return socket.isBound();
        } catch (SocketException e) {
            return false;
        }
    }

    private void publishMore(String port) throws IOException {
        var change = new PublishedChange(PublishedPort.parse(port), List.of());
        ask(client -> client.send(UpdateService.of(null, "web", change, null)));
    }

    @Test
    void inModeHostEachBackendHasAPortOfItsOwnUnlessOneIsNamed() throws IOException {
        setUp();
        publishMore("target=53,protocol=udp,mode=host");
        publishMore("published=" + HOST + ":" + DNS + ",target=53,protocol=udp,mode=host");
        var backends = new ArrayList<Endpoint>();
        for (int i = 1; i <= 2; i++) {
            Endpoint backend = node.networks()
                    .getFirst()
                    .attach(EndpointSpec.named("web." + i).service("web").sockets());
            serveEchoes(backend);
            backends.add(backend);
        }
        await(() -> hostPorts().size() == 3 && !hostPorts().contains(0));
        var answers = new TreeSet<String>();
        for (int port : hostPorts()) {
            if (port != DNS) {
                answers.add(ask("127.0.0.1", port, "hello", TIMEOUT_MILLIS));
            }
        }
        assertThat(answers).containsExactly("web.1 hello", "web.2 hello");
        answers.clear();
        for (int i = 0; i < 2; i++) {
            answers.add(ask(HOST, DNS, "hello", TIMEOUT_MILLIS));
        }
        assertThat(answers).as("in turn").hasSize(2);
        backends.getFirst().close();
        await(() -> hostPorts().size() == 2);
    }

    private List<Integer> hostPorts() {
        try {
            PublishedPorts ports = ask(client -> client.send(new InspectService(null, "web")))
                    .services()
                    .getFirst()
                    .endpoint();
            return Objects.requireNonNull(ports).ports().stream()
                    .filter(each -> each.mode().equals("host"))
                    .map(PublishedPorts.Port::published)
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anotherProgramsPortIsNamedAndTakenWhenItIsFree() throws IOException {
        try (var other = new ServerSocket(PORT, 1, InetAddress.getByName(HOST))) {
            setUp();
            await(() -> upkeep.waiting().stream()
                    .anyMatch(each -> each.what().equals("port " + PORT + "/tcp")
                            && each.why().contains("the port is in use by another program on this host")));
            assertThat(other.isBound()).isTrue();
        }
        await(() -> upkeep.waiting().isEmpty());
        assertThat(serve().listener().isBound()).isTrue();
    }

    @Test
    void portsComeAndGoWhileTheServiceStays() throws IOException {
        setUp();
        Web web = serve();
        int second = PORT + 1;
        var change = new PublishedChange(
                PublishedPort.parse(HOST + ":" + second + ":80"), PublishedPort.parse(PORT + ":80"));
        try (Pair _ = connect(web)) {
            assertThat(published(ask(client -> client.send(UpdateService.of(null, "WEB", change, null)))))
                    .isEqualTo(HOST + ":" + second + "->80/tcp");
            await(() -> !isOpen());
        }
        assertThatThrownBy(() -> ask(client -> client.send(UpdateService.of(null, "web", change, null))))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("service \"web\" does not publish " + PORT + ":80/tcp (published: " + HOST);
    }
}
