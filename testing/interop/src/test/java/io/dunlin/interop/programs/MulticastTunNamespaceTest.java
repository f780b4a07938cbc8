package io.dunlin.interop.programs;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs JGroups and Hazelcast without address settings, behind the TUN devices of three hosts in an encrypted multicast
 * network. The members' namespaces have no other device, so everything that they exchange crosses the overlay.
 */
@Tag("slow")
class MulticastTunNamespaceTest {
    @RegisterExtension
    static final Lab LAB = new Lab();

    private static final List<Host> WORKLOADS = new ArrayList<>();

    @BeforeAll
    static void startNodes() {
        var network = new EncryptedNetwork();
        String seed = "";
        for (int number = 1; number <= 3; number++) {
            Host host = LAB.namespaceHost("h" + number);
            Host workload = LAB.workloadHost("member" + number);
            Path file = host.write("node.yaml", """
                    node: %s
                    dataPath: {address: %s}
                    gossip: {keyFile: %s, join: [%s]}
                    networks:
                      - name: backend
                        subnets: [10.0.9.0/24]
                        encrypted: true
                        multicast: true
                        endpoints:
                          - {name: %s, namespace: %s}
                    """.formatted(
                            host.name(),
                            host.address(),
                            network.keyFile(host),
                            seed,
                            workload.name(),
                            LAB.namespaces().path(workload.name())));
            Child node = host.overlayNode("run", "--config", file.toString())
                    .asRoot()
                    .start();
            node.awaitLine("node " + host.name() + " is ready");
            seed = seed.isEmpty() ? host.address() : seed;
            WORKLOADS.add(workload);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jgroups", "hazelcast"})
    void threeMembersFindEachOtherByMulticast(String product) {
        var cluster = new MulticastCluster(product, WORKLOADS, (_, java) -> java);

        cluster.assertFormsAndDelivers("10.0.9.");

        cluster.kill();
    }
}
