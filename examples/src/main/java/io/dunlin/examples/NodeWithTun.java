package io.dunlin.examples;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;

/**
 * Runs a node whose endpoint is a TUN device in the host's network namespace, so that every program on the host can
 * reach the overlay. Run it as root on two or more hosts. On every host except the first, pass the first
 * host's address as the last argument:
 * <pre>{@code
 * java --enable-native-access=ALL-UNNAMED -cp overlay-node.jar io.dunlin.examples.NodeWithTun 192.168.39.1 10.0.0.2
 * java --enable-native-access=ALL-UNNAMED -cp overlay-node.jar io.dunlin.examples.NodeWithTun 192.168.39.2 10.0.0.3 192.168.39.1
 * ping 10.0.0.2
 * }</pre>
 */
public final class NodeWithTun {
    private NodeWithTun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 2 || arguments.length > 3) {
            throw new IllegalArgumentException("usage: NodeWithTun HOST_ADDRESS ENDPOINT_ADDRESS [ADDRESS_TO_JOIN]");
        }
        String name = arguments[0].replace(':', '-');
        var seeds = Arrays.copyOfRange(arguments, 2, arguments.length);
        try (var node =
                OverlayNode.start(NodeConfig.named(name).dataPath(arguments[0]).join(seeds))) {
            var net = node.network(NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24"));
            var here = net.attach(EndpointSpec.named(name).address(arguments[1]).device("dunlin0"));
            System.out.println(
                    here.spec().device() + " is up with " + here.spec().addresses() + "; press Ctrl-C to stop");
            new CountDownLatch(1).await(); // the kernel deletes the device when the process exits
        }
    }
}
