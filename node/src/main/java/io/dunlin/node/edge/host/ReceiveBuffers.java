package io.dunlin.node.edge.host;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.vxlan.io.linux.internal.ForeignSockets;
import io.dunlin.vxlan.io.linux.internal.Linux;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** Enlarges the receive buffers of relayed UDP sockets, so that they lose no burst that the workload's own would hold. */
public final class ReceiveBuffers {
    private static final PrintableLog LOG = PrintableLog.of(ReceiveBuffers.class);

    /** The kernel takes this memory only while datagrams wait, and net.ipv4.udp_mem limits the total. */
    private static final int BYTES = 4 << 20;

    private ReceiveBuffers() {}

    /** Enlarges a bound channel's buffer as far as the process may. */
    public static void enlarge(DatagramChannel channel) {
        enlarge(channel, BYTES);
    }

    static void enlarge(DatagramChannel channel, int bytes) {
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, bytes); // The kernel caps this at net.core.rmem_max.
            if (!has(channel, bytes) && Linux.isAvailable()) {
                ForeignSockets.forceReceiveBuffer(
                        (InetSocketAddress) channel.getLocalAddress(), bytes, () -> has(channel, bytes));
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("{} keeps a receive buffer of less than {} bytes", channel, bytes, e);
        }
    }

    private static boolean has(DatagramChannel channel, int bytes) {
        try {
            return channel.getOption(StandardSocketOptions.SO_RCVBUF) >= bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
