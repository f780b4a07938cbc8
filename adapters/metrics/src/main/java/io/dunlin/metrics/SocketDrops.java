package io.dunlin.metrics;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the number of datagrams that Linux dropped because a UDP socket's buffer was full. These datagrams never reach
 * the data path, so the node's own counters do not include them. The kernel reports the count in the last column of
 * {@code /proc/net/udp}.
 */
final class SocketDrops {
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");
    private static final int LOCAL_ADDRESS = 1;

    private SocketDrops() {}

    /**
     * Returns the total drop count for all sockets bound to the given address and port. The result is empty if the
     * operating system does not report drops, or if the sockets are outside the process's network namespace.
     */
    static OptionalLong of(IpAddress address, int port) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/net/" + (address.isIpv4() ? "udp" : "udp6")))) {
            return in(lines, address, port);
        } catch (IOException | RuntimeException e) {
            return OptionalLong.empty();
        }
    }

    static OptionalLong in(Stream<String> lines, IpAddress address, int port) {
        String socket = " " + formatAddress(address) + String.format(Locale.ROOT, ":%04X ", port);
        LongSummaryStatistics drops = lines.filter(line -> line.contains(socket))
                .map(line -> WHITESPACE.split(line.strip()))
                .filter(columns -> socket.strip().equals(columns[LOCAL_ADDRESS]))
                .mapToLong(columns -> Long.parseLong(columns[columns.length - 1]))
                .summaryStatistics();
        return drops.getCount() == 0 ? OptionalLong.empty() : OptionalLong.of(drops.getSum());
    }

    /**
     * Formats an address as the kernel prints it: as 32-bit words in host byte order, which is little-endian on all
     * supported platforms.
     */
    private static String formatAddress(IpAddress address) {
        byte[] bytes = address.toInetAddress().getAddress();
        var formatAddress = new StringBuilder();
        for (int word = 0; word < bytes.length; word += Integer.BYTES) {
            for (int i = word + Integer.BYTES - 1; i >= word; i--) {
                formatAddress.append(HexFormat.of().withUpperCase().toHexDigits(bytes[i]));
            }
        }
        return formatAddress.toString();
    }
}
