package io.dunlin.agent.pod;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Reads the kernel's TCP sockets of all programs in this network namespace (proc_net(5)). */
final class SocketTable {
    /** The limit of the connections that one reading returns. The kernel lists the listeners first. */
    static final int MAX_SOCKETS = 20_000;

    private static final int ESTABLISHED = 1;
    private static final int SYN_SENT = 2;
    private static final int SYN_RECEIVED = 3;
    private static final int LISTEN = 10;
    private static final int FIELDS_BEFORE_INODE = 5;
    private static final int WORD_DIGITS = 8;
    private static final String SOCKET_LINK = "socket:[";

    /**
     * A listener, or a connection that has been established.
     *
     * @param inode 0 if no process has the socket, because it is closed or has not been accepted
     */
    record Row(InetSocketAddress local, InetSocketAddress remote, boolean isListener, long inode) {}

    private SocketTable() {}

    /** Returns the sockets that are not confined to loopback, given a directory such as {@code /proc/self/net}. */
    static List<Row> read(Path directory) throws IOException {
        var rows = new ArrayList<Row>();
        for (Path file : filesIn(directory)) {
            int limit = rows.size() + MAX_SOCKETS / 2;
            scan(
                    file,
                    state -> state != SYN_SENT && state != SYN_RECEIVED,
                    row -> rows.add(row) && rows.size() < limit);
        }
        return rows;
    }

    /** Visits every connection that neither end has begun to close, including those whose handshake lacks only its last ACK. */
    static void forEachOpen(Path directory, Consumer<Row> visitor) throws IOException {
        for (Path file : filesIn(directory)) {
            scan(file, state -> state == ESTABLISHED || state == SYN_RECEIVED, row -> {
                visitor.accept(row);
                return true;
            });
        }
    }

    private static List<Path> filesIn(Path directory) {
        Path ipv4 = directory.resolve("tcp");
        Path ipv6 = directory.resolve("tcp6");
        return Files.exists(ipv6) ? List.of(ipv4, ipv6) : List.of(ipv4);
    }

    /** Visits the sockets in the wanted states, until the visitor returns false. */
    private static void scan(Path file, IntPredicate isWanted, Predicate<Row> visitor) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            var _ = lines.readLine(); // The heading.
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Optional<Row> row;
                try {
                    row = parse(line, isWanted);
                } catch (IOException | RuntimeException e) {
                    throw new IOException(file + " has an unknown format", e);
                }
                if (row.isPresent() && !visitor.test(row.get())) {
                    return;
                }
            }
        }
    }

    private static Optional<Row> parse(String line, IntPredicate isWanted) throws IOException {
        var fields = new StringTokenizer(line);
        fields.nextToken();
        InetSocketAddress local = address(fields.nextToken());
        InetSocketAddress remote = address(fields.nextToken());
        int state = Integer.parseInt(fields.nextToken(), 16);
        for (int i = 0; i < FIELDS_BEFORE_INODE; i++) {
            fields.nextToken();
        }
        return isWanted.test(state) && !local.getAddress().isLoopbackAddress()
                ? Optional.of(new Row(local, remote, state == LISTEN, Long.parseLong(fields.nextToken())))
                : Optional.empty();
    }

    /** The kernel prints each 32-bit word of an address in the machine's byte order. */
    private static InetSocketAddress address(String text) throws IOException {
        int colon = text.indexOf(':');
        var bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += WORD_DIGITS) {
            bytes.putInt(Integer.parseUnsignedInt(text, at, at + WORD_DIGITS, 16));
        }
        return new InetSocketAddress(
                InetAddress.getByAddress(bytes.array()), Integer.parseInt(text.substring(colon + 1), 16));
    }

    /** Returns the inodes of a process's sockets, given its directory in {@code /proc}, or none if it has exited. */
    static Set<Long> inodesOf(Path process) throws IOException {
        var inodes = new HashSet<Long>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    String target = Files.readSymbolicLink(descriptor).toString();
                    if (target.startsWith(SOCKET_LINK)) {
                        inodes.add(Long.parseLong(target, SOCKET_LINK.length(), target.length() - 1, 10));
                    }
                } catch (NoSuchFileException _) {
                    // The descriptor has just been closed.
                }
            }
        } catch (NoSuchFileException | DirectoryIteratorException _) {
            return Set.of();
        }
        return Collections.unmodifiableSet(inodes);
    }
}
