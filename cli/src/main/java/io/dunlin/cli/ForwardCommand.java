package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node forward}: a port of this host that leads to a workload. */
@Command(
        name = "forward",
        description =
                "Leads connections to a port of this host on to a workload or a service of a network, until Ctrl-C. Needs no"
                        + " privilege beside that to ask the node, and none with --join.",
        footer = {
            "  overlay-node forward 8080 web:80",
            "  overlay-node forward --network backend 0.0.0.0:5432 db:5432",
            "  overlay-node forward --udp 5353 dns:53",
            "  overlay-node forward --join 192.0.2.10 --network backend 8080 web:80"
        })
final class ForwardCommand extends WayCommand implements Callable<Integer> {
    @Option(names = "--udp", description = "Datagrams, and no connections.")
    private boolean isUdp;

    @Parameters(
            index = "0",
            paramLabel = "[ADDRESS:]PORT",
            description = "Where to listen on this host. A port alone: for programs of this host. 0: any that is free.")
    private String listen = "";

    @Parameters(
            index = "1",
            paramLabel = "NAME:PORT",
            description = "A service, an endpoint or an address, and its port.")
    private String target = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        lead(listen, target, isUdp, (address, network) -> address + " leads to " + target + " in network " + network);
        return ExitCode.OK;
    }
}
