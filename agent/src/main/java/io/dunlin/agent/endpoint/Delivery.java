package io.dunlin.agent.endpoint;

import io.dunlin.agent.log.Console;
import io.dunlin.node.Endpoint;
import io.dunlin.tcp.sockets.internal.Drain;
import io.dunlin.tcp.sockets.internal.DrainLimit;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Delivers what the application has written to its sockets when the JVM exits, as a kernel would. It ends the connections
 * that the application has left open, and then {@linkplain Drain drains} them. It must run in the agent's thread group.
 */
public record Delivery(Endpoint endpoint) {
    /**
     * Waits until the data has arrived, or its peers are gone or have stalled.
     *
     * @param stallLimit how long to wait for a peer that accepts no more data, if not for the default time
     */
    public void run(Optional<Duration> stallLimit) {
        deliver(stallLimit.map(DrainLimit::ofStall).orElse(DrainLimit.DEFAULT));
    }

    /** Like {@link #run}, but waits for as long as the peers live. It is for a process whose platform limits its exit. */
    public void runWithoutLimit() {
        deliver(DrainLimit.NONE);
    }

    private void deliver(DrainLimit limit) {
        SocketStack sockets = SocketStack.of(endpoint.socketHost());
        // The node's timers must keep running. A supervisor's threads inherit the group, but not the context class
        // loader.
        ClassLoader loader = Delivery.class.getClassLoader();
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        sockets.haltThreadsExcept(
                thread -> loader.equals(thread.getContextClassLoader()) || group.equals(thread.getThreadGroup()));
        sockets.closeConnections();

        var drain = new Drain(List.of(sockets), limit, stall -> Console.notice("the exit is " + stall));
        drain.awaitClosed();
        drain.undelivered()
                .ifPresent(data -> Console.warn("gave up delivering " + data + ", because "
                        + drain.reason(" (the option wait sets the limit)")));
        drain.undeliverable().ifPresent(data -> Console.warn("discarded " + data + ", because the peer is gone"));
        drain.resetRemaining();
    }
}
