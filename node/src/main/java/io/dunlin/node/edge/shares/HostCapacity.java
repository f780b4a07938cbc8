package io.dunlin.node.edge.shares;

import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What the operating system grants the node's process.
 *
 * @param descriptors the limit on open files
 * @param ephemeralPorts how many connections the host can have to one address and port
 * @param reusesTimeWait whether a new connection to any address may take a port in TIME-WAIT
 */
public record HostCapacity(int descriptors, int ephemeralPorts, boolean reusesTimeWait) {
    private static final PrintableLog LOG = PrintableLog.of(HostCapacity.class);

    /** The capacity of a host that reports no limits. */
    public static final HostCapacity UNKNOWN = new HostCapacity(Integer.MAX_VALUE, Integer.MAX_VALUE, true);

    /** Reads the limits of the calling thread from Linux's /proc. */
    public static HostCapacity read() {
        try {
            String[] files = fields("/proc/self/limits", "Max open files");
            String[] ports = fields("/proc/sys/net/ipv4/ip_local_port_range", "");
            String[] reuse = fields("/proc/sys/net/ipv4/tcp_tw_reuse", "");
            return new HostCapacity(
                    files.length == 0 ? UNKNOWN.descriptors : Integer.parseInt(files[0]),
                    ports.length < 2
                            ? UNKNOWN.ephemeralPorts
                            : Integer.parseInt(ports[1]) - Integer.parseInt(ports[0]) + 1,
                    reuse.length == 0 || reuse[0].equals("1")); // The default, 2, covers only loopback.
        } catch (IOException | NumberFormatException e) {
            LOG.debug("cannot read the host's limits, so networks get no shares of descriptors and ports", e);
            return UNKNOWN;
        }
    }

    /** Returns the fields after a label, or none if the file or the line does not exist. */
    private static String[] fields(String file, String label) throws IOException {
        Path path = Path.of(file);
        if (Files.exists(path)) {
            for (String line : Files.readAllLines(path)) {
                if (line.startsWith(label)) {
                    return line.substring(label.length())
                            .strip()
                            .replace('\t', ' ')
                            .split(" ", -1);
                }
            }
        }
        return new String[0];
    }
}
