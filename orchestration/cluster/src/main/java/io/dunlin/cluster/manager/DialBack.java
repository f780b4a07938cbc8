package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.Role;
import io.dunlin.common.threads.BlockingThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;

/**
 * Checks that a node can be dialed before it joins as a manager. The other managers could never send it the Raft log,
 * yet it would count toward the quorum.
 *
 * <ol>
 *   <li>The node asks which role its token grants. A worker needs no check.
 *   <li>It listens on its managers' port, and sends its address and a nonce to the manager.
 *   <li>The manager connects and expects to read the nonce, because a private address may lead to another host. It sends
 *       nothing.
 * </ol>
 *
 * <p>A request has the token, the host, the port (0 in the first step) and the nonce. The response has the role, and why
 * the check failed, or an empty string.
 */
final class DialBack {
    /** Long enough for two retransmissions of the SYN. */
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(20);
    private static final int NONCE_BYTES = 16;
    private static final int MAX_PORT = 65_535;

    private DialBack() {}

    /**
     * Runs the check on a node that is about to join.
     *
     * @throws JoinAbortedException if the token is a manager's, and the node cannot be dialed
     */
    static void check(Link manager, JoinToken token, InetSocketAddress listen, String advertise, SecureRandom random)
            throws IOException {
        var nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        if (call(manager, token, advertise, 0, nonce).constant(Role.class) != Role.MANAGER) {
            return;
        }
        ServerSocket server = listen(listen);
        int port = server.getLocalPort();
        Thread responder = BlockingThreads.builder().name("dunlin-dial-back").start(() -> respond(server, nonce));
        ByteReader response;
        try (server) {
            response = call(manager, token, advertise, port, nonce);
        } finally {
            awaitEnd(responder);
        }
        var _ = response.constant(Role.class);
        String failure = response.string();
        if (!failure.isEmpty()) {
            throw new JoinAbortedException(
                    "this node cannot be a manager, because the swarm cannot connect to it at " + advertise + " port "
                            + port
                            + " (" + failure + "). It is behind NAT or a firewall: join with the worker token, or make"
                            + " its ports reachable and give that address with --advertise-addr",
                    new IOException(failure));
        }
    }

    private static ServerSocket listen(InetSocketAddress address) throws IOException {
        var server = new ServerSocket();
        try {
            server.bind(address);
            return server;
        } catch (IOException e) {
            server.close();
            throw new JoinAbortedException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + ": " + e.getMessage(), e);
        }
    }

    /** The port is free for the manager only once the thread has returned from {@code accept}. */
    private static void awaitEnd(Thread responder) {
        try {
            responder.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static ByteReader call(Link manager, JoinToken token, String host, int port, byte[] nonce)
            throws IOException {
        byte[] request = new ByteWriter()
                .constant(RpcMethod.DIAL_BACK)
                .string(token.format())
                .string(host)
                .int32(port)
                .byteArray(nonce)
                .toBytes();
        return manager.call(request, RPC_TIMEOUT);
    }

    private static void respond(ServerSocket server, byte[] nonce) {
        while (!server.isClosed()) {
            try (Socket caller = server.accept()) {
                caller.getOutputStream().write(nonce);
            } catch (IOException _) {
                // The check has ended, or this caller has gone. If it was the manager, it reports the failure.
            }
        }
    }

    /** Serves the rest of a request on a manager, which has verified that its token grants the given role. */
    static byte[] serve(Role role, ByteReader in) {
        String host = in.string();
        int port = in.int32();
        byte[] nonce = in.byteArray();
        boolean isWanted = role == Role.MANAGER && port > 0 && port <= MAX_PORT;
        return new ByteWriter()
                .constant(role)
                .string(isWanted ? dial(new InetSocketAddress(host, port), nonce) : "")
                .toBytes();
    }

    private static String dial(InetSocketAddress address, byte[] nonce) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, (int) DIAL_TIMEOUT.toMillis());
            socket.setSoTimeout((int) DIAL_TIMEOUT.toMillis());
            return Arrays.equals(socket.getInputStream().readNBytes(NONCE_BYTES), nonce)
                    ? ""
                    : "another host has that address";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
