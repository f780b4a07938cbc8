package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.LinuxException.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads a user-defined chain in the filter tables of iptables and ip6tables, with either backend. It needs CAP_NET_ADMIN,
 * and changes nothing. Thread-safe.
 *
 * @since 0.7.0
 */
public final class FilterChain {
    private static final String TABLE = "filter";

    // linux/netfilter/nf_tables.h
    private static final int NETLINK_NETFILTER = 12;
    private static final short GET_RULE = 10 << Byte.SIZE | 7;
    private static final int NFGENMSG_SIZE = 4;
    private static final int NFTA_RULE_TABLE = 1;
    private static final int NFTA_RULE_CHAIN = 2;
    private static final int NFTA_RULE_EXPRESSIONS = 4;
    private static final int NFTA_LIST_ELEM = 1;
    private static final int NFTA_EXPR_NAME = 1;
    private static final int NFTA_EXPR_DATA = 2;
    private static final int NFTA_IMMEDIATE_DATA = 2;
    private static final int NFTA_DATA_VERDICT = 2;
    private static final int NFTA_VERDICT_CODE = 1;

    /** The verdict RETURN has this value in both backends. */
    private static final int RETURN = -5;

    // linux/netfilter_ipv4/ip_tables.h and linux/netfilter/x_tables.h, for 64 bits
    private static final int SO_GET_INFO = 64;
    private static final int SO_GET_ENTRIES = 65;
    private static final int INFO_SIZE = 84;
    private static final int SIZE_IN_INFO = 80;
    private static final int SIZE_IN_ENTRIES = 32;
    private static final int ENTRIES_HEADER = 40;
    private static final int NAME_IN_TARGET = 2;
    private static final int DATA_IN_TARGET = 32;

    /** An IP version, and the layout of its {@code ipt_entry} or {@code ip6t_entry}. */
    private enum Family {
        IPV4(SocketCalls.AF_INET, SocketCalls.IPPROTO_IP, "ip_tables_names", 84, 88, 112),
        IPV6(SocketCalls.AF_INET6, SocketCalls.IPPROTO_IPV6, "ip6_tables_names", 136, 140, 168);

        final int number;
        final int level;
        final String tables;
        final int selectorSize;
        /** The offset of the target's offset, which the entry's length follows. */
        final int offsets;

        final int entrySize;

        Family(int number, int level, String tables, int selectorSize, int offsets, int entrySize) {
            this.number = number;
            this.level = level;
            this.tables = tables;
            this.selectorSize = selectorSize;
            this.offsets = offsets;
            this.entrySize = entrySize;
        }
    }

    private final String chain;
    private final String comment;
    private int rules;
    private boolean hasComment;

    private FilterChain(String chain, String comment) {
        this.chain = chain;
        this.comment = comment;
    }

    /**
     * Counts a chain's rules in the calling thread's network namespace, except for an unconditional RETURN.
     *
     * @param comment an ASCII text
     * @return the number of rules. Each IP version and backend has its own chain, which does not count if one of its rules has the
     *     comment
     */
    public static int rulesUnlessMarked(String chain, String comment) throws IOException {
        int rules = 0;
        for (Family family : Family.values()) {
            var nftables = new FilterChain(chain, comment);
            nftables.readNftables(family);
            var legacy = new FilterChain(chain, comment);
            legacy.readLegacy(family);
            rules += nftables.unmarked() + legacy.unmarked();
        }
        return rules;
    }

    private int unmarked() {
        return hasComment ? 0 : rules;
    }

    private void count(ByteBuffer rule, boolean onlyReturns) {
        rules += onlyReturns ? 0 : 1;
        // A comment is stored in one of three ways, but always as plain text.
        hasComment |= ISO_8859_1.decode(rule.duplicate()).toString().contains(comment);
    }

    private void readNftables(Family family) throws LinuxException {
        try (var netlink = NetlinkSocket.open(NETLINK_NETFILTER)) {
            var _ = netlink.request()
                    .begin(GET_RULE, NetlinkRequest.NLM_F_DUMP)
                    .netfilter(family.number, 0)
                    .attribute(NFTA_RULE_TABLE, TABLE)
                    .attribute(NFTA_RULE_CHAIN, chain);
            netlink.query("list rules", chain, (_, body) -> {
                ByteBuffer rule =
                        body.slice(NFGENMSG_SIZE, body.limit() - NFGENMSG_SIZE).order(body.order());
                List<ByteBuffer> expressions = nested(rule, NFTA_RULE_EXPRESSIONS, NFTA_LIST_ELEM);
                count(rule, expressions.stream().allMatch(FilterChain::countsOrReturns));
            });
        } catch (LinuxException e) {
            if (e.errno() != Errno.EPROTONOSUPPORT && e.errno() != Errno.EINVAL) { // The kernel has no nftables.
                throw e;
            }
        }
    }

    private static boolean countsOrReturns(ByteBuffer expression) {
        return switch (text(nested(expression, NFTA_EXPR_NAME).getFirst(), 0)) {
            case "counter" -> true;
            case "immediate" ->
                nested(expression, NFTA_EXPR_DATA, NFTA_IMMEDIATE_DATA, NFTA_DATA_VERDICT, NFTA_VERDICT_CODE).stream()
                        .anyMatch(code -> code.order(ByteOrder.BIG_ENDIAN).getInt(0) == RETURN);
            default -> false;
        };
    }

    private static List<ByteBuffer> nested(ByteBuffer attributes, int... types) {
        List<ByteBuffer> found = List.of(attributes);
        for (int type : types) {
            found = found.stream()
                    .flatMap(each -> NetlinkSocket.attributes(each, type).stream())
                    .toList();
        }
        return found;
    }

    private void readLegacy(Family family) throws IOException {
        Path tables = Path.of("/proc/thread-self/net", family.tables);
        // Asking for a table that is not in use would create it.
        if (!Files.exists(tables) || !Files.readAllLines(tables).contains(TABLE)) {
            return;
        }
        var state = new CallState();
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_CLOEXEC;
        int socket = check(SocketCalls.socket(state, family.number, type, 0), "socket", chain);
        try (var arena = Arena.ofConfined()) {
            ByteBuffer info = named(arena, INFO_SIZE);
            check(
                    SocketCalls.getsockopt(state, socket, family.level, SO_GET_INFO, MemorySegment.ofBuffer(info)),
                    "getsockopt",
                    chain);
            int size = info.getInt(SIZE_IN_INFO);
            ByteBuffer entries = named(arena, ENTRIES_HEADER + size).putInt(SIZE_IN_ENTRIES, size);
            check(
                    SocketCalls.getsockopt(
                            state, socket, family.level, SO_GET_ENTRIES, MemorySegment.ofBuffer(entries)),
                    "getsockopt",
                    chain);
            readEntries(family, entries);
        } finally {
            FileCalls.close(socket);
        }
    }

    private static ByteBuffer named(Arena arena, int bytes) {
        return arena.allocate(bytes, Long.BYTES)
                .asByteBuffer()
                .order(ByteOrder.nativeOrder())
                .put(0, TABLE.getBytes(ISO_8859_1));
    }

    /** A user-defined chain begins with an ERROR target that holds its name, and ends with an unconditional RETURN. */
    private void readEntries(Family family, ByteBuffer entries) {
        boolean isInChain = false;
        ByteBuffer nothing = ByteBuffer.allocate(family.selectorSize);
        for (int at = ENTRIES_HEADER; at < entries.limit(); ) {
            ByteBuffer entry =
                    entries.slice(at, entries.getChar(at + family.offsets + 2)).order(entries.order());
            int target = entry.getChar(family.offsets);
            String name = text(entry, target + NAME_IN_TARGET);
            if (name.equals("ERROR")) {
                isInChain = text(entry, target + DATA_IN_TARGET).equals(chain);
            } else if (isInChain) {
                boolean isUnconditional = target == family.entrySize
                        && entry.slice(0, family.selectorSize).equals(nothing);
                count(entry, isUnconditional && name.isEmpty() && entry.getInt(target + DATA_IN_TARGET) == RETURN);
            }
            at += entry.limit();
        }
    }

    private static String text(ByteBuffer bytes, int from) {
        var text = new StringBuilder();
        for (int i = from; i < bytes.limit() && bytes.get(i) != 0; i++) {
            text.append((char) bytes.get(i));
        }
        return text.toString();
    }
}
