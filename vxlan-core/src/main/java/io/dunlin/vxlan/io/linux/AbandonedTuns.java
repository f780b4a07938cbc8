package io.dunlin.vxlan.io.linux;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Finds the {@linkplain TunDevice#persist persistent} devices that no process has open. Their alias marks them as
 * Dunlin's, and the kernel turns a TUN device's carrier off when its last descriptor is closed ({@code __tun_detach} in
 * drivers/net/tun.c). The methods act on the calling thread's network namespace.
 */
final class AbandonedTuns {
    private static final String MARK = "dunlin:";

    /** The number of heading lines in /proc/net/dev. */
    private static final int HEADINGS = 2;

    private AbandonedTuns() {}

    /** Returns the alias of a device. A multi-queue device cannot be opened as a single-queue one, or vice versa. */
    static String alias(String identity, int queues) {
        return MARK + UUID.nameUUIDFromBytes((identity + " " + (queues > 1)).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether an abandoned device has the name and the alias. One with another alias is deleted. */
    static boolean claim(String name, String alias) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            String found = Link.aliasWithoutCarrier(netlink, name);
            if (!found.startsWith(MARK)) {
                return false;
            }
            if (!found.equals(alias)) {
                Link.named(netlink, name).delete();
            }
            return found.equals(alias);
        }
    }

    /**
     * Deletes the abandoned devices that are down, as any device is after a move to another namespace. One that is up
     * belongs to the workload in which this process runs.
     */
    static void deleteAll() throws IOException {
        try (var netlink = NetlinkSocket.open()) {
            for (String name : names(netlink)) {
                Link.deleteIfDown(netlink, name);
            }
        }
    }

    /** Deletes the default routes of all abandoned devices but one, and returns the names of all of them. */
    static List<String> deleteDefaultRoutes(String except) throws IOException {
        try (var netlink = NetlinkSocket.open()) {
            List<String> names = names(netlink);
            for (String name : names) {
                if (!name.equals(except)) {
                    Link link = Link.named(netlink, name);
                    link.deleteDefaultRoute(IpAddress.parse("0.0.0.0"));
                    link.deleteDefaultRoute(IpAddress.parse("::"));
                }
            }
            return names;
        }
    }

    private static List<String> names(NetlinkSocket netlink) throws IOException {
        List<String> lines = Files.readAllLines(Path.of("/proc/thread-self/net/dev"), StandardCharsets.ISO_8859_1);
        var names = new ArrayList<String>();
        for (String line : lines.subList(HEADINGS, lines.size())) {
            String name = line.substring(0, line.indexOf(':')).strip();
            if (Link.aliasWithoutCarrier(netlink, name).startsWith(MARK)) {
                names.add(name);
            }
        }
        return names;
    }
}
