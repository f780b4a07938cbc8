package io.dunlin.agent.launch;

import io.dunlin.agent.options.AgentOptions;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * Recognizes a tool, probe or hook in a container of the private Kustomize component. It inherits the variables that are meant
 * for the container's server, including its name and its status port.
 */
final class SecondJvm {
    private SecondJvm() {}

    /**
     * Returns whether an older JVM holds the status port that this one has inherited. A server that loses the port to a
     * younger JVM or to another program must fail instead, because it would otherwise run without ever being called.
     */
    static boolean isThis(String flag, AgentOptions options) throws IOException {
        return flag.isEmpty()
                && options.names().domain().isPresent()
                && options.statusPort().isPresent()
                && hasOlderJvm(ProcessHandle.current(), ProcessHandle.allProcesses())
                && isTaken(options.statusPort().get());
    }

    static boolean hasOlderJvm(ProcessHandle own, Stream<ProcessHandle> processes) {
        Instant start = own.info().startInstant().orElse(Instant.MIN);
        return processes
                .filter(process -> process.pid() != own.pid())
                .map(ProcessHandle::info)
                .anyMatch(info -> info.command().orElse("").matches("(.*/)?java")
                        && !info.startInstant().orElse(Instant.MAX).isAfter(start));
    }

    private static boolean isTaken(HostPort port) throws IOException {
        try (var probe = new ServerSocket()) {
            probe.bind(port.address());
            return false;
        } catch (BindException _) {
            return true;
        }
    }
}
