package io.dunlin.node;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * Runs a node in a separate process with its own resolv.conf, so that a test can kill it. One workload is attached to
 * {@code backend} and to the internal network {@code closed}; a second one only to {@code closed}.
 */
final class DnsNodeProcess {
    private static final String READY = "ready";

    private final Process process;

    private DnsNodeProcess(Process process) {
        this.process = process;
    }

    /**
     * Runs until the process is killed or standard input is closed.
     *
     * @param arguments the node's number, its data-path address, a seed, the endpoint's name, its namespace, and the
     *     second workload's namespace
     */
    public static void main(String[] arguments) throws IOException {
        String name = "n" + arguments[0];
        String host = String.valueOf(Integer.parseInt(arguments[0]) + 1);
        NodeConfig config = NodeConfig.named(name)
                .plaintext()
                .dataPath(arguments[1])
                .gossip(GossipConfig.named(name)
                        .listen(arguments[1])
                        .profile(Profile.local())
                        .join(arguments[2]));
        // A killed node keeps its names for the grace period.
        var node = OverlayNode.start(config, NodeOptions.DEFAULT.gracePeriod(Duration.ofSeconds(1)));
        node.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"))
                .attach(
                        endpoint(arguments).address("10.0.0." + host).device("eth0"),
                        EndpointOptions.DEFAULT.gateway());
        OverlayNetwork closed = node.network(
                NetworkSpec.named("closed").vni(4097).subnet("10.1.0.0/24").internal());
        closed.attach(endpoint(arguments).address("10.1.0." + host).device("eth1"));
        closed.attach(EndpointSpec.named("c" + arguments[0])
                .address("10.1.0.1" + host)
                .namespace(arguments[5])
                .device("eth0"));
        System.out.println(READY);
        int end = System.in.read(); // blocks, because the parent never writes
        node.close();
        System.exit(end + 1);
    }

    private static EndpointSpec endpoint(String[] arguments) {
        return EndpointSpec.named(arguments[3]).namespace(arguments[4]);
    }

    /**
     * Starts node {@code n} on host {@code hn} and waits until its workloads are attached. They are named after their
     * namespaces, {@code wn} and {@code cn}.
     */
    static DnsNodeProcess start(NamespaceLab lab, int number, String dataPath, String seed) {
        String workload = "w" + number;
        Process process = JavaProgram.start(
                lab,
                "h" + number,
                DnsNodeProcess.class,
                String.valueOf(number),
                dataPath,
                seed,
                workload,
                lab.path(workload).toString(),
                lab.path("c" + number).toString());
        JavaProgram.await(process.inputReader(), READY);
        return new DnsNodeProcess(process);
    }

    /** Kills the process with SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Closes the node and waits for the process to exit. */
    void stop() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.onExit().join();
    }
}
