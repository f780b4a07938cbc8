package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.lb.dns.internal.Records;
import io.dunlin.vxlan.wire.Memory;
import org.jspecify.annotations.Nullable;

/**
 * Reads and modifies the EDNS OPT record of a DNS message (RFC 6891). Clients and servers use this record to advertise
 * support for extensions to RFC 1035.
 */
final class Edns {
    /** The maximum size of a UDP response without EDNS, in bytes. */
    static final int MIN_UDP_SIZE = 512;

    /**
     * The maximum accepted size of a UDP response, in bytes. RFC 6891 section 6.2.5 recommends this value as a starting
     * point.
     */
    static final int MAX_UDP_SIZE = 4096;

    /** The code of the Client Subnet option, which makes a response depend on the client's network (RFC 7871). */
    private static final int CLIENT_SUBNET = 8;

    private static final int DNSSEC_OK = 0x8000;

    private Edns() {}

    /** Returns a cursor positioned at the OPT record, or null if there is none. */
    private static @Nullable Records find(byte[] message) {
        var records = new Records(message);
        while (records.next()) {
            if (records.type() == RecordType.OPT) {
                return records;
            }
        }
        return null;
    }

    static boolean isPresent(byte[] message) {
        return find(message) != null;
    }

    /** Returns the maximum size of a UDP response to the query, from 512 to 4,096 bytes. */
    static int udpSize(byte[] query) {
        Records edns = find(query);
        return edns == null ? MIN_UDP_SIZE : Math.clamp(edns.recordClass(), MIN_UDP_SIZE, MAX_UDP_SIZE);
    }

    /** Limits the query's advertised UDP payload size to 4,096 bytes. */
    static void limitUdpSize(byte[] query) {
        Records edns = find(query);
        if (edns != null && edns.recordClass() > MAX_UDP_SIZE) {
            Memory.of(query).u16(edns.classAt(), MAX_UDP_SIZE);
        }
    }

    /** Returns whether the query requests DNSSEC records (RFC 3225). */
    static boolean isDnssecOk(byte[] query) {
        Records edns = find(query);
        return edns != null && (Memory.of(query).u16(edns.ttlAt() + 2) & DNSSEC_OK) != 0;
    }

    /**
     * Returns whether the query has an EDNS Client Subnet option. If it does, the response may differ between clients.
     */
    static boolean hasClientSubnet(byte[] query) {
        Records edns = find(query);
        if (edns == null) {
            return false;
        }
        Memory memory = Memory.of(query);
        int option = edns.dataAt();
        while (option + 4 <= edns.end()) {
            if (memory.u16(option) == CLIENT_SUBNET) {
                return true;
            }
            option += 4 + memory.u16(option + 2);
        }
        return false;
    }

    /**
     * Returns a copy of the message without its OPT record. Returns the original message if it has no OPT record, or if
     * the OPT record is not the last record.
     */
    static byte[] without(byte[] message) {
        Records edns = find(message);
        if (edns == null || edns.end() != message.length) {
            return message;
        }
        Memory memory = Memory.of(message);
        byte[] plain = memory.toArray(0, edns.start());
        Memory.of(plain).u16(DnsHeader.ADDITIONALS, DnsHeader.additionals(memory, 0) - 1);
        return plain;
    }
}
