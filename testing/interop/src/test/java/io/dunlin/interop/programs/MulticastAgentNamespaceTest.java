package io.dunlin.interop.programs;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs JGroups and Hazelcast without address settings under the agent, on three hosts. The hosts' own network carries
 * multicast too, so a capture shows that the members did not find each other there.
 */
@Tag("slow")
class MulticastAgentNamespaceTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @ParameterizedTest
    @CsvSource({"jgroups, 45588", "hazelcast, 54327"})
    void threeMembersFindEachOtherByMulticast(String product, int multicastPort) throws IOException {
        Host first = lab.namespaceHost("h1");
        List<Host> hosts = List.of(first, lab.namespaceHost("h2"), lab.namespaceHost("h3"));
        // JGroups prefers an interface with this name to any other.
        lab.namespaces().ip("h3", "link", "add", "eth0", "up", "type", "veth", "peer", "name", "eth1");
        lab.namespaces().ip("h3", "link", "set", "eth1", "up");
        lab.namespaces().ip("h3", "address", "add", "172.31.0.3/24", "dev", "eth0");
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(multicastPort));

        var cluster = new MulticastCluster(
                product, hosts, (host, java) -> java.agent(network.options(host.name(), host, first) + ",multicast"));

        cluster.assertFormsAndDelivers("10.");
        capture.assertOnlyEncrypted(100_000);
    }
}
