package io.dunlin.cli.demo;

import java.io.IOException;

/**
 * Repeats {@link JdkFetch}, with a new connection for each request, because services balance connections.
 *
 * <p>Arguments: the URL and the number of requests.
 */
final class RepeatedFetch {
    private static final String TIMEOUT_SECONDS = "10";

    private RepeatedFetch() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.setProperty("http.keepAlive", "false");
        for (int i = Integer.parseInt(arguments[1]); i > 0; i--) {
            JdkFetch.main(new String[] {arguments[0], TIMEOUT_SECONDS});
        }
    }
}
