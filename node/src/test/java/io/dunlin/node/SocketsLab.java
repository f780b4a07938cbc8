package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;

/**
 * A lab with a deviceless endpoint in this JVM, and a workload that uses the kernel's TCP on another host:
 * <pre>
 *   app, this JVM's sockets                    w2: any program, Linux's TCP
 *         │ 10.0.0.2, fd00::2                         │ eth0, 10.0.0.3, fd00::3
 *   h1: node a, 192.168.39.1 ── switch ── h2: node b, 192.168.39.2
 * </pre>
 */
final class SocketsLab implements AutoCloseable {
    private final Hosts hosts = new Hosts(1500);
    private final Endpoint app;
    private final Endpoint workload;
    private final OverlayNetwork workloadNetwork;

    SocketsLab(boolean isEncrypted) throws IOException {
        try {
            hosts.lab().host("h1", "192.168.39.1/24").host("h2", "192.168.39.2/24");
            var spec =
                    NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");
            OverlayNode one = start("h1", 1);
            OverlayNode two = start("h2", 2);
            OverlayNetwork there = two.network(isEncrypted ? spec : spec.plaintext());
            workloadNetwork = there;
            workload = hosts.attach(there, "w2", "10.0.0.3", "fd00::3");
            app = one.network(isEncrypted ? spec : spec.plaintext())
                    .attach(EndpointSpec.named("app")
                            .address("10.0.0.2")
                            .address("fd00::2")
                            .sockets());
            Await.await(
                    () -> one.waitsFor() + " " + two.waitsFor(),
                    () -> one.waitsFor().isEmpty()
                            && two.waitsFor().isEmpty()
                            && one.networks().getFirst().peers().find("w2").isPresent()
                            && there.peers().find("app").isPresent());
        } catch (IOException | RuntimeException | Error e) {
            hosts.close();
            throw e;
        }
    }

    private OverlayNode start(String host, int number) throws IOException {
        String address = "192.168.39." + number;
        return hosts.start(
                host,
                NodeConfig.named(host)
                        .dataPath(address)
                        .gossip(GossipConfig.named(host)
                                .listen(address)
                                .profile(Profile.local())
                                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)))
                                .join("192.168.39.1")));
    }

    NamespaceLab lab() {
        return hosts.lab();
    }

    Endpoint app() {
        return app;
    }

    Endpoint workload() {
        return workload;
    }

    OverlayNetwork workloadNetwork() {
        return workloadNetwork;
    }

    @Override
    public void close() throws IOException {
        hosts.close();
    }
}
