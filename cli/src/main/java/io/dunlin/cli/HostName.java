package io.dunlin.cli;

import io.dunlin.lb.LegalName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/** Derives node names from the host name. */
final class HostName {
    private static final int LONGEST = 63;
    private static final int ENDING = 6;

    private HostName() {}

    /** Reads the host name from the kernel (proc_sys_kernel(5)), which avoids a DNS lookup. */
    static String ofThisHost() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname"), StandardCharsets.UTF_8)
                    .strip();
        } catch (IOException e) {
            return InetAddress.getLoopbackAddress().getHostName();
        }
    }

    /** Converts a host name to a valid node name. */
    static String legal(String host) {
        String name = host.replaceAll("[^A-Za-z0-9_.-]", "-")
                .replaceAll("\\.{2,}", ".")
                .replaceAll("^[^A-Za-z0-9]+|\\.$", "");
        String cut = name.substring(0, Math.min(name.length(), LONGEST)).replaceAll("\\.$", "");
        return LegalName.isLegal(cut) ? cut : "node";
    }

    /**
     * Returns the host name with a random suffix, so that a temporary node does not clash with current or recent nodes
     * on this host.
     */
    static String temporary() {
        var random = new SecureRandom();
        var ending = new StringBuilder("-");
        for (int i = 0; i < ENDING; i++) {
            ending.append(Character.forDigit(random.nextInt(Character.MAX_RADIX), Character.MAX_RADIX));
        }
        String host = legal(ofThisHost());
        return legal(host.substring(0, Math.min(host.length(), LONGEST - ending.length())) + ending);
    }
}
