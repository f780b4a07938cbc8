package io.dunlin.compatibility.cluster;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.KeysStatus;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.OverlayService;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.ServiceSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Collectors;

/**
 * A program that embeds a node, as a user of a release would write it. {@code MixedClusterTest} compiles it against
 * that release, and runs it with both the release's jars and the current ones, so it may use only the API of the newest
 * release. {@code add-release} uses it to create the state files of a new release.
 *
 * <p>The program reads one command per line, responds with one line each, and exits at the end of its input.
 */
final class ClusterNode {
    private static final RotationConfig QUICK =
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(2), Duration.ofMillis(300), Duration.ofSeconds(1));

    private ClusterNode() {}

    /**
     * Runs a node until the end of the standard input.
     *
     * @param arguments the name, the address, a seed or "none", and the directory for gossip.key and the state files
     */
    public static void main(String[] arguments) throws Exception {
        String name = arguments[0];
        Path state = Path.of(arguments[3]);
        GossipConfig gossip = GossipConfig.named(name)
                .listen(arguments[1])
                .profile(Profile.local())
                .encrypted(KeyRing.of(Base64.getDecoder()
                        .decode(Files.readString(state.resolve("gossip.key")).strip())));
        NodeConfig config = NodeConfig.named(name)
                .dataPath(arguments[1])
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(arguments[2].equals("none") ? gossip : gossip.join(arguments[2]))
                .keys(new KeysConfig(QUICK, state.resolve(name + ".ring")))
                .pools(PoolsConfig.DEFAULT
                        .ranges(IpamConfig.of().pool("10.20.0.0/16", 26).pool("10.30.0.0/16", 26))
                        .stateFile(state.resolve(name + ".pools")));
        try (OverlayNode node = OverlayNode.start(config)) {
            OverlayNetwork network = node.network(NetworkSpec.named("backend").encrypted());
            Endpoint endpoint = network.attach(
                    EndpointSpec.named(name + ".web").service("web").inMemory());
            OverlayService service = network.service(ServiceSpec.named("web").port(80));
            node.network(NetworkSpec.named("storage").encrypted())
                    .attach(EndpointSpec.named(name + ".db").inMemory());
            System.out.println("> ready");
            BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = questions.readLine(); line != null; line = questions.readLine()) {
                System.out.println("> " + answer(line.split(" ", -1), node, network, endpoint, service));
            }
        }
        System.exit(0);
    }

    private static String answer(
            String[] question, OverlayNode node, OverlayNetwork network, Endpoint endpoint, OverlayService service)
            throws IOException, InterruptedException {
        return switch (question[0]) {
            case "network" -> network.vni() + " " + network.spec().subnets() + " " + service.vips();
            case "address" -> endpoint.spec().addresses().getFirst().toString();
            case "backends" ->
                network.services().status("web").orElseThrow().backends().stream()
                        .map(backend -> backend.name() + " " + backend.state())
                        .sorted()
                        .collect(Collectors.joining(", "));
            case "keys" -> {
                KeysStatus keys = node.keys().orElseThrow();
                yield keys.epoch() + " " + keys.peers() + " " + keys.waitingFor();
            }
            case "rotate" -> {
                node.rotateKeys();
                yield "asked for";
            }
            case "write" ->
                String.valueOf(
                        endpoint.packets().write(ByteBuffer.wrap(HexFormat.of().parseHex(question[1]))));
            case "read" -> {
                ByteBuffer packet = ByteBuffer.allocate(2048);
                endpoint.packets().read(packet, Duration.ofSeconds(Long.parseLong(question[1])));
                yield HexFormat.of().formatHex(packet.array(), 0, packet.position());
            }
            case "drops" -> node.stats().drops().toString();
            default -> throw new IllegalArgumentException(question[0]);
        };
    }
}
