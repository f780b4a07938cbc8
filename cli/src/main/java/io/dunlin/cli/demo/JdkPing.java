package io.dunlin.cli.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Locale;

/**
 * A replacement for ping(8), based on {@code InetAddress.isReachable}. It is a separate program so that it can run in a
 * workload's network namespace. It sends three ICMP echo requests to each address. It then prints the address, the
 * reply count and the minimum round-trip time in milliseconds.
 */
final class JdkPing {
    private static final int REQUESTS = 3;
    private static final int TIMEOUT_MILLIS = 2000;

    private JdkPing() {}

    public static void main(String[] addresses) throws IOException {
        for (String text : addresses) {
            var address = InetAddress.getByName(text);
            int replies = 0;
            long shortest = Long.MAX_VALUE;
            for (int i = 0; i < REQUESTS; i++) {
                long start = System.nanoTime();
                if (address.isReachable(TIMEOUT_MILLIS)) {
                    replies++;
                    shortest = Math.min(shortest, System.nanoTime() - start);
                }
            }
            System.out.printf(Locale.ROOT, "%s %d %.2f%n", text, replies, replies == 0 ? 0 : shortest / 1e6);
        }
    }
}
