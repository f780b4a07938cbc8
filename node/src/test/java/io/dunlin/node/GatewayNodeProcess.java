package io.dunlin.node;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a node with a gateway in a separate process. All its threads are in the host's namespace, so no socket can reach
 * the machine's real network. Workload {@code w1} may use the gateway, {@code w2} on the same network may not,
 * {@code w3} may unless it has another default route, and {@code c1} is on an internal network.
 */
final class GatewayNodeProcess implements AutoCloseable {
    private static final String READY = "ready";
    private static final String REFUSED = "refused: ";
    private static final String HEARD = "heard: ";
    private static final String GUARD = "guard";
    private static final String DENIED = "denied: ";
    private static final int PORT = 9001;

    private final Process process;
    private final BufferedReader output;
    private final PrintWriter input;

    private GatewayNodeProcess(Process process) {
        this.process = process;
        this.output = process.inputReader(StandardCharsets.UTF_8);
        this.input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    }

    /**
     * Runs until standard input is closed.
     *
     * @param arguments the node's address, its name server, and the namespaces of w1, w2, w3 and c1
     */
    public static void main(String[] arguments) throws IOException {
        var upstream = UpstreamConfig.of(List.of(IpAddress.parse(arguments[1])));
        var node = OverlayNode.start(
                NodeConfig.named("n1").dataPath(arguments[0]).names(NamesConfig.DEFAULT.upstream(upstream)));
        OverlayNetwork backend = node.network(
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64"));
        backend.attach(endpoint("w1", arguments[2]), EndpointOptions.DEFAULT.gateway());
        backend.attach(endpoint("w2", arguments[3]).route("0.0.0.0/0").route("::/0"));
        backend.attach(endpoint("w3", arguments[4]), EndpointOptions.DEFAULT.gatewayUnlessRouted());
        OverlayNetwork closed = node.network(
                NetworkSpec.named("closed").vni(4097).subnet("10.1.0.0/24").internal());
        try {
            closed.attach(endpoint("c1", arguments[5]), EndpointOptions.DEFAULT.gateway());
        } catch (IllegalArgumentException e) {
            System.out.println(e.getMessage());
        }
        closed.attach(endpoint("c1", arguments[5]).route("0.0.0.0/0"));
        try {
            backend.attach(EndpointSpec.named("own"), EndpointOptions.DEFAULT.gateway());
        } catch (IllegalArgumentException e) {
            System.out.println(e.getMessage());
        }
        Endpoint app = backend.attach(EndpointSpec.named("app").sockets(), EndpointOptions.DEFAULT.gateway());
        System.out.println(READY);
        var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println(
                    switch (line) {
                        case "" -> REFUSED + node.stats().drops().getOrDefault(DropReason.OUTSIDE_REFUSED, 0L);
                        case GUARD -> guard(backend);
                        case DENIED -> DENIED + backend.policies().denied("db");
                        default -> HEARD + firstLine(app, line);
                    });
        }
        node.close();
    }

    private static String guard(OverlayNetwork backend) {
        backend.policies().set("db", AccessPolicy.allowFrom("nobody"));
        backend.services().assign("w1", List.of("db"));
        return GUARD;
    }

    /** Returns the first line that an external server sends to a socket of this process. */
    private static String firstLine(Endpoint app, String host) throws IOException {
        try (Socket socket = app.socketFactory().createSocket(host, PORT);
                var reader =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
            return String.valueOf(reader.readLine());
        }
    }

    private static EndpointSpec endpoint(String name, String namespace) {
        return EndpointSpec.named(name).namespace(namespace).device("eth0");
    }

    static GatewayNodeProcess start(NamespaceLab lab, String host, String address, String nameServer) {
        var started = new GatewayNodeProcess(JavaProgram.start(
                lab,
                host,
                GatewayNodeProcess.class,
                address,
                nameServer,
                lab.path("w1").toString(),
                lab.path("w2").toString(),
                lab.path("w3").toString(),
                lab.path("c1").toString()));
        JavaProgram.await(started.output, "endpoint \"c1\": network \"closed\" is internal");
        JavaProgram.await(started.output, "endpoint \"own\" is in the node's own network namespace");
        JavaProgram.await(started.output, READY);
        return started;
    }

    /** Returns the number of packets that the egress policy rejected. */
    long refused() {
        input.println();
        return Long.parseLong(JavaProgram.await(output, REFUSED));
    }

    /** Gives {@code w1} access rules that allow no client. */
    void guard() {
        input.println(GUARD);
        var _ = JavaProgram.await(output, GUARD);
    }

    /** Returns the number of packets that the access rules of {@code w1} denied. */
    long denied() {
        input.println(DENIED);
        return Long.parseLong(JavaProgram.await(output, DENIED));
    }

    /** Returns the number of sockets that the process has open. */
    long sockets() {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", String.valueOf(process.pid()), "fd"))) {
            return descriptors.filter(GatewayNodeProcess::isSocket).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException e) {
            return false; // closed since it was listed
        }
    }

    /** Returns the first line that an external server on port 9001 sends to an endpoint without a device. */
    String readGreeting(String host) {
        input.println(host);
        return JavaProgram.await(output, HEARD);
    }

    /** Closes the node and waits for the process to exit. */
    @Override
    public void close() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.onExit().join();
    }
}
