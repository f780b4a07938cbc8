package io.dunlin.node.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The identity and the existing default routes of a network namespace.
 *
 * @param namespace a unique identifier of the namespace, or an empty string if there is no namespace
 * @param hasIpv4Route whether the namespace has an IPv4 default route
 */
public record NamespaceInfo(String namespace, boolean hasIpv4Route, boolean hasIpv6Route) {
    public static final NamespaceInfo NONE = new NamespaceInfo("", false, false);

    // The per-thread /proc directory is used because each thread may be in a different network namespace.
    private static final Path THREAD = Path.of("/proc/thread-self");

    /** The flag of an unreachable route (RTF_REJECT in the kernel's route.h). */
    private static final int REJECT = 0x200;

    private static final int HEXADECIMAL = 16;

    /**
     * Reads the identity and default routes of the calling thread's network namespace.
     *
     * @param ignoredDevices the interfaces whose routes do not count
     */
    static NamespaceInfo read(List<String> ignoredDevices) throws IOException {
        String namespace = Files.readSymbolicLink(THREAD.resolve("ns/net")).toString();
        return new NamespaceInfo(
                namespace,
                lines("net/route").stream()
                        .filter(line -> ignoredDevices.stream().noneMatch(name -> line.startsWith(name + "\t")))
                        .anyMatch(NamespaceInfo::isIpv4Default),
                lines("net/ipv6_route").stream()
                        .filter(line -> ignoredDevices.stream().noneMatch(name -> line.endsWith(" " + name)))
                        .anyMatch(NamespaceInfo::isIpv6Default));
    }

    private static List<String> lines(String file) throws IOException {
        Path path = THREAD.resolve(file);
        return Files.exists(path) ? Files.readAllLines(path) : List.of(); // the file is missing if IPv6 is disabled
    }

    /**
     * Returns whether a line of /proc/net/route is a default route. Its fields are interface, destination, gateway,
     * flags, three numbers and mask.
     */
    static boolean isIpv4Default(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        return fields.length > 7 && isZero(fields[1]) && isZero(fields[7]) && isUsable(fields[3]);
    }

    /**
     * Returns whether a line of /proc/net/ipv6_route is a default route. Its fields are destination, prefix length,
     * source, prefix length, next hop, metric, two counts, flags and interface.
     */
    static boolean isIpv6Default(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        return fields.length > 9 && isZero(fields[0]) && isZero(fields[1]) && isUsable(fields[8]);
    }

    private static boolean isZero(String digits) {
        return digits.matches("0+");
    }

    private static boolean isUsable(String flags) {
        return (Integer.parseUnsignedInt(flags, HEXADECIMAL) & REJECT) == 0;
    }
}
