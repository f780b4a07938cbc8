package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs nodes in this JVM, each in its host's namespace. This works because a socket belongs to the namespace of the
 * thread that opens it.
 */
final class Hosts implements AutoCloseable {
    private final NamespaceLab lab;
    private final List<OverlayNode> nodes = new ArrayList<>();

    /** Creates a lab with the given underlay MTU, in bytes. */
    Hosts(int underlayMtu) {
        lab = new NamespaceLab(underlayMtu);
    }

    /** Skips the test, with the reason, if namespaces or any of the programs are unavailable. */
    static void assumePossible(String... programs) {
        Optional<String> obstacle = NamespaceLab.obstacle(programs);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
    }

    /**
     * Skips the test unless the kernel answers 20 IPv4 echo requests on loopback from each CPU. Kernels have been seen
     * to stop answering after hours of tests (docs/adr/0009), which is unrelated to the code under test.
     */
    static void assumeKernelAnswersEcho() {
        String onEach = "for cpu in $(seq 0 $(($(nproc) - 1))); do"
                + " taskset -c $cpu ping -q -c20 -i0.01 -w1 127.0.0.1 || exit; done";
        boolean answers =
                Program.run(NamespaceLab.SHORT, List.of("bash", "-c", onEach)).status() == 0;
        Assumptions.assumeTrue(answers, "this machine's kernel answers no IPv4 echo request (ping 127.0.0.1)");
    }

    /**
     * Returns whether the address is reachable in both directions, by checking that a TCP connection to a closed port
     * is refused.
     */
    boolean reaches(String from, String address) {
        return lab.run(from, "timeout", "5", "bash", "-c", "exec 3<>/dev/tcp/" + address + "/9")
                .output()
                .contains("Connection refused");
    }

    NamespaceLab lab() {
        return lab;
    }

    OverlayNode start(String host, NodeConfig config) throws IOException {
        return start(host, config, NodeOptions.DEFAULT);
    }

    /** Starts a node. One without a key is plaintext, so only the networks that ask for it are encrypted. */
    OverlayNode start(String host, NodeConfig config, NodeOptions options) throws IOException {
        NodeConfig complete =
                config.gossip() == null || config.gossip().keyRing() == null ? config.plaintext() : config;
        OverlayNode node = NetworkNamespace.of(lab.path(host)).call(() -> OverlayNode.start(complete, options));
        nodes.add(node);
        return node;
    }

    /**
     * Starts capturing a host's underlay device to {@code file} and waits until tcpdump is listening. Its remaining
     * output, such as the drop count, is available from the process's input reader.
     *
     * @param filter a tcpdump filter expression; if empty, all packets are captured
     */
    Process capture(String host, Path file, String... filter) {
        var command = new ArrayList<>(List.of("tcpdump", "-Z", "root", "-U", "-B", "65536"));
        command.addAll(List.of("-i", NamespaceLab.UNDERLAY, "-w", file.toString()));
        command.addAll(List.of(filter));
        Process tcpdump = lab.start(host, command.toArray(String[]::new));
        assertThat(tcpdump.inputReader().lines().anyMatch(line -> line.contains("listening on")))
                .isTrue();
        return tcpdump;
    }

    /** Creates a workload namespace and attaches an endpoint with the device {@code eth0} to it. */
    Endpoint attach(OverlayNetwork network, String workload, String... addresses) throws IOException {
        lab.namespace(workload);
        var spec = EndpointSpec.named(workload)
                .namespace(lab.path(workload).toString())
                .device("eth0");
        for (String address : addresses) {
            spec = spec.address(address);
        }
        return network.attach(spec);
    }

    @Override
    public void close() throws IOException {
        try {
            for (OverlayNode node : nodes.reversed()) {
                node.close();
            }
        } finally {
            lab.close();
        }
    }
}
