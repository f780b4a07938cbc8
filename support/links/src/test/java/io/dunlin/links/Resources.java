package io.dunlin.links;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.protocol.Preamble;
import io.dunlin.links.streams.TcpStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Closes what a test has opened, in reverse order. */
final class Resources implements AfterEachCallback {
    private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();

    /** Serves one connection of a test's server. */
    interface Service {
        void serve(Socket connection) throws IOException;
    }

    <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    /** Starts a server on loopback. A connection stays open until the service closes it or the test ends. */
    HostPort server(Service service) throws IOException {
        ServerSocket server = add(new ServerSocket(0, 50, LinkedMember.loopback()));
        inBackground(() -> {
            while (true) {
                Socket connection = add(server.accept());
                inBackground(() -> service.serve(connection));
            }
        });
        return new HostPort(LinkedMember.LOOPBACK, server.getLocalPort());
    }

    /** Returns a port that refuses connections, and that no other program can take during the test. */
    HostPort closedPort() throws IOException {
        Socket holder = add(new Socket());
        holder.bind(new HostPort(LinkedMember.LOOPBACK, 0).address());
        return new HostPort(LinkedMember.LOOPBACK, holder.getLocalPort());
    }

    Socket connect(HostPort target) throws IOException {
        Socket socket = add(new Socket(LinkedMember.loopback(), target.port()));
        socket.setSoTimeout((int) LinkedMember.TIMEOUT.toMillis());
        return socket;
    }

    /** Opens a link with the usual key, and then neither reads nor writes. */
    void deafPeer(HostPort member) throws IOException {
        var handshake = new Handshake("deaf", "", KeyRing.of(LinkedMember.key(1)), new SecureRandom(), () -> 0);
        var stream = new TcpStream(add(SocketChannel.open(member.address())));
        Preamble.request(stream, Preamble.Service.LINK);
        handshake.confirm(stream, handshake.dial(stream, 0));
    }

    interface Task {
        void run() throws IOException;
    }

    static void inBackground(Task task) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
            } catch (IOException _) {
                // The other end, or the end of the test, has closed the socket.
            }
        });
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (AutoCloseable each = open.poll(); each != null; each = open.poll()) {
            each.close();
        }
    }
}
