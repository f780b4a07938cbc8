package io.dunlin.node;

import java.io.IOException;
import java.nio.file.Path;

/** Runs a node with one network, one endpoint and one remote in a separate process, so that a test can kill it. */
final class NodeProcess {
    private static final String READY = "ready";

    private NodeProcess() {}

    /**
     * Runs until it is killed.
     *
     * @param arguments data-path address, endpoint's namespace, its address, remote's address, remote's VTEP
     */
    public static void main(String[] arguments) throws IOException {
        var node = OverlayNode.start(NodeConfig.named("killed").plaintext().dataPath(arguments[0]));
        var network = node.network(
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64"));
        network.remote(RemoteSpec.named("remote").address(arguments[3]).vtep(arguments[4]));
        network.attach(EndpointSpec.named("own")
                .address(arguments[2])
                .namespace(arguments[1])
                .device("eth0"));
        System.out.println(READY);
        int end = System.in.read(); // blocks until the process is killed or its parent exits
        node.close();
        System.exit(end);
    }

    /**
     * Returns the command line of the process. The node is ready once it prints a line that satisfies {@link #isReady}.
     */
    static String[] command(String dataPath, Path namespace, String address, String remote, String vtep) {
        return JavaProgram.command(NodeProcess.class, dataPath, namespace.toString(), address, remote, vtep);
    }

    static boolean isReady(String line) {
        return line.equals(READY);
    }
}
