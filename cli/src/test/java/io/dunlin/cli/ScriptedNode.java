package io.dunlin.cli;

import io.dunlin.node.local.LineChannel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A control socket that answers each request with a given text, and then closes the connection. */
final class ScriptedNode implements AutoCloseable {
    private final Path socket;
    private final ServerSocketChannel server;

    ScriptedNode(Path directory, UnaryOperator<String> replies) throws IOException {
        socket = directory.resolve("s");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Thread.ofVirtual().start(() -> serve(replies));
    }

    private void serve(UnaryOperator<String> replies) {
        while (server.isOpen()) {
            try (var client = new LineChannel(server.accept(), 1000)) {
                client.write(replies.apply(client.read().orElse("")));
            } catch (IOException _) {
                // The client has disconnected, or the test has closed the server.
            }
        }
    }

    String[] arguments(String line) {
        return (line + " --control " + socket).split(" ", -1);
    }

    MemoryCommands.Result run(String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments(line));
        return new MemoryCommands.Result(code, out.toString(), err.toString());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
