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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads a user-defined chain of iptables or ip6tables in the calling thread's network namespace, without running a program. It
 * needs CAP_NET_ADMIN, and changes nothing. Thread-safe.
 *
 * @since 0.7.0
 */
public final class FilterChain {
    /** Each IP version and backend has its own tables. */
    public enum Ruleset {
        NFT(Family.IPV4, false),
        NFT_IPV6(Family.IPV6, false),
        LEGACY(Family.IPV4, true),
        LEGACY_IPV6(Family.IPV6, true);

        private final Family family;
        private final boolean isLegacy;

        Ruleset(Family family, boolean isLegacy) {
            this.family = family;
            this.isLegacy = isLegacy;
        }

        public boolean isIpv4() {
            return family == Family.IPV4;
        }

        public boolean isLegacy() {
            return isLegacy;
        }
    }

    // linux/netfilter/nf_tables.h
    private static final int NETLINK_NETFILTER = 12;
    private static final short GET_RULE = 10 << Byte.SIZE | 7;
    private static final short GET_GENERATION = 10 << Byte.SIZE | 16;
    private static final int NFTA_GEN_ID = 1;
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
    private static final int COUNTERS_SIZE = 16;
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
     * Reads a chain. One that does not exist has no rules.
     *
     * @param comment an ASCII text to look for as the whole comment of a rule
     */
    public static FilterChain read(Ruleset ruleset, String table, String chain, String comment) throws IOException {
        var result = new FilterChain(chain, comment);
        if (ruleset.isLegacy) {
            result.readEntries(ruleset.family, legacyEntries(ruleset.family, table));
        } else {
            result.readNftables(ruleset.family, table);
        }
        return result;
    }

    /** Returns the number of rules, except for an unconditional RETURN. */
    public int rules() {
        return rules;
    }

    public boolean hasComment() {
        return hasComment;
    }

    /** Returns a number that changes with the rules of these tables, and perhaps of others, but not with their counters. */
    public static long version(String... tables) throws IOException {
        var version = new CRC32C();
        queryNftables(
                request -> request.begin(GET_GENERATION, 0).netfilter(0, 0),
                attributes -> nested(attributes, NFTA_GEN_ID).forEach(version::update));
        for (Family family : Family.values()) {
            for (String table : tables) {
                for (ByteBuffer entry : legacyEntries(family, table)) {
                    version.update(entry.put(family.entrySize - COUNTERS_SIZE, new byte[COUNTERS_SIZE]));
                }
            }
        }
        return version.getValue();
    }

    private void count(ByteBuffer rule, boolean onlyReturns) {
        rules += onlyReturns ? 0 : 1;
        // A comment is stored in one of three ways, but always as a C string that follows a zero byte or its own
        // length.
        String bytes = ISO_8859_1.decode(rule.duplicate()).toString();
        String whole = comment + '\0';
        hasComment |= bytes.contains('\0' + whole) || bytes.contains("\0" + (char) whole.length() + whole);
    }

    private void readNftables(Family family, String table) throws LinuxException {
        queryNftables(
                request -> request.begin(GET_RULE, NetlinkRequest.NLM_F_DUMP)
                        .netfilter(family.number, 0)
                        .attribute(NFTA_RULE_TABLE, table)
                        .attribute(NFTA_RULE_CHAIN, chain),
                rule -> count(
                        rule,
                        nested(rule, NFTA_RULE_EXPRESSIONS, NFTA_LIST_ELEM).stream()
                                .allMatch(FilterChain::countsOrReturns)));
    }

    /** Passes the attributes of each message in the response to the reader. */
    private static void queryNftables(Consumer<NetlinkRequest> request, Consumer<ByteBuffer> reader)
            throws LinuxException {
        try (var netlink = NetlinkSocket.open(NETLINK_NETFILTER)) {
            request.accept(netlink.request());
            netlink.query(
                    "read",
                    "nftables",
                    (_, body) -> reader.accept(body.slice(NFGENMSG_SIZE, body.limit() - NFGENMSG_SIZE)
                            .order(body.order())));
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

    private static List<ByteBuffer> legacyEntries(Family family, String table) throws IOException {
        Path tables = Path.of("/proc/thread-self/net", family.tables);
        // Asking for a table that is not in use would create it.
        if (!Files.isReadable(tables) || !Files.readAllLines(tables).contains(table)) {
            return List.of();
        }
        var state = new CallState();
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_CLOEXEC;
        int socket = check(SocketCalls.socket(state, family.number, type, 0), "socket", table);
        try {
            for (int attempt = 1; ; attempt++) {
                try (var arena = Arena.ofConfined()) {
                    ByteBuffer info = named(arena, table, INFO_SIZE);
                    check(
                            SocketCalls.getsockopt(
                                    state, socket, family.level, SO_GET_INFO, MemorySegment.ofBuffer(info)),
                            "getsockopt",
                            table);
                    int size = info.getInt(SIZE_IN_INFO);
                    ByteBuffer entries =
                            named(arena, table, ENTRIES_HEADER + size).putInt(SIZE_IN_ENTRIES, size);
                    int result = SocketCalls.getsockopt(
                            state, socket, family.level, SO_GET_ENTRIES, MemorySegment.ofBuffer(entries));
                    // EAGAIN means that the table has changed its size between the two calls.
                    if (result != -Errno.EAGAIN || attempt == NetlinkSocket.MAX_DUMP_ATTEMPTS) {
                        check(result, "getsockopt", table);
                        return split(
                                family, ByteBuffer.allocate(entries.limit()).put(entries));
                    }
                }
            }
        } finally {
            FileCalls.close(socket);
        }
    }

    private static ByteBuffer named(Arena arena, String table, int bytes) {
        return arena.allocate(bytes, Long.BYTES)
                .asByteBuffer()
                .order(ByteOrder.nativeOrder())
                .put(0, table.getBytes(ISO_8859_1));
    }

    private static List<ByteBuffer> split(Family family, ByteBuffer table) {
        var entries = new ArrayList<ByteBuffer>();
        table.order(ByteOrder.nativeOrder());
        for (int at = ENTRIES_HEADER;
                at < table.limit();
                at += entries.getLast().limit()) {
            entries.add(table.slice(at, table.getChar(at + family.offsets + 2)).order(table.order()));
        }
        return entries;
    }

    /** A user-defined chain begins with an ERROR target that holds its name, and ends with an unconditional RETURN. */
    private void readEntries(Family family, List<ByteBuffer> entries) {
        boolean isInChain = false;
        ByteBuffer nothing = ByteBuffer.allocate(family.selectorSize);
        for (ByteBuffer entry : entries) {
            int target = entry.getChar(family.offsets);
            String name = text(entry, target + NAME_IN_TARGET);
            if (name.equals("ERROR")) {
                isInChain = text(entry, target + DATA_IN_TARGET).equals(chain);
            } else if (isInChain) {
                boolean isUnconditional = target == family.entrySize
                        && entry.slice(0, family.selectorSize).equals(nothing);
                count(entry, isUnconditional && name.isEmpty() && entry.getInt(target + DATA_IN_TARGET) == RETURN);
            }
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
