package io.dunlin.testkit;

import java.util.List;
import java.util.stream.Stream;

/** Builds a dnsmasq command line. The server ignores the host's configuration and uses only the given settings. */
public final class NameServer {
    private static final List<String> BASE_COMMAND = List.of(
            "dnsmasq",
            "--keep-in-foreground",
            "--conf-file=/dev/null",
            "--no-resolv",
            "--no-hosts",
            "--pid-file",
            "--user=root");

    private NameServer() {}

    /**
     * Returns the command line with the given settings.
     *
     * @param settings dnsmasq options, such as {@code --listen-address=192.0.2.1} and
     *     {@code --host-record=a.test,192.0.2.7}
     */
    public static String[] command(String... settings) {
        return Stream.concat(BASE_COMMAND.stream(), Stream.of(settings)).toArray(String[]::new);
    }
}
