package io.dunlin.cli;

import io.dunlin.daemon.config.PathSettings;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.RelayOptions;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code run} for relaying and links. Each overrides its key in the configuration file. */
final class PathOptions {
    @Option(
            names = "--relay",
            paramLabel = "true|false",
            description = "Forward traffic between members that cannot reach each other. Default: true.")
    private @Nullable String relay;

    @Option(
            names = "--relay-max-pairs",
            paramLabel = "N",
            description = "Relay for at most N pairs of members at a time. Default: 1024.")
    private @Nullable Integer maxPairs;

    @Option(
            names = "--relay-max-rate",
            paramLabel = "RATE",
            description = "Limit the total rate of relayed traffic, such as 500Mbit. Default: 10Gbit.")
    private @Nullable String maxRate;

    @Option(
            names = "--tls-listen",
            paramLabel = "[ADDRESS:]PORT",
            description = "Also accept links over TLS, for nodes whose network allows only HTTPS."
                    + " A port without an address, usually 443, listens on all interfaces.")
    private @Nullable String tlsListen;

    @Option(
            names = "--link-proxy",
            paramLabel = "URL|none",
            description = "Set the HTTP CONNECT proxy through which links may be dialed. Default: from HTTPS_PROXY.")
    private @Nullable String proxy;

    /**
     * Returns the options with those settings replaced that the command line has.
     *
     * @throws BadInput if a value is invalid
     */
    NodeOptions applyTo(NodeOptions options) {
        RelayOptions limits = apply("--relay", options.relay(), relay, PathSettings::withEnabled);
        limits = apply("--relay-max-pairs", limits, maxPairs, RelayOptions::maxPairs);
        limits = apply("--relay-max-rate", limits, maxRate, PathSettings::withMaxRate);
        LinkOptions links = apply("--tls-listen", options.links(), tlsListen, PathSettings::withTlsListen);
        return options.relay(limits).links(apply("--link-proxy", links, proxy, PathSettings::withProxy));
    }

    private static <S, V> S apply(String flag, S settings, @Nullable V value, BiFunction<S, V, S> setter) {
        return BadInput.validated(flag + ": ", () -> value == null ? settings : setter.apply(settings, value));
    }

    /**
     * Checks that the TLS port can be bound, so that a daemon that waits for a swarm fails at once rather than in
     * {@code swarm init}. A specific address is not checked, because the host may not have it yet.
     *
     * @throws BadInput if the port is in use or requires a privilege
     */
    void checkTlsPort() {
        HostPort address = applyTo(NodeOptions.DEFAULT).links().tlsListen().orElse(null);
        InetAddress host = address == null ? null : address.address().getAddress();
        if (address == null || host == null || !host.isAnyLocalAddress()) {
            return;
        }
        try {
            new ServerSocket(address.port(), 1, host).close();
        } catch (IOException e) {
            throw new BadInput(
                    "--tls-listen: cannot listen on " + address + ": " + OneLine.reason(e)
                            + ": choose a free port; one below 1024 requires root or CAP_NET_BIND_SERVICE",
                    e);
        }
    }
}
