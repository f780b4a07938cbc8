package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.SctpRelay;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.UdpStack;
import io.dunlin.tcp.fragments.Reassembly;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;

/** Reassembles a socket stack's incoming packets and passes them to its protocols. Guarded by the stack's lock. */
final class PacketInput {
    private final SocketStack host;
    private final TcpStack tcp;
    private final UdpStack udp;
    private final SctpRelay sctp;
    private final Reassembly fragments;

    /**
     * Identifies this stack in the node's shared reassembly buffer. It is a separate object, so that incomplete
     * datagrams do not keep a closed stack in memory.
     */
    private final Object fragmentScope = new Object();

    PacketInput(SocketStack host, TcpStack tcp, UdpStack udp, SctpRelay sctp, Reassembly fragments) {
        this.host = host;
        this.tcp = tcp;
        this.udp = udp;
        this.sctp = sctp;
        this.fragments = fragments;
    }

    /** Processes a possibly coalesced TCP packet. Returns false if the packet is not TCP. */
    boolean take(PacketBatch batch, int index) {
        return tcp.take(batch, index, host.now());
    }

    /** Processes a single packet or fragment of any protocol. */
    void take(Memory packet, int bytes) {
        long now = host.now();
        if (!Reassembly.isFragment(packet, bytes)) {
            take(packet, bytes, now);
            return;
        }
        Memory whole = fragments.add(fragmentScope, packet, bytes, now);
        if (whole != null) {
            take(whole, whole.size(), now);
        }
    }

    private void take(Memory packet, int bytes, long now) {
        tcp.take(packet, bytes, now);
        udp.take(packet, bytes, now);
        sctp.take(packet, bytes);
    }
}
