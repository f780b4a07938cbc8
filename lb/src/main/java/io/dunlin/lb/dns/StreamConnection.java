package io.dunlin.lb.dns;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.util.Arrays;

/**
 * The state of one DNS-over-TCP connection served by {@link NameStreams}. It buffers unprocessed query bytes and
 * unacknowledged response bytes. Sequence numbers are compared modulo 2^32 (RFC 9293 section 3.4).
 */
final class StreamConnection {
    /** The maximum length of a query in bytes, including its length prefix. */
    static final int MAX_QUERY = 4096;

    /** The size of the length prefix of each message, in bytes (RFC 1035 section 4.2.2). */
    private static final int PREFIX = 2;

    private static final byte[] NOTHING = new byte[0];

    /** The workload that opened this connection, used to enforce the per-workload connection limit. */
    final Object owner;

    final IpAddress peer;
    final IpAddress gateway;
    final int port;
    final int vni;
    final int firstReceived;
    final int maxSegment;

    private final byte[] received = new byte[MAX_QUERY];
    private int receivedBytes;
    private int nextReceived;
    private boolean isFinReceived;

    private byte[] answer = NOTHING;
    private int acknowledged;
    private int nextSent;
    private int answerEnd;

    /** The peer's receive window, in bytes from the last acknowledged byte. */
    int window;
    /** The time at which the last packet was received. */
    long lastNanos;
    /** Whether a query is waiting for an upstream response. */
    boolean isAwaitingUpstream;
    /** Whether the peer has acknowledged our SYN. */
    private boolean isEstablished;

    /**
     * Creates a connection in response to the peer's SYN. The handshake is not yet complete.
     *
     * @param owner the workload whose connection limit the connection counts against
     * @param firstReceived the peer's initial sequence number
     * @param firstSent the local initial sequence number, which must be unpredictable
     * @param maxSegment the maximum payload of a segment to the peer, in bytes
     */
    StreamConnection(
            Object owner,
            IpAddress peer,
            int port,
            IpAddress gateway,
            int vni,
            int firstReceived,
            int firstSent,
            int maxSegment) {
        this.owner = owner;
        this.peer = peer;
        this.port = port;
        this.gateway = gateway;
        this.vni = vni;
        this.firstReceived = firstReceived;
        this.maxSegment = maxSegment;
        nextReceived = firstReceived + 1;
        acknowledged = firstSent;
        nextSent = firstSent + 1;
        answerEnd = nextSent;
    }

    boolean isFor(int network, IpAddress address, int peerPort) {
        return port == peerPort && vni == network && peer.equals(address);
    }

    boolean isEstablished() {
        return isEstablished;
    }

    int nextReceived() {
        return nextReceived;
    }

    int nextSent() {
        return nextSent;
    }

    /** Returns the free space in the receive buffer, in bytes. */
    int receiveWindow() {
        return MAX_QUERY - receivedBytes;
    }

    boolean isFinReceived() {
        return isFinReceived;
    }

    /** Processes an acknowledgment number. Returns false if it acknowledges data that was never sent. */
    boolean acknowledge(int number) {
        if (number - acknowledged < 0) {
            return true; // Ignore an old acknowledgment.
        }
        if (number - nextSent > 0) {
            return false;
        }
        acknowledged = number;
        if (isIdle()) { // The first ACK that reaches this point acknowledges the SYN and completes the handshake.
            isEstablished = true;
            answer = NOTHING;
        }
        return true;
    }

    /**
     * Schedules all unacknowledged data for retransmission. A retransmitted query from the peer indicates that the
     * response was lost.
     */
    void retransmit() {
        if (answer.length > 0) {
            nextSent = acknowledged;
        }
    }

    void receive(Memory memory, int at, int bytes) {
        int taken = Math.min(bytes, receiveWindow());
        memory.get(at, received, receivedBytes, taken);
        receivedBytes += taken;
        nextReceived += taken;
    }

    void receiveFin() {
        isFinReceived = true;
        nextReceived++;
    }

    /** Returns whether the peer has acknowledged all response data. */
    boolean isIdle() {
        return acknowledged == answerEnd;
    }

    /** Returns the length of the next query, 0 if it is incomplete, or a negative value if its length is invalid. */
    int queryLength() {
        if (receivedBytes < PREFIX) {
            return 0;
        }
        int length = (received[0] & 0xff) << 8 | received[1] & 0xff;
        if (length > MAX_QUERY - PREFIX || length == 0) {
            return -1;
        }
        return receivedBytes >= PREFIX + length ? length : 0;
    }

    /** Removes the next query from the receive buffer and returns it. */
    byte[] takeQuery() {
        int end = PREFIX + queryLength();
        byte[] query = Arrays.copyOfRange(received, PREFIX, end);
        System.arraycopy(received, end, received, 0, receivedBytes - end);
        receivedBytes -= end;
        return query;
    }

    /** Queues a response for sending. All earlier responses must have been acknowledged. */
    void answer(Memory message, int length) {
        answer = new byte[PREFIX + length];
        answer[0] = (byte) (length >>> 8);
        answer[1] = (byte) length;
        message.get(0, answer, PREFIX, length);
        answerEnd = nextSent + answer.length;
    }

    /** Returns the number of queued bytes that fit the peer's window, up to the given limit. */
    int sendable(int maxBytes) {
        int open = acknowledged + window - nextSent;
        return Math.max(0, Math.min(Math.min(answerEnd - nextSent, open), maxBytes));
    }

    /** Copies the next queued bytes into a packet and marks them as sent. */
    void send(Memory memory, int at, int bytes) {
        memory.put(at, answer, answer.length - (answerEnd - nextSent), bytes);
        nextSent += bytes;
    }
}
