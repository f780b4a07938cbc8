package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * An output device without offloads. It completes the checksum of each segment and passes the segment to a
 * {@link PacketSink}, reusing one buffer.
 */
class SingleOutlet implements Outlet {
    private static final int MAX_PACKET = 65_535;

    private final Memory packet = Memory.of(new byte[MAX_PACKET]);
    private final PacketSink sink;

    SingleOutlet(PacketSink sink) {
        this.sink = sink;
    }

    @Override
    public int segments() {
        return 1;
    }

    @Override
    public Memory memory() {
        return packet;
    }

    @Override
    public int start() {
        return 0;
    }

    @Override
    public void send(int bytes, int transport, int segment) {
        InternetChecksum.complete(packet, transport, transport + TcpHeader.CHECKSUM, bytes);
        sink.send(packet, bytes);
    }
}
