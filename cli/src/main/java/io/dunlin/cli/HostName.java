package io.dunlin.cli;

import io.dunlin.lb.LegalName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/** A host's name, for the node that runs on it. */
final class HostName {
    private static final int LONGEST = 63;
    private static final int ENDING = 6;

    private HostName() {}

    /** Reads the name from the kernel (proc_sys_kernel(5)), so that no name server is asked. */
    static String ofThisHost() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname"), StandardCharsets.UTF_8)
                    .strip();
        } catch (IOException e) {
            return InetAddress.getLoopbackAddress().getHostName();
        }
    }

    /** Turns a host's name into one that a node may have. */
    static String legal(String host) {
        String name = host.replaceAll("[^A-Za-z0-9_.-]", "-")
                .replaceAll("\\.{2,}", ".")
                .replaceAll("^[^A-Za-z0-9]+|\\.$", "");
        String cut = name.substring(0, Math.min(name.length(), LONGEST)).replaceAll("\\.$", "");
        return LegalName.isLegal(cut) ? cut : "node";
    }

    /** Makes a name for a node that runs beside others of this host, or where others ran a moment ago: the host's, and an ending. */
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
