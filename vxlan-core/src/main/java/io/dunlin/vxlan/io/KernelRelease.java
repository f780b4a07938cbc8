package io.dunlin.vxlan.io;

import java.util.regex.Pattern;

/**
 * A release of Linux, for what cannot be asked of the kernel itself.
 *
 * @param text as {@code uname -r} has it
 */
public record KernelRelease(String text) {
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4}).*");

    /** Returns this machine's. */
    public static KernelRelease here() {
        return new KernelRelease(System.getProperty("os.version", ""));
    }

    /** Whether it is this release or a later one. One that cannot be read counts as old. */
    public boolean isAtLeast(int major, int minor) {
        var numbers = NUMBERS.matcher(text);
        if (!numbers.matches()) {
            return false;
        }
        int own = Integer.parseInt(numbers.group(1));
        return own > major || own == major && Integer.parseInt(numbers.group(2)) >= minor;
    }

    /** Datagrams that a socket or a TUN device takes as one: UDP_MAX_SEGMENTS in Linux's include/linux/udp.h. More are refused. */
    public int mostDatagrams() {
        return isAtLeast(6, 9) ? 128 : 64;
    }
}
