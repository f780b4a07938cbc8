package io.dunlin.vxlan.io.linux;

import io.dunlin.vxlan.io.KernelRelease;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;

/**
 * Sends packets of a batch from one socket with as few and as large calls as the kernel takes: datagrams of one size to one peer, the
 * last of which may be shorter, become one message that the kernel or the network card cuts again (UDP_SEGMENT), and all messages one
 * sendmmsg(2). Nothing is copied: messages gather heads and payload from where they lie.
 *
 * <p>Belongs to one thread at a time; between {@link #begin} and {@link #flush} to one socket.
 */
final class DatagramSender {
    /** Bytes in one message: what fits one IPv4 packet. */
    private static final int MAX_BYTES = 65_507;

    /** A segment's head, and its payload. */
    private static final int PIECES_PER_DATAGRAM = 2;

    private static final int PIECES = 2048;

    /** The system call, or what stands for it in a test. */
    interface Call {
        /** As {@link SocketCalls#sendmmsg}. */
        int send(CallState state, int socket, long messages, int count, int flags);
    }

    private final CallState state = new CallState();
    private final Call call;
    private final MessageArray messages;
    private final boolean segmenting;
    private final int mostDatagrams;
    private final UncutPeers uncut = new UncutPeers();

    private int socket;

    // The messages so far; the last one may grow.
    private int count;
    private final int[] firstPiece = new int[MessageArray.CAPACITY + 1];
    private final int[] datagrams = new int[MessageArray.CAPACITY];
    /** Piece by piece, whose it is. */
    private final int[] packetOf = new int[PIECES];

    // Of the last one.
    private boolean mayGrow;
    private int size;
    private int bytes;
    private int ecn;

    /**
     * @param family of the sockets
     * @param port all datagrams go to
     * @param segmenting whether to use UDP_SEGMENT
     */
    DatagramSender(int family, int port, boolean segmenting) {
        this(family, port, segmenting, KernelRelease.here(), SocketCalls::sendmmsg);
    }

    DatagramSender(int family, int port, boolean segmenting, KernelRelease kernel, Call call) {
        this.mostDatagrams = kernel.mostDatagrams();
        this.call = call;
        this.messages = new MessageArray(family, port, PIECES);
        this.segmenting = segmenting;
    }

    boolean isSegmenting() {
        return segmenting;
    }

    /** From here on {@code socket} sends. */
    void begin(int socket) {
        this.socket = socket;
        reset();
    }

    private void reset() {
        count = 0;
        mayGrow = false;
        messages.pieces.clear();
    }

    /** Adds a packet, or all segments of one that is cut. What there is no room for any more is sent first. */
    void add(PacketBatch batch, int index) {
        if (!batch.isCut(index)) {
            addDatagram(batch, index, batch.length(index));
            addPiece(index, batch.address(index), batch.length(index));
            return;
        }
        long memory = batch.memory().address();
        int segments = batch.segments(index);
        if (mayGrow
                && (datagrams[count - 1] + segments > mostDatagrams || bytes + batch.totalLength(index) > MAX_BYTES)) {
            mayGrow = false; // what leaves in two messages arrives in two, and would become two super-packets there
        }
        if (batch.isSideBySide(index)) {
            addSideBySide(batch, index);
            return;
        }
        int headBytes = batch.headLength(index);
        int k = 0;
        while (k < segments) {
            int end = k + addDatagrams(batch, index, k, headBytes + batch.bodyLength(index, k));
            for (; k < end; k++) {
                addPiece(index, memory + batch.head(index, k), headBytes);
                addPiece(index, memory + batch.body(index, k), batch.bodyLength(index, k));
            }
        }
    }

    private void addSideBySide(PacketBatch batch, int index) {
        int k = 0;
        while (k < batch.segments(index)) {
            int length = batch.datagramLength(index, k);
            int added = addDatagrams(batch, index, k, length);
            extendPiece(index, batch.memory().address() + batch.datagram(index, k), added * length);
            k += added;
        }
    }

    /**
     * Makes room for segment {@code k}, and for as many behind it as fit the same message: all but the last are of one length, and need no look each.
     *
     * @return how many there is room for
     */
    private int addDatagrams(PacketBatch batch, int index, int k, int length) {
        addDatagram(batch, index, length);
        if (!mayGrow) {
            return 1;
        }
        int fitting = Math.min(mostDatagrams - datagrams[count - 1], (MAX_BYTES - bytes) / length);
        fitting = Math.min(fitting, messages.pieces.left() / PIECES_PER_DATAGRAM - 1);
        int more = Math.max(0, Math.min(fitting, batch.segments(index) - k - 2));
        datagrams[count - 1] += more;
        bytes += more * length;
        return 1 + more;
    }

    private void addPiece(int index, long address, int length) {
        packetOf[messages.pieces.count()] = index;
        messages.pieces.add(address, length);
    }

    /** The kernel copies one long piece sooner than many short ones. */
    private void extendPiece(int index, long address, int length) {
        int last = messages.pieces.count() - 1;
        boolean isOwn = last >= firstPiece[count - 1] && packetOf[last] == index;
        if (!isOwn || !messages.pieces.extendLast(address, length)) {
            addPiece(index, address, length);
        }
    }

    /** Begins a message, or goes on with the last one, so that a datagram's pieces can be added. */
    private void addDatagram(PacketBatch batch, int index, int length) {
        if (!mayGrow || !fitsLast(batch, index, length)) {
            endLast();
            if (count == MessageArray.CAPACITY || messages.pieces.left() < PIECES_PER_DATAGRAM) {
                flush(batch);
            }
            messages.setPeer(count, batch.peerHigh(index), batch.peerLow(index), batch.peerPort(index));
            firstPiece[count] = messages.pieces.count();
            datagrams[count] = 0;
            count++;
            size = length;
            bytes = 0;
            ecn = batch.ecn(index);
        }
        datagrams[count - 1]++;
        bytes += length;
        mayGrow = segmenting
                && length == size
                && length > 0
                && !uncut.contains(batch.peerHigh(index), batch.peerLow(index));
    }

    private boolean fitsLast(PacketBatch batch, int index, int length) {
        int peerOf = packetOf[firstPiece[count - 1]];
        return length <= size
                && length > 0 // the kernel cuts no datagram of no bytes off a message
                && datagrams[count - 1] < mostDatagrams
                && bytes + length <= MAX_BYTES
                && messages.pieces.left() >= PIECES_PER_DATAGRAM
                && batch.peerLow(index) == batch.peerLow(peerOf)
                && batch.peerHigh(index) == batch.peerHigh(peerOf)
                && batch.peerPort(index) == batch.peerPort(peerOf)
                && batch.ecn(index) == ecn;
    }

    /** All pieces of the last message are there. */
    private void endLast() {
        if (count > 0) {
            int last = count - 1;
            messages.setPieces(last, firstPiece[last], messages.pieces.count() - firstPiece[last]);
            messages.setControl(last, datagrams[last] > 1 ? size : 0, ecn);
            firstPiece[count] = messages.pieces.count();
        }
    }

    /**
     * Sends what was added. The kernel stops at the first message it does not take, and says why only when asked again from there on. A
     * full buffer is tried once more in each group: by then the device may have drained it; beyond that, dropping is what a congested
     * router does.
     */
    void flush(PacketBatch batch) {
        endLast();
        boolean triedAgain = false;
        int at = 0;
        while (at < count) {
            int sent = send(at, count - at);
            if (sent > 0) {
                at += sent;
            } else if (isFull(-sent) && !triedAgain) {
                triedAgain = true;
            } else {
                refused(batch, at, -sent);
                at++;
            }
        }
        reset();
    }

    /** @return messages the kernel took, or the negative of the errno */
    private int send(int message, int several) {
        int sent;
        do {
            sent = call.send(state, socket, messages.address(message), several, SocketCalls.MSG_DONTWAIT);
        } while (sent == -Errno.EINTR);
        return sent;
    }

    private void refused(PacketBatch batch, int message, int errno) {
        boolean mayBeCutting = errno == Errno.EIO || errno == Errno.EINVAL || errno == Errno.EMSGSIZE;
        if (datagrams[message] > 1 && mayBeCutting) {
            if (errno == Errno.EIO) {
                int index = packetOf[firstPiece[message]];
                uncut.add(batch.peerHigh(index), batch.peerLow(index));
            }
            sendOneByOne(batch, message);
            return;
        }
        for (int piece = firstPiece[message]; piece < firstPiece[message + 1]; piece++) {
            batch.drop(packetOf[piece], dropReason(errno));
        }
    }

    /** Sends the datagrams of a message by themselves, so that it is known which of them the kernel does not take. */
    private void sendOneByOne(PacketBatch batch, int message) {
        messages.setControl(message, 0, batch.ecn(packetOf[firstPiece[message]]));
        int end = firstPiece[message + 1];
        int piece = firstPiece[message];
        while (piece < end) {
            int index = packetOf[piece];
            if (batch.isSideBySide(index)) {
                sendPieceOneByOne(batch, message, piece);
                piece++;
                continue;
            }
            int count = batch.isCut(index) ? PIECES_PER_DATAGRAM : 1;
            messages.setPieces(message, piece, count);
            dropIfRefused(batch, index, send(message, 1));
            piece += count;
        }
    }

    /** The same for datagrams that make up one piece. */
    private void sendPieceOneByOne(PacketBatch batch, int message, int piece) {
        long at = messages.pieces.base(piece);
        long end = at + messages.pieces.length(piece);
        int stride = batch.datagramLength(packetOf[piece], 0);
        messages.setPieces(message, piece, 1);
        while (at < end) {
            int length = (int) Math.min(stride, end - at);
            messages.pieces.set(piece, at, length);
            dropIfRefused(batch, packetOf[piece], send(message, 1));
            at += length;
        }
    }

    private static void dropIfRefused(PacketBatch batch, int index, int sent) {
        if (sent < 0) {
            batch.drop(index, dropReason(-sent));
        }
    }

    private static boolean isFull(int errno) {
        return errno == Errno.EAGAIN || errno == Errno.ENOBUFS;
    }

    private static DropReason dropReason(int errno) {
        return switch (errno) {
            case Errno.EAGAIN, Errno.ENOBUFS -> DropReason.UNDERLAY_FULL;
            case Errno.EMSGSIZE -> DropReason.UNDERLAY_TOO_BIG;
            case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EADDRNOTAVAIL -> DropReason.UNDERLAY_UNREACHABLE;
            default -> DropReason.UNDERLAY_REFUSED;
        };
    }
}
