package io.dunlin.examples;

import io.dunlin.node.EndpointSpec;
import io.dunlin.overlay.Overlay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;

/**
 * Attaches a TUN device in the host's network namespace to an encrypted network, so that every program on the host can
 * reach the overlay. Run it as root on two or more hosts, with the same key from {@code overlay-node keys create}:
 * <pre>{@code
 * java --enable-native-access=ALL-UNNAMED -cp overlay-node.jar io.dunlin.examples.NodeWithTun host1 cluster.key
 * java --enable-native-access=ALL-UNNAMED -cp overlay-node.jar io.dunlin.examples.NodeWithTun host2 cluster.key 192.168.39.1
 * }</pre>
 */
public final class NodeWithTun {
    private NodeWithTun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 2) {
            throw new IllegalArgumentException("usage: NodeWithTun NAME KEY_FILE [ADDRESS_TO_JOIN...]");
        }
        try (var overlay = Overlay.named(arguments[0])
                .keyFile(Path.of(arguments[1]))
                .join(Arrays.copyOfRange(arguments, 2, arguments.length))
                .start()) {
            var here = overlay.network()
                    .attach(EndpointSpec.named(arguments[0] + "-tun").device("dunlin0"));
            System.out.println(
                    here.spec().device() + " is up with " + here.spec().addresses() + "; press Ctrl-C to stop");
            new CountDownLatch(1).await(); // the kernel deletes the device when the process exits
        }
    }
}
