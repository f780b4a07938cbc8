import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.*;

/** Balances curl's requests over three web servers, through TUN devices, encrypted VXLAN and a key rotation. */
void main() throws Exception {
    var backends = List.of("web1", "web2", "web3"); // examples/with-namespaces runs a server in each.
    byte[] key = SecureRandom.getSeed(32);
    try (var a = node("a", "127.0.0.1", key); var b = node("b", "127.0.0.2", key)) {
        var servers = a.network(NetworkSpec.named("shop"));
        var vip = servers.service(ServiceSpec.named("web").port(80)).vips().getFirst();
        for (String name : backends) servers.attach(EndpointSpec.named(name).service("web").namespace("/run/netns/" + name));
        var clients = b.network(NetworkSpec.named("shop"));
        clients.attach(EndpointSpec.named("client").namespace("/run/netns/client"));
        for (String name : backends) clients.peers().await(name, Duration.ofSeconds(30)).orElseThrow();
        IO.println("calling " + vip + " in " + clients.spec().subnets() + " for about 30 s, until the keys have rotated");
        var curl = new ProcessBuilder("ip", "netns", "exec", "client", "curl", "-sS", "--http1.0", vip + "/?[1-30]");
        var answers = new TreeMap<String, Integer>();
        for (int round = 0, afterRotation = 0; afterRotation < 10; round++) {
            if (round == 1) a.rotateKeys(); // Otherwise, the keys rotate every 12 hours.
            if (a.keys().filter(keys -> keys.epoch() > 1 && keys.waitingFor().isEmpty()).isPresent()) afterRotation++;
            curl.redirectErrorStream(true).start().inputReader().lines().forEach(line -> answers.merge(line, 1, Integer::sum));
        }
        IO.println("answers: " + answers);
    }
}

OverlayNode node(String name, String address, byte[] key) throws IOException {
    return OverlayNode.start(NodeConfig.named(name).dataPath(address)
            .gossip(GossipConfig.named(name).join("127.0.0.1").encrypted(KeyRing.of(key)))
            .pools(PoolsConfig.DEFAULT.ranges(IpamConfig.of().pool("10.20.0.0/16", 26))));
}
