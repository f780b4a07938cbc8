package io.dunlin.node.state.services;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A row of one of the kernel's socket tables, such as {@code net/tcp} (proc_net(5)).
 *
 * @param address the local address
 * @param port the local port
 * @param peer the remote address
 * @param peerPort the remote port, or 0 if the socket is not connected
 * @param state a state from the kernel's tcp_states.h, which UDP uses too
 */
public record KernelSocket(IpAddress address, int port, IpAddress peer, int peerPort, int state) {
    public static final int SYN_SENT = 2;
    public static final int SYN_RECEIVED = 3;
    public static final int TIME_WAIT = 6;
    /** The state of a UDP socket that is not connected. */
    public static final int CLOSE = 7;

    public static final int LISTEN = 10;

    // The per-thread /proc directory is used because each thread may be in a different network namespace.
    private static final Path TABLES = Path.of("/proc/thread-self/net");
    private static final String ADDRESS_AND_PORT = "(\\p{XDigit}{8}|\\p{XDigit}{32}):(\\p{XDigit}{4}) ";

    /** The local address, local port, peer and state. */
    private static final Pattern ROW =
            Pattern.compile("\\s*\\d+: " + ADDRESS_AND_PORT + ADDRESS_AND_PORT + "(\\p{XDigit}{2}) ");

    private static final int HEX = 16;
    private static final int DIGITS_PER_WORD = 8;

    /**
     * Returns the matching sockets of both IP versions in the calling thread's network namespace.
     *
     * @param protocol {@code tcp} or {@code udp}
     */
    public static List<KernelSocket> read(String protocol, Predicate<KernelSocket> filter) throws IOException {
        Path ipv4 = TABLES.resolve(protocol);
        Path ipv6 = TABLES.resolve(protocol + "6");
        var sockets = new ArrayList<KernelSocket>();
        for (Path table : Files.exists(ipv6) ? List.of(ipv4, ipv6) : List.of(ipv4)) {
            try (Stream<String> lines = Files.lines(table)) {
                lines.flatMap(line -> parse(line, ByteOrder.nativeOrder()).stream())
                        .filter(filter)
                        .forEach(sockets::add);
            } catch (UncheckedIOException e) {
                throw new IOException("cannot read " + table, e);
            }
        }
        return sockets;
    }

    /** Returns whether a TCP connection has ever been opened in the calling thread's network namespace. This is cheap. */
    public static boolean hasHadTcpConnections() throws IOException {
        String table = Files.readString(TABLES.resolve("snmp"), StandardCharsets.ISO_8859_1);
        var rows = new ArrayList<List<String>>();
        for (int at = table.indexOf("\nTcp: "); at >= 0; at = table.indexOf("\nTcp: ", at + 1)) {
            int end = table.indexOf('\n', at + 1);
            rows.add(List.of(
                    table.substring(at + 1, end < 0 ? table.length() : end).split(" ", -1)));
        }
        // The first row has the names of RFC 4022's counters, and the second their values.
        return rows.size() != 2
                || Stream.of("ActiveOpens", "PassiveOpens")
                        .map(rows.getFirst()::indexOf)
                        .anyMatch(column ->
                                column < 0 || !rows.getLast().get(column).equals("0"));
    }

    /** Parses a line, or returns empty for the heading. */
    static Optional<KernelSocket> parse(String line, ByteOrder order) {
        Matcher row = ROW.matcher(line);
        return row.lookingAt()
                ? Optional.of(new KernelSocket(
                        decode(row.group(1), order),
                        Integer.parseInt(row.group(2), HEX),
                        decode(row.group(3), order),
                        Integer.parseInt(row.group(4), HEX),
                        Integer.parseInt(row.group(5), HEX)))
                : Optional.empty();
    }

    /** Decodes an address, which the kernel prints as 32-bit words in host byte order. */
    private static IpAddress decode(String digits, ByteOrder order) {
        ByteBuffer bytes = ByteBuffer.allocate(digits.length() / 2).order(order);
        for (int at = 0; at < digits.length(); at += DIGITS_PER_WORD) {
            bytes.putInt(Integer.parseUnsignedInt(digits, at, at + DIGITS_PER_WORD, HEX));
        }
        bytes.flip().order(ByteOrder.BIG_ENDIAN);
        return digits.length() == DIGITS_PER_WORD
                ? IpAddress.ofIpv4(bytes.getInt())
                : new IpAddress(bytes.getLong(), bytes.getLong());
    }
}
