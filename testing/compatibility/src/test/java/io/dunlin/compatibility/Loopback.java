package io.dunlin.compatibility;

/** Derives addresses in 127.0.0.0/8 from the process ID, so that concurrent test runs can all use the default ports. */
public final class Loopback {
    private static final long PID = ProcessHandle.current().pid();

    private Loopback() {}

    /**
     * Returns a loopback address that is specific to this JVM.
     *
     * @param host the last octet, 1 to 254
     */
    public static String address(int host) {
        return "127." + (128 + (PID >> 8) % 128) + "." + PID % 256 + "." + host;
    }
}
