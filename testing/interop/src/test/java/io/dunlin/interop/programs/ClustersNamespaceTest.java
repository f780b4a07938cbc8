package io.dunlin.interop.programs;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills the leader of a Kafka, a ZooKeeper and a Hazelcast cluster. {@link ThreeMemberCluster} has the steps. */
@Tag("slow")
class ClustersNamespaceTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void kafkaSurvivesTheLossOfItsController() throws IOException {
        runOnThreeHosts("Kafka", Set.of(9092, 9093));
    }

    @Test
    void hazelcastSurvivesTheLossOfItsOldestMember() throws IOException {
        runOnThreeHosts("Hazelcast", Set.of(5701));
    }

    @Test
    void zooKeeperOnOneHostSurvivesTheLossOfItsLeader() throws IOException {
        Host host = lab.namespaceHost("h1");
        Host clientHost = lab.namespaceHost("h2");
        Set<Integer> ports = Set.of(2181, 2888, 3888);
        var replication = UnderlayCapture.withinHost(lab, host, ports);
        var requests = UnderlayCapture.betweenHosts(lab, host, ports);

        new ThreeMemberCluster("ZooKeeper", List.of(host, host, host), clientHost).assertSurvivesTheLossOfItsLeader();

        replication.assertOnlyEncrypted(2 * ThreeMemberCluster.WRITTEN_BYTES);
        requests.assertOnlyEncrypted(2 * ThreeMemberCluster.WRITTEN_BYTES);
    }

    private void runOnThreeHosts(String product, Set<Integer> ports) throws IOException {
        List<Host> hosts = List.of(lab.namespaceHost("h1"), lab.namespaceHost("h2"), lab.namespaceHost("h3"));
        Host clientHost = lab.namespaceHost("h4");
        var capture = UnderlayCapture.betweenHosts(lab, clientHost, ports);

        new ThreeMemberCluster(product, hosts, clientHost).assertSurvivesTheLossOfItsLeader();

        // Each record is written, replicated and read.
        capture.assertOnlyEncrypted(3 * ThreeMemberCluster.WRITTEN_BYTES);
    }
}
