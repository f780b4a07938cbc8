package io.dunlin.node.state.multicast;

import io.dunlin.vxlan.internal.FragmentId;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the membership reports of IGMP versions 1 to 3 (RFC 1112, 2236, 3376) and MLD versions 1 and 2 (RFC 2710,
 * 3810). The older versions name one group. The newest ones have a list of records:
 * <pre>
 *   report   | type | reserved | checksum | reserved (2) | number of records (2) | records ...
 *   record   | type | auxiliary words | number of sources (2) | group | sources ... | auxiliary data ...
 * </pre>
 *
 * <p>Packets must have passed {@code IpCheck}. Only {@link #changes} allocates.
 */
public final class MembershipReport {
    /** The result of {@link #records} for a message that is not a valid report. */
    public static final int INVALID = -1;

    static final int IGMP = 2;
    static final int IGMP_QUERY = 0x11;
    static final int MLD_QUERY = 130;

    private static final int IGMP_V1_REPORT = 0x12;
    private static final int IGMP_V2_REPORT = 0x16;
    private static final int IGMP_V2_LEAVE = 0x17;
    private static final int IGMP_V3_REPORT = 0x22;
    private static final int MLD_V1_REPORT = 131;
    private static final int MLD_V1_DONE = 132;
    private static final int MLD_V2_REPORT = 143;

    private static final int HEADER = 8;
    private static final int IGMP_GROUP = 4;
    private static final int RECORD_COUNT = 6;

    private static final int RECORD_AUXILIARY_WORDS = 1;
    private static final int RECORD_SOURCES = 2;
    private static final int RECORD_GROUP = 4;

    private static final int MODE_IS_INCLUDE = 1;
    private static final int MODE_IS_EXCLUDE = 2;
    private static final int CHANGE_TO_INCLUDE = 3;
    private static final int CHANGE_TO_EXCLUDE = 4;
    private static final int ALLOW_NEW_SOURCES = 5;
    private static final int BLOCK_OLD_SOURCES = 6;

    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private MembershipReport() {}

    /** What a report says about one group. */
    public record Change(Kind kind, IpAddress group) {}

    /** The meaning of a record, without its source list. */
    public enum Kind {
        /** The host wants the group's packets, from all sources or from some. */
        JOIN,
        LEAVE,
        /** The host wants fewer sources than before, and possibly none. */
        BLOCK
    }

    /** Returns whether the packet is an IGMP or MLD message of any kind. These are never forwarded. */
    public static boolean isGroupManagement(PacketBatch batch, int index) {
        if (isIpv4(batch, index)) {
            return batch.protocol(index) == IGMP;
        }
        if (batch.protocol(index) != IpProtocol.ICMPV6 || batch.transport(index) == PacketBatch.NO_TRANSPORT) {
            return false;
        }
        int type = batch.memory().u8(batch.transport(index));
        return type >= MLD_QUERY && type <= MLD_V1_DONE || type == MLD_V2_REPORT;
    }

    /** Validates an IGMP or MLD message, and returns its number of records, or {@link #INVALID}. */
    public static int records(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int at = batch.transport(index);
        int end = batch.start(index) + batch.length(index);
        if (FragmentId.of(batch, index) != FragmentId.NONE || end - at < HEADER) {
            return INVALID;
        }
        boolean isIpv4 = isIpv4(batch, index);
        long pseudoHeader =
                isIpv4 ? 0 : InternetChecksum.pseudoHeader(memory, batch.start(index), IpProtocol.ICMPV6, end - at);
        if (!InternetChecksum.isRight(pseudoHeader + InternetChecksum.sum(memory, at, end - at))) {
            return INVALID;
        }
        return switch (memory.u8(at)) {
            case IGMP_V1_REPORT, IGMP_V2_REPORT, IGMP_V2_LEAVE -> 1;
            case MLD_V1_REPORT, MLD_V1_DONE -> !isIpv4 && end - at >= HEADER + IPV6_BYTES ? 1 : INVALID;
            case IGMP_V3_REPORT -> listedRecords(memory, at, end, true);
            case MLD_V2_REPORT -> isIpv4 ? INVALID : listedRecords(memory, at, end, false);
            default -> INVALID;
        };
    }

    private static int listedRecords(Memory memory, int at, int end, boolean isIpv4) {
        int count = memory.u16(at + RECORD_COUNT);
        int record = at + HEADER;
        for (int k = 0; k < count; k++) {
            if (end - record < RECORD_GROUP || end - record < recordLength(memory, record, isIpv4)) {
                return INVALID;
            }
            record += recordLength(memory, record, isIpv4);
        }
        return count;
    }

    /** Returns what a valid report says about {@linkplain GroupAddress#isTracked tracked} groups. */
    public static List<Change> changes(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int at = batch.transport(index);
        boolean isIpv4 = isIpv4(batch, index);
        int type = memory.u8(at);
        var changes = new ArrayList<Change>();
        if (type == IGMP_V3_REPORT || type == MLD_V2_REPORT) {
            int record = at + HEADER;
            for (int k = memory.u16(at + RECORD_COUNT); k > 0; k--) {
                addRecord(memory, record, isIpv4, changes);
                record += recordLength(memory, record, isIpv4);
            }
        } else {
            Kind kind = type == IGMP_V2_LEAVE || type == MLD_V1_DONE ? Kind.LEAVE : Kind.JOIN;
            changes.add(new Change(kind, group(memory, at + (isIpv4 ? IGMP_GROUP : HEADER), isIpv4)));
        }
        changes.removeIf(change ->
                !GroupAddress.isTracked(change.group()) || change.group().isIpv4() != isIpv4);
        return changes;
    }

    private static void addRecord(Memory memory, int record, boolean isIpv4, List<Change> changes) {
        IpAddress group = group(memory, record + RECORD_GROUP, isIpv4);
        boolean hasSources = memory.u16(record + RECORD_SOURCES) > 0;
        switch (memory.u8(record)) {
            case MODE_IS_EXCLUDE, CHANGE_TO_EXCLUDE, ALLOW_NEW_SOURCES -> changes.add(new Change(Kind.JOIN, group));
            case MODE_IS_INCLUDE, CHANGE_TO_INCLUDE ->
                changes.add(new Change(hasSources ? Kind.JOIN : Kind.LEAVE, group));
            case BLOCK_OLD_SOURCES -> changes.add(new Change(Kind.BLOCK, group));
            default -> {
                // Records of unknown types must be ignored (RFC 3376 section 4.2.12).
            }
        }
    }

    private static int recordLength(Memory memory, int record, boolean isIpv4) {
        int addresses = 1 + memory.u16(record + RECORD_SOURCES);
        return RECORD_GROUP
                + addresses * (isIpv4 ? IPV4_BYTES : IPV6_BYTES)
                + memory.u8(record + RECORD_AUXILIARY_WORDS) * Integer.BYTES;
    }

    private static IpAddress group(Memory memory, int at, boolean isIpv4) {
        return isIpv4 ? IpAddress.ofIpv4(memory.i32(at)) : new IpAddress(memory.i64(at), memory.i64(at + Long.BYTES));
    }

    private static boolean isIpv4(PacketBatch batch, int index) {
        return IpHeader.version(batch.memory(), batch.start(index)) == 4;
    }
}
