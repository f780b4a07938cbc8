package io.dunlin.cli.demo;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;

/**
 * A replacement for curl that uses the JDK's HTTP client. It writes the body to standard output, and the byte count and
 * elapsed seconds to standard error.
 *
 * <p>Arguments: the URL, the connect and read timeout in seconds, and an optional rate limit in bytes per second.
 */
final class JdkFetch {
    private JdkFetch() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int millis = (int) Duration.ofSeconds(Long.parseLong(arguments[1])).toMillis();
        int rateLimit = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 0;
        long start = System.nanoTime();
        var connection = URI.create(arguments[0]).toURL().openConnection();
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        long bytes;
        try (var in = connection.getInputStream()) {
            bytes = rateLimit == 0 ? in.transferTo(System.out) : transfer(in, System.out, rateLimit);
        }
        System.out.flush();
        System.err.printf(Locale.ROOT, "%d %.3f%n", bytes, (System.nanoTime() - start) / 1e9);
    }

    private static long transfer(InputStream in, OutputStream out, int rateLimit)
            throws IOException, InterruptedException {
        long bytes = 0;
        for (byte[] part = in.readNBytes(rateLimit / 10); part.length > 0; part = in.readNBytes(rateLimit / 10)) {
            out.write(part);
            bytes += part.length;
            Thread.sleep(100);
        }
        return bytes;
    }
}
