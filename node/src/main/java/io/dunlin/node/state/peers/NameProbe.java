package io.dunlin.node.state.peers;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.random.RandomGenerator;

/**
 * Detects that a node has been started twice. Before a node skips a gossip port that is in use, it pings its own name
 * there over TCP. Only a member with that name, label and key acknowledges the ping.
 */
public final class NameProbe {
    /** The timeout for connecting and for the response. A member that has another name closes the connection at once. */
    private static final int TIMEOUT_MILLIS = 2000;

    private static final int MAX_RESPONSE = 1024;
    private static final long SEQUENCE = 1;

    private NameProbe() {}

    /**
     * Returns whether a member with the configured name is running at the configured listen address.
     *
     * @param nonces an unpredictable random source
     */
    public static boolean isRunning(GossipConfig config, RandomGenerator nonces) {
        var codec = new StreamCodec(config.label(), config.keyRing(), false, nonces).withProtocol(config.protocol());
        // Naming itself as the sender keeps another member from logging the ping as misdirected.
        var source = new Message.Source(null, config.name());
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            InetAddress listen = InetAddress.getByName(config.listen().host());
            InetAddress host = listen.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : listen;
            socket.connect(new InetSocketAddress(host, config.listen().port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(codec.encode(new Message.Ping(SEQUENCE, config.name(), source)));
            byte[] response = socket.getInputStream().readNBytes(MAX_RESPONSE);
            return response.length > 0 && codec.decodeReply(response) instanceof Message.Ack;
        } catch (IOException | ProtocolException e) {
            return false; // Another program, or a member of another cluster, has the port.
        }
    }
}
