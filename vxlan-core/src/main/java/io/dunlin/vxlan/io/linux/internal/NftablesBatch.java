package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static io.dunlin.vxlan.io.linux.internal.NetlinkRequest.HEADER_SIZE;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;

/**
 * One nftables transaction for the IPv4 family: the kernel applies all of its messages or none (linux/netfilter/nfnetlink.h).
 * Not thread-safe.
 */
final class NftablesBatch implements AutoCloseable {
    static final int NFPROTO_IPV4 = 2;

    private static final int NFNL_SUBSYS_NFTABLES = 10;
    private static final short NFNL_MSG_BATCH_BEGIN = 16;
    private static final short NFNL_MSG_BATCH_END = 17;
    private static final short NLMSG_ERROR = 2;
    private static final int TYPE_OFFSET = 4;
    private static final int SEQUENCE_OFFSET = 8;
    private static final int MAX_BYTES = 8 << 10;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment memory = arena.allocate(MAX_BYTES, Long.BYTES);
    private final CallState state = new CallState();
    private int length;
    private int sequence;

    NftablesBatch() {
        append(NFNL_MSG_BATCH_BEGIN, 0, request -> request.netfilter(0, NFNL_SUBSYS_NFTABLES));
    }

    /** Appends a message of one of the {@code NFT_MSG_} types. */
    void add(int type, int flags, Consumer<NetlinkRequest> attributes) {
        append(
                (short) (NFNL_SUBSYS_NFTABLES << Byte.SIZE | type),
                flags,
                request -> attributes.accept(request.netfilter(NFPROTO_IPV4, 0)));
    }

    private void append(short type, int flags, Consumer<NetlinkRequest> body) {
        var request = new NetlinkRequest(memory.asSlice(length).asByteBuffer().order(ByteOrder.nativeOrder()));
        body.accept(request.begin(type, flags));
        length += request.end(++sequence);
    }

    /**
     * Sends the nftables transaction. The kernel processes it synchronously, so all acknowledgements are queued by the
     * time send(2) returns.
     *
     * @param socket a NETLINK_NETFILTER socket
     * @throws LinuxException with the first error that the kernel reports
     */
    void commit(int socket, String what, String object) throws LinuxException {
        int lastMessage = sequence;
        append(NFNL_MSG_BATCH_END, 0, request -> request.netfilter(0, NFNL_SUBSYS_NFTABLES));
        check(SocketCalls.send(state, socket, memory.address(), length, 0), what, object);
        ByteBuffer reply = memory.asByteBuffer().order(ByteOrder.nativeOrder());
        int firstError = 0;
        boolean isAcknowledged = false;
        int received;
        while ((received = SocketCalls.recv(state, socket, memory.address(), MAX_BYTES, SocketCalls.MSG_DONTWAIT))
                != -Errno.EAGAIN) {
            if (check(received, what, object) >= HEADER_SIZE + Integer.BYTES
                    && reply.getShort(TYPE_OFFSET) == NLMSG_ERROR) {
                firstError = firstError == 0 ? -reply.getInt(HEADER_SIZE) : firstError;
                isAcknowledged |= reply.getInt(SEQUENCE_OFFSET) == lastMessage;
            }
        }
        if (firstError != 0 || !isAcknowledged) {
            throw new LinuxException(what, object, firstError == 0 ? Errno.EPROTO : firstError);
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
