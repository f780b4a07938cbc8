package io.dunlin.overlay.seeds;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.StreamCodec;
import io.dunlin.gossip.wire.internal.StreamFramer;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Asks a gossip member questions without joining its cluster. A node that joined under a name in use would overwrite
 * the announcements of the rightful owner, so the name is checked this way first. Thread-safe.
 *
 * @param config provides the cluster's key and label
 * @param source the local address to connect from, or empty to let the routing table decide
 */
record MemberQuery(GossipConfig config, Optional<InetAddress> source) {
    /** Long enough for one retransmission of the SYN. */
    private static final int CONNECT_MILLIS = 1500;

    /** A member that has not begun to respond after this time is overdue. It may be paused. */
    static final int OVERDUE_MILLIS = 1000;

    /** Together with the time until it is overdue, a member gets as long as gossip's own calls allow it. */
    private static final int READ_MILLIS = 9000;

    private static final int FIRST_BUFFER = 4096;

    /** The outcome of asking for the member list. */
    sealed interface Answer {
        /** The member at {@code seed} has sent its list to this host's address {@code source}. */
        record Members(InetSocketAddress seed, InetAddress source, List<Message.NodeState> all) implements Answer {}

        /** A member has refused this node's key or label. */
        record Refused() implements Answer {}

        /** Something has responded, but not with a list. It may be a member that has another key, or another program. */
        record Unintelligible() implements Answer {}

        /**
         * Something has accepted the connection, and ended it without a response. That is how a proxy, such as a service mesh's
         * or Docker's, reports that nothing listens behind it.
         */
        record Closed() implements Answer {}

        /** Something accepts connections, but does not respond, like a member that is paused. */
        record Unresponsive() implements Answer {}

        /** A member accepts this node's key on a link, through its TLS port or a proxy. It has sent no list. */
        record Linked(HostPort seed, InetAddress source) implements Answer {}

        /** A member of a swarm listens at the address. */
        record Swarm() implements Answer {}

        /** A running member has this node's name. */
        record NameInUse(String reason) implements Answer {}

        /** A member of a cluster with another name is at the address. */
        record OtherCluster(String reason) implements Answer {}

        /** Nothing responds at the address. */
        record Unreachable(String reason) implements Answer {}
    }

    /**
     * Requests the member list with a push/pull exchange in which this side has no members.
     *
     * @param overdue runs if the response is late, after which the wait continues
     */
    Answer members(InetSocketAddress seed, Runnable overdue) {
        BooleanSupplier waitsOn = () -> {
            overdue.run();
            return true;
        };
        try (Socket socket = connect(seed)) {
            try {
                return call(socket, new Message.PushPull(false, List.of(), Bytes.EMPTY), waitsOn)
                                instanceof Message.PushPull state
                        ? new Answer.Members(seed, socket.getLocalAddress(), state.nodes())
                        : new Answer.Unintelligible();
            } catch (SocketTimeoutException _) {
                return new Answer.Unresponsive();
            } catch (IOException _) {
                return new Answer.Closed();
            } catch (ProtocolException _) {
                return new Answer.Unintelligible();
            }
        } catch (IOException e) {
            return new Answer.Unreachable(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether the member responds in time at its address. A process with another name ignores the ping. */
    boolean isRunning(Message.NodeState member) {
        if (StandInAddress.is(IpAddress.of(member.address().getAddress()).high())) {
            return member.state() == Message.State.ALIVE; // It cannot be dialed, so only the other members can tell.
        }
        try (Socket socket = connect(member.address())) {
            return call(socket, new Message.Ping(1, member.name(), Message.Source.UNKNOWN), () -> false)
                    instanceof Message.Ack;
        } catch (IOException | ProtocolException _) {
            return false;
        }
    }

    private Socket connect(InetSocketAddress address) throws IOException {
        var socket = new Socket(Proxy.NO_PROXY);
        try {
            if (source.isPresent()) {
                socket.bind(new InetSocketAddress(source.get(), 0));
            }
            socket.connect(address, CONNECT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static InputStream awaitResponse(Socket socket, BooleanSupplier waitsOn) throws IOException {
        var in = new PushbackInputStream(socket.getInputStream());
        socket.setSoTimeout(OVERDUE_MILLIS);
        try {
            int first = in.read();
            if (first >= 0) {
                in.unread(first);
            }
        } catch (SocketTimeoutException e) {
            if (!waitsOn.getAsBoolean()) {
                throw e;
            }
        }
        socket.setSoTimeout(READ_MILLIS);
        return in;
    }

    /** Sends a request, and asks {@code waitsOn} whether to keep waiting if the response is overdue. */
    private Message call(Socket socket, Message request, BooleanSupplier waitsOn)
            throws IOException, ProtocolException {
        StreamCodec codec = new StreamCodec(config.label(), config.keyRing(), false, new SecureRandom())
                .withHeap(Runtime.getRuntime().maxMemory());
        socket.getOutputStream().write(codec.encode(request));
        InputStream in = awaitResponse(socket, waitsOn);
        StreamFramer framer = codec.newFramer();
        var buffer = new byte[FIRST_BUFFER];
        int filled = 0;
        int length = StreamFramer.INCOMPLETE;
        while (length == StreamFramer.INCOMPLETE && filled < StreamCodec.MAX_WRAPPED) {
            if (filled == buffer.length) {
                buffer = Arrays.copyOf(buffer, 2 * filled);
            }
            int read = in.read(buffer, filled, buffer.length - filled);
            if (read < 0) {
                break;
            }
            filled += read;
            length = framer.messageLength(buffer, filled);
        }
        if (filled == 0) {
            throw new EOFException("no response");
        }
        if (length < 0) {
            throw new ProtocolException("no complete response");
        }
        return codec.decodeReply(Arrays.copyOf(buffer, length));
    }
}
