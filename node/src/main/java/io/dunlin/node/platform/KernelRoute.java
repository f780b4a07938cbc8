package io.dunlin.node.platform;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A route of a network namespace, as /proc lists it.
 *
 * @param nextHop the router, or the unspecified address if there is none
 * @param device the interface, or empty if it was not read
 */
public record KernelRoute(Cidr destination, IpAddress nextHop, long metric, String device) {
    // The per-thread directory is used because each thread may be in a different network namespace.
    private static final Path DIRECTORY = Path.of("/proc/thread-self/net");

    /** The flag of an unreachable route (RTF_REJECT in the kernel's route.h). */
    private static final int REJECT = 0x200;

    private static final int HEXADECIMAL = 16;
    private static final Pattern SPACES = Pattern.compile("\\s+");

    /** Returns the usable routes of the calling thread's namespace: the main table for IPv4, and all tables for IPv6. */
    static List<KernelRoute> read() throws IOException {
        return read(Integer.MAX_VALUE);
    }

    /** Like {@link #read()}, but ignores what follows a number of bytes in each file. */
    static List<KernelRoute> read(int maxBytes) throws IOException {
        return parse(text("route", maxBytes), text("ipv6_route", maxBytes));
    }

    private static String text(String file, int maxBytes) throws IOException {
        Path path = DIRECTORY.resolve(file);
        if (!Files.exists(path)) {
            return ""; // The file is missing if IPv6 is disabled, and on other systems.
        }
        try (var in = Files.newInputStream(path)) {
            String text = new String(in.readNBytes(maxBytes), StandardCharsets.ISO_8859_1);
            return text.substring(0, text.lastIndexOf('\n') + 1);
        }
    }

    /**
     * Parses both files. An IPv4 line has the interface, destination, next hop, flags, two counts, metric and mask. An IPv6
     * line has the destination and the source, each with its prefix length, next hop, metric, two counts, flags and interface.
     */
    static List<KernelRoute> parse(String ipv4, String ipv6) {
        Stream<KernelRoute> first = ipv4.lines()
                .map(line -> SPACES.split(line.strip()))
                .filter(fields -> fields.length > 7 && !fields[1].equals("Destination") && isUsable(fields[3]))
                .map(fields -> new KernelRoute(
                        new Cidr(
                                ipv4(fields[1]),
                                Integer.bitCount(ipv4(fields[7]).lowInt())),
                        ipv4(fields[2]),
                        Integer.toUnsignedLong((int) Long.parseLong(fields[6])),
                        fields[0]));
        Stream<KernelRoute> second = ipv6.lines()
                .map(line -> SPACES.split(line.strip()))
                .filter(fields -> fields.length > 9
                        && isUsable(fields[8])
                        && !ipv6(fields[0]).isIpv4())
                .map(fields -> new KernelRoute(
                        new Cidr(ipv6(fields[0]), Integer.parseInt(fields[1], HEXADECIMAL)),
                        ipv6(fields[4]),
                        Long.parseLong(fields[5], HEXADECIMAL),
                        fields[9]));
        return Stream.concat(first, second).toList();
    }

    private static boolean isUsable(String flags) {
        return (Integer.parseUnsignedInt(flags, HEXADECIMAL) & REJECT) == 0;
    }

    /** The kernel prints an IPv4 address as a hexadecimal number in the machine's byte order. */
    private static IpAddress ipv4(String hex) {
        int bits = Integer.parseUnsignedInt(hex, HEXADECIMAL);
        return IpAddress.ofIpv4(
                ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN) ? Integer.reverseBytes(bits) : bits);
    }

    private static IpAddress ipv6(String hex) {
        int half = hex.length() / 2;
        return new IpAddress(
                Long.parseUnsignedLong(hex.substring(0, half), HEXADECIMAL),
                Long.parseUnsignedLong(hex.substring(half), HEXADECIMAL));
    }

    boolean isDefault(boolean isIpv4) {
        return destination.prefix() == 0 && destination.base().isIpv4() == isIpv4;
    }

    /** Returns the routes of one table among which the kernel chooses for an address. There are several if they tie. */
    public static List<KernelRoute> preferred(List<KernelRoute> table, IpAddress address) {
        var best = new ArrayList<KernelRoute>();
        for (KernelRoute route : table) {
            if (route.leadsTo(address) && (best.isEmpty() || !best.getFirst().isPreferredTo(route))) {
                if (!best.isEmpty() && route.isPreferredTo(best.getFirst())) {
                    best.clear();
                }
                best.add(route);
            }
        }
        return best;
    }

    private boolean leadsTo(IpAddress address) {
        return destination.base().isIpv4() == address.isIpv4() && destination.contains(address);
    }

    /** Returns whether the kernel chooses this route over another one to the same address. */
    private boolean isPreferredTo(KernelRoute other) {
        int longer = destination.prefix() - other.destination.prefix();
        return longer > 0 || (longer == 0 && metric < other.metric);
    }
}
