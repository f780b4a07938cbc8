package io.dunlin.cli;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Sends its input to a reader of {@code stream.py} through its own node's gateway, and returns without closing the node. Its
 * arguments are its address, the reader's address and port, and the file to create at the end.
 */
final class UploadingProgram {
    private UploadingProgram() {}

    public static void main(String[] arguments) throws IOException {
        OverlayNode node = OverlayNode.start(NodeConfig.named("program").dataPath(arguments[0]));
        Endpoint endpoint = node.network(NetworkSpec.named("back").subnet("10.9.0.0/24"))
                .attach(EndpointSpec.named("app").sockets(), EndpointOptions.DEFAULT.gateway());
        try (Socket socket = endpoint.socketFactory().createSocket(arguments[1], Integer.parseInt(arguments[2]))) {
            socket.getOutputStream().write('?');
            var _ = socket.getInputStream().read();
            System.in.transferTo(socket.getOutputStream());
        }
        Files.createFile(Path.of(arguments[3]));
    }
}
