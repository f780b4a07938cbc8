package io.dunlin.lb.dns.internal;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A DNS query that has been copied out of the data path for forwarding to an upstream server. It includes everything
 * needed to build the response packet.
 *
 * @param asker the address of the client workload
 * @param port the port of the client workload
 * @param gateway the query's destination address, which becomes the response's source address
 * @param message the DNS query
 * @param mtu the maximum length of the response including its headers, in bytes
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record UpstreamQuery(IpAddress asker, int port, IpAddress gateway, byte[] message, int mtu) {
    private static final int TTL = 64;

    public UpstreamQuery {
        Objects.requireNonNull(asker, "asker");
        Objects.requireNonNull(gateway, "gateway");
        Objects.requireNonNull(message, "message");
    }

    /**
     * Copies the query out of a packet whose outcome was {@link NameAnswer.Outcome#ASK_UPSTREAM}. Unlike the fast path,
     * this allocates.
     */
    public static UpstreamQuery of(PacketBatch batch, int index, int mtu) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        int udp = batch.transport(index);
        return new UpstreamQuery(
                IpHeader.source(memory, ip),
                UdpHeader.sourcePort(memory, udp),
                IpHeader.destination(memory, ip),
                memory.toArray(udp + UdpHeader.LENGTH, UdpHeader.datagramLength(memory, udp) - UdpHeader.LENGTH),
                mtu);
    }

    /**
     * Builds a DNS response packet for the client workload, and appends it to the batch. A response that exceeds the
     * MTU is truncated, and its TC flag is set.
     *
     * @param batch a batch owned by the calling thread, which must not be full
     * @param answer the upstream response, or null to respond with SERVFAIL
     * @return the index of the packet in the batch
     */
    public int answer(PacketBatch batch, DnsResponder responder, byte @Nullable [] answer) {
        Memory memory = batch.memory();
        int ip = batch.nextStart();
        int udp = ip + IpHeader.length(asker);
        int at = udp + UdpHeader.LENGTH;
        int bytes = UdpHeader.LENGTH + write(memory, at, responder, answer, mtu - (at - ip));
        IpHeader.write(memory, ip, bytes, TTL, IpProtocol.UDP, gateway, asker);
        UdpHeader.writeUnsummed(memory, udp, NameAnswer.PORT, port, bytes);
        NameAnswer.setChecksum(memory, ip, udp, bytes);
        int index = batch.append(udp - ip + bytes);
        batch.setTransport(index, IpProtocol.UDP, udp);
        return index;
    }

    private int write(Memory memory, int at, DnsResponder responder, byte @Nullable [] answer, int maxLength) {
        if (answer == null) {
            memory.put(at, message);
            return responder.fail(memory, at, message.length);
        }
        memory.put(at, answer);
        return Question.truncate(memory, at, answer.length, maxLength);
    }
}
