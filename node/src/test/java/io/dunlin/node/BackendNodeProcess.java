package io.dunlin.node;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;

/**
 * Runs a node in a separate process, so that a test can kill it. Its one endpoint is a backend of the service "web".
 */
final class BackendNodeProcess {
    private static final String READY = "ready";

    private BackendNodeProcess() {}

    /**
     * Runs until the process is killed or its parent exits.
     *
     * @param arguments name, data-path address, seed, endpoint's name, its address, its namespace
     */
    public static void main(String[] arguments) throws IOException {
        var node = OverlayNode.start(NodeConfig.named(arguments[0])
                .plaintext()
                .dataPath(arguments[1])
                .gossip(GossipConfig.named(arguments[0])
                        .listen(arguments[1])
                        .profile(Profile.local())
                        .join(arguments[2])));
        node.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"))
                .attach(EndpointSpec.named(arguments[3])
                        .service("web")
                        .address(arguments[4])
                        .namespace(arguments[5])
                        .device("eth0"));
        System.out.println(READY);
        int end = System.in.read(); // blocks, because the parent never writes
        node.close();
        System.exit(end);
    }

    /** Starts the process and waits until its endpoint is attached. */
    static Process start(
            NamespaceLab lab, String host, String name, String dataPath, String seed, String workload, String address) {
        Process process = JavaProgram.start(
                lab,
                host,
                BackendNodeProcess.class,
                name,
                dataPath,
                seed,
                workload,
                address,
                lab.path(workload).toString());
        JavaProgram.await(process.inputReader(), READY);
        return process;
    }
}
