import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import com.example.start.Echo;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.SocketFactory;

/**
 * A whole cluster in one JVM. Its arguments are the key file, the first three octets of the addresses, and the size. It
 * is the only program that uses the library, so it is run as a source file. Each line of its input is a command:
 *
 * <ul>
 *   <li>{@code call HOST MEMBER...} calls the host's echo from these members.
 *   <li>{@code get HOST} requests the host's page. Only {@code localhost} is not on the overlay.
 * </ul>
 */
public final class Members {
    private static final int SERVICES = 5;

    /**
     * Gossips as often as a JVM does. It probes rarely, because the members overload the machine while they agree on their
     * keys, and would declare one another failed.
     */
    private static final Profile PROFILE = new Profile(
            ofSeconds(10), ofSeconds(5), 3, 4, 2, 8, ofMillis(100), 3, ofSeconds(30), ofSeconds(6), ofSeconds(30), 4);

    private record Member(OverlayNetwork network, Endpoint endpoint) {
        Echo echo() {
            return new Echo(OverlaySelectorProvider.of(endpoint.socketHost()));
        }

        InetAddress resolve(String host) throws UnknownHostException {
            var addresses = network.services().zone().flatMap(zone -> zone.addressesOf(host));
            return InetAddress.ofLiteral(addresses.orElseThrow(() -> new UnknownHostException(host)).getFirst().toString());
        }
    }

    public static void main(String[] arguments) throws Exception {
        byte[] key = Base64.getDecoder().decode(Files.readString(Path.of(arguments[0])).strip());
        int size = Integer.parseInt(arguments[2]);
        var nodes = new ArrayList<OverlayNode>();
        var joins = new ArrayList<Future<Member>>();
        try (var threads = Executors.newFixedThreadPool(size)) {
            for (int i = 1; i <= size; i++) {
                int number = i;
                OverlayNode node = start(key, arguments[1], number);
                nodes.add(node);
                joins.add(threads.submit(() -> attach(node, number)));
                joins.getFirst().get(); // The first member creates the network.
            }
        }
        var members = new ArrayList<Member>();
        for (Future<Member> joined : joins) {
            members.add(joined.get());
        }
        while (nodes.stream().anyMatch(node -> node.keyProtection().size() < size - 1)) {
            Thread.sleep(200);
        }
        System.out.println("ready");
        for (var input = new Scanner(System.in); input.hasNextLine(); ) {
            run(members, input.nextLine().split(" "));
            System.out.println("done");
        }
    }

    /** Starts a node without waiting for its peers. One join after another would take many minutes. */
    private static OverlayNode start(byte[] key, String subnet, int number) throws IOException {
        String address = subnet + "." + number;
        GossipConfig gossip = GossipConfig.named("m" + number)
                .listen(address + ":7946")
                .profile(PROFILE)
                .encrypted(KeyRing.of(key.clone()))
                .seeds(number == 1 ? List.of() : List.of(new HostPort(subnet + ".1", 7946)));
        return OverlayNode.start(
                NodeConfig.named("m" + number).workers(1).dataPath(address).gossip(gossip),
                NodeOptions.DEFAULT.selfAssigning());
    }

    private static Member attach(OverlayNode node, int number) throws IOException, InterruptedException {
        while (number > 1 && node.pools().networks().isEmpty()) {
            Thread.sleep(500);
        }
        OverlayNetwork network = node.network(NetworkSpec.named("lab").subnet("10.79.0.0/18").encrypted());
        String service = "s" + number % SERVICES;
        network.service(ServiceSpec.named(service).vip("10.79.2." + (number % SERVICES + 1)));
        Endpoint endpoint = network.attach(EndpointSpec.named("m" + number).address("10.79.1." + number).service(service).sockets());
        var member = new Member(network, endpoint);
        member.echo().serve();
        return member;
    }

    private static void run(List<Member> members, String[] command) throws IOException {
        String host = command[1];
        if (command[0].equals("call")) {
            for (int i = 2; i < command.length; i++) {
                Member caller = members.get(Integer.parseInt(command[i]) - 1);
                caller.echo().call(caller.resolve(host), i % 2 == 0);
            }
        } else if (host.equals("localhost")) {
            get(SocketFactory.getDefault(), InetAddress.getLoopbackAddress());
        } else {
            Member caller = members.getLast();
            get(caller.endpoint().socketFactory(), caller.resolve(host));
        }
    }

    private static void get(SocketFactory sockets, InetAddress host) throws IOException {
        try (Socket socket = sockets.createSocket(host, 8080)) {
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            if (!response.endsWith("\r\n\r\nok")) {
                throw new IOException("unexpected response from " + host + ": " + response);
            }
        }
    }
}
