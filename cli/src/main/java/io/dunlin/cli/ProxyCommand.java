package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node proxy}: runs a SOCKS proxy that gives local programs access to an overlay network. */
@Command(
        name = "proxy",
        description = {
            "Run a SOCKS5 proxy for an overlay network.",
            "Lets local programs, such as browsers, reach workloads and services by name. Runs until Ctrl-C."
        },
        footer = {
            "  overlay-node proxy --socks 1080",
            "  curl --proxy socks5h://localhost:1080 http://web/    # in another terminal"
        })
final class ProxyCommand extends ForwardingCommand implements Callable<Integer> {
    @Option(
            names = "--socks",
            paramLabel = "[ADDRESS:]PORT",
            required = true,
            description =
                    "Set the local address to listen on. ADDRESS defaults to loopback; port 0 picks a free port. Required.")
    private String listen = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        forward(listen, null, false, (address, network) -> "socks5h://" + address + " forwards to network " + network);
        return ExitCode.OK;
    }
}
