package io.dunlin.node.mesh;

import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.sockets.SocketHost;
import java.nio.ByteBuffer;

/**
 * What carries all clients of a port.
 *
 * @param sockets on the host's side
 * @param overlay on the backends' side
 * @param budget limits the memory of all connections of the node
 * @param answers room for short answers, which whoever has the overlay's lock may use
 */
record Passage(HostSockets sockets, SocketHost overlay, BufferBudget budget, ByteBuffer answers) {
    private static final int LONGEST_ANSWER = 1 << 13;

    Passage(HostSockets sockets, SocketHost overlay) {
        this(sockets, overlay, overlay.budget(), ByteBuffer.allocate(LONGEST_ANSWER));
    }
}
