package io.dunlin.node;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a node in a separate process, so that a test can kill it. The VNI, subnets and endpoint addresses are allocated
 * automatically.
 */
final class AllocatingNodeProcess {
    private static final String ADDRESSES = "addresses ";

    private final Process process;
    private final List<IpAddress> addresses;

    private AllocatingNodeProcess(Process process, List<IpAddress> addresses) {
        this.process = process;
        this.addresses = addresses;
    }

    /**
     * Runs until the process is killed or its parent exits.
     *
     * @param arguments name, data-path address, seed, state file, endpoint's namespace
     */
    public static void main(String[] arguments) throws IOException {
        var node = OverlayNode.start(NodeConfig.named(arguments[0])
                .plaintext()
                .dataPath(arguments[1])
                .pools(PoolsConfig.DEFAULT
                        .ranges(IpamConfig.defaults().pool("fd00::/48", 64))
                        .stateFile(Path.of(arguments[3])))
                .gossip(GossipConfig.named(arguments[0]).listen(arguments[1]).join(arguments[2])));
        var endpoint = node.network(NetworkSpec.named("backend"))
                .attach(EndpointSpec.named("web").namespace(arguments[4]).device("eth0"));
        System.out.println(ADDRESSES
                + endpoint.spec().addresses().stream().map(IpAddress::toString).collect(Collectors.joining(" ")));
        int end = System.in.read(); // blocks, because the parent never writes
        node.close();
        System.exit(end);
    }

    /** Starts the process and waits until its endpoint is attached. */
    static AllocatingNodeProcess start(
            NamespaceLab lab, String host, String name, String dataPath, String seed, Path state, String workload) {
        Process process = JavaProgram.start(
                lab,
                host,
                AllocatingNodeProcess.class,
                name,
                dataPath,
                seed,
                state.toString(),
                lab.path(workload).toString());
        String[] addresses = JavaProgram.await(process.inputReader(), ADDRESSES).split(" ");
        return new AllocatingNodeProcess(
                process, Stream.of(addresses).map(IpAddress::parse).toList());
    }

    /** Returns the endpoint's IPv4 and IPv6 addresses, in that order. */
    List<IpAddress> addresses() {
        return addresses;
    }

    /** Kills the process with SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }
}
