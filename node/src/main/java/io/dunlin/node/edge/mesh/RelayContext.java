package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.Evictions;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.nio.ByteBuffer;

/**
 * The resources that all TCP client connections of a published port share.
 *
 * @param loop the event loop for the client-facing host sockets
 * @param lane the network's lane in that loop
 * @param overlay the user-space socket stack for the backend connections
 * @param budget the memory limit for all connections of the network
 * @param responseBuffer a scratch buffer for short responses, guarded by the socket stack's lock
 * @param onEvicted reports that a stalled connection was reset to free memory
 */
record RelayContext(
        EventLoop loop,
        TaskLane lane,
        SocketStack overlay,
        BufferBudget budget,
        ByteBuffer responseBuffer,
        Runnable onEvicted) {
    private static final int MAX_INLINE_RESPONSE = 1 << 13;

    RelayContext(EventLoop loop, TaskLane lane, SocketStack overlay) {
        this(
                loop,
                lane,
                overlay,
                overlay.budget(),
                ByteBuffer.allocate(MAX_INLINE_RESPONSE),
                () -> Evictions.report(loop, "published ports"));
    }
}
