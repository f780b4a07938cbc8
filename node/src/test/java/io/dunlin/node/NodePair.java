package io.dunlin.node;

import java.io.IOException;

/**
 * Two statically configured nodes with one workload each:
 * <pre>
 *   w1 [eth0 10.0.0.2, fd00::2]          w2 [eth0 10.0.0.3, fd00::3]
 *        |  TUN                               |  TUN
 *   h1 node a, 192.168.39.1 ---- bridge ---- h2 node b, 192.168.39.2
 * </pre>
 */
record NodePair(OverlayNode a, OverlayNode b, OverlayNetwork onA, OverlayNetwork onB) {
    static NodePair start(Hosts hosts, NetworkSpec network) throws IOException {
        hosts.lab().host("h1", "192.168.39.1/24").host("h2", "192.168.39.2/24");
        OverlayNode a = hosts.start("h1", NodeConfig.named("a").dataPath("192.168.39.1"));
        OverlayNode b = hosts.start("h2", NodeConfig.named("b").dataPath("192.168.39.2"));
        OverlayNetwork onA = a.network(network);
        OverlayNetwork onB = b.network(network);
        onA.remote(RemoteSpec.named("w2").address("10.0.0.3").address("fd00::3").vtep("192.168.39.2"));
        onB.remote(RemoteSpec.named("w1").address("10.0.0.2").address("fd00::2").vtep("192.168.39.1"));
        hosts.attach(onA, "w1", "10.0.0.2", "fd00::2");
        hosts.attach(onB, "w2", "10.0.0.3", "fd00::3");
        return new NodePair(a, b, onA, onB);
    }
}
