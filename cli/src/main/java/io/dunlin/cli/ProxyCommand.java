package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node proxy}: a SOCKS proxy into a network. */
@Command(
        name = "proxy",
        description =
                "Lets programs of this host that know SOCKS 5, such as browsers, into a network with its names, until Ctrl-C.",
        footer = {
            "  overlay-node proxy --socks 1080",
            "  curl --proxy socks5h://localhost:1080 http://web/      in another terminal"
        })
final class ProxyCommand extends WayCommand implements Callable<Integer> {
    @Option(
            names = "--socks",
            paramLabel = "[ADDRESS:]PORT",
            required = true,
            description = "Where to listen on this host. A port alone: for programs of this host. 0: any that is free.")
    private String listen = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        lead(listen, null, false, (address, network) -> "socks5h://" + address + " leads into network " + network);
        return ExitCode.OK;
    }
}
