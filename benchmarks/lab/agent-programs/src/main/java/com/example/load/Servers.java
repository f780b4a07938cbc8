package com.example.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;

/**
 * Runs Jetty on the given port of the wildcard address, sends an endless stream to clients of the next port, and serves
 * {@link ShortConnections} on the port after that.
 */
public final class Servers {
    /** The body's last byte occurs nowhere else in a response, so that the client need not parse HTTP. */
    static final byte LAST_BYTE = '!';

    private static final byte[] BODY = "Hello, world!".getBytes(US_ASCII);

    private Servers() {}

    public static void main(String[] arguments) throws Exception {
        int port = Integer.parseInt(arguments[0]);
        var jetty = new Server(port);
        jetty.setHandler(new Handler.Abstract.NonBlocking() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                response.write(true, ByteBuffer.wrap(BODY), callback);
                return true;
            }
        });
        jetty.start();
        ShortConnections.serve(port + 2);
        try (var listener = ServerSocketChannel.open().bind(new InetSocketAddress(port + 1))) {
            System.out.println("ready");
            while (true) {
                stream(listener.accept());
            }
        }
    }

    private static void stream(SocketChannel accepted) {
        ByteBuffer data = ByteBuffer.allocateDirect(Clients.CHUNK);
        try (accepted;
                var selector = Selector.open()) {
            accepted.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            while (true) {
                if (accepted.write(data.clear()) < data.capacity()) {
                    selector.select(key -> {});
                }
            }
        } catch (IOException e) {
            // The client ends the stream by closing its channel.
        }
    }
}
