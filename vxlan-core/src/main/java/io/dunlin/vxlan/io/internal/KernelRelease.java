package io.dunlin.vxlan.io.internal;

import java.util.regex.Pattern;

/**
 * A Linux kernel release, used to detect features that cannot be probed directly.
 *
 * @param text the release as printed by {@code uname -r}
 */
public record KernelRelease(String text) {
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4}).*");

    /** Returns the release of the running kernel. */
    public static KernelRelease here() {
        return new KernelRelease(System.getProperty("os.version", ""));
    }

    /** Returns whether this release is the given version or later. Returns false if the release cannot be parsed. */
    public boolean isAtLeast(int major, int minor) {
        var numbers = NUMBERS.matcher(text);
        if (!numbers.matches()) {
            return false;
        }
        int own = Integer.parseInt(numbers.group(1));
        return own > major || own == major && Integer.parseInt(numbers.group(2)) >= minor;
    }

    /**
     * Returns the maximum number of datagrams in one UDP GSO packet for a socket or TUN device (UDP_MAX_SEGMENTS in
     * Linux's include/linux/udp.h). The kernel rejects packets with more.
     */
    public int maxDatagrams() {
        return isAtLeast(6, 9) ? 128 : 64;
    }
}
