import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;

/**
 * Runs an idle embedded node with one endpoint on an encrypted network, until standard input is closed. The argument is
 * the node's number. Node 1 is the seed, and 0 starts no node, which shows what the JVM itself uses.
 */
void main(String[] arguments) throws Exception {
    int number = Integer.parseInt(arguments[0]);
    try (OverlayNode node = number == 0 ? null : start("node" + number, "127.0.156." + number)) {
        if (node != null) {
            node.network(NetworkSpec.named("lab").encrypted()).attach(EndpointSpec.named("app" + number).sockets());
        }
        IO.println("ready");
        IO.readln();
    }
}

OverlayNode start(String name, String address) throws IOException {
    var gossip = GossipConfig.named(name).listen(address).encrypted(KeyRing.of("k".repeat(32).getBytes())).join("127.0.156.1");
    return OverlayNode.start(NodeConfig.named(name).dataPath(address).underlayMtu(1500).gossip(gossip));
}
