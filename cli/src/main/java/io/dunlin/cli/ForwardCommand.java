package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node forward}: forwards a local port to a workload. */
@Command(
        name = "forward",
        description = {
            "Forward a local port to a workload or service.",
            "Runs until Ctrl-C. Requires only access to the node's control socket, and no privileges at all with --join."
        },
        footer = {
            "  overlay-node forward 8080 web:80",
            "  overlay-node forward --network backend 0.0.0.0:5432 db:5432",
            "  overlay-node forward --udp 5353 dns:53",
            "  overlay-node forward --join 192.0.2.10 --network backend 8080 web:80"
        })
final class ForwardCommand extends ForwardingCommand implements Callable<Integer> {
    @Option(names = "--udp", description = "Forward UDP instead of TCP.")
    private boolean isUdp;

    @Parameters(
            index = "0",
            paramLabel = "[ADDRESS:]PORT",
            description = "The local address to listen on. ADDRESS defaults to loopback; port 0 picks a free port.")
    private String listen = "";

    @Parameters(
            index = "1",
            paramLabel = "NAME:PORT",
            description = "The target: a service name, endpoint name or IP address, and a port.")
    private String target = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        forward(
                listen,
                target,
                isUdp,
                (address, network) -> address + " forwards to " + target + " in network " + network);
        return ExitCode.OK;
    }
}
