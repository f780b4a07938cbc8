package io.dunlin.node.edge.dns;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.edge.dns.ForwardingGate.Verdict;
import io.dunlin.node.platform.KernelRoute;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a namespace has a route through an interface that is not one of its endpoints. A runtime may add that
 * interface after the endpoint, so the routes are read when a query needs them, and not on a worker. Thread-safe.
 */
final class OtherInterfaces {
    private static final PrintableLog LOG = PrintableLog.of(OtherInterfaces.class);

    static final Duration MAX_AGE = Duration.ofSeconds(1);
    static final int MAX_WAITING = 256;

    private static final String LOOPBACK = "lo";

    /** Reads the routes of the namespace. */
    @FunctionalInterface
    interface Routes {
        List<KernelRoute> read() throws IOException;
    }

    private record Reading(Verdict verdict, long atNanos) {}

    private final String endpoint;
    private final Routes routes;
    private final List<String> devices;
    private final int renamedDevices;
    private final Executor executor;
    private final LongSupplier nanoClock;
    private final List<Consumer<Verdict>> waiting = new ArrayList<>();
    private volatile @Nullable Reading last;
    private volatile boolean hasFailed;

    /**
     * Creates an instance that has not read the routes yet.
     *
     * @param devices the interfaces of the namespace's endpoints
     * @param renamedDevices the number of further endpoints, whose interfaces have unknown names
     */
    OtherInterfaces(
            String endpoint,
            Routes routes,
            List<String> devices,
            int renamedDevices,
            Executor executor,
            LongSupplier nanoClock) {
        this.endpoint = endpoint;
        this.routes = routes;
        this.devices = devices;
        this.renamedDevices = renamedDevices;
        this.executor = executor;
        this.nanoClock = nanoClock;
    }

    /** Implements {@link ForwardingGate#verdict}. */
    Verdict verdict() {
        Reading reading = last;
        return reading == null || nanoClock.getAsLong() - reading.atNanos() >= MAX_AGE.toNanos()
                ? Verdict.UNKNOWN
                : reading.verdict();
    }

    /** Implements {@link ForwardingGate#decide}. */
    void decide(Consumer<Verdict> result) {
        int position;
        synchronized (this) {
            position = waiting.size();
            if (position < MAX_WAITING) {
                waiting.add(result);
            }
        }
        if (position == MAX_WAITING) {
            result.accept(Verdict.UNKNOWN);
        } else if (position == 0) {
            try {
                executor.execute(this::read);
            } catch (RejectedExecutionException _) {
                finish(Verdict.UNKNOWN); // The node is closing.
            }
        }
    }

    private void read() {
        Verdict verdict = Verdict.UNKNOWN;
        try {
            verdict = exist() ? Verdict.FORWARD : Verdict.REFUSE;
            last = new Reading(verdict, nanoClock.getAsLong());
        } finally {
            finish(verdict);
        }
    }

    private void finish(Verdict verdict) {
        List<Consumer<Verdict>> results;
        synchronized (this) {
            results = List.copyOf(waiting);
            waiting.clear();
        }
        results.forEach(result -> result.accept(verdict));
    }

    private boolean exist() {
        try {
            return routes.read().stream()
                            .filter(OtherInterfaces::isConfigured)
                            .map(KernelRoute::device)
                            .filter(device -> !device.equals(LOOPBACK) && !devices.contains(device))
                            .distinct()
                            .count()
                    > renamedDevices;
        } catch (IOException e) {
            if (!hasFailed) {
                hasFailed = true;
                LOG.warn(
                        "endpoint {}: cannot read its routes, so it resolves no external names: {}",
                        endpoint,
                        e.toString());
            }
            return false;
        }
    }

    /** Every interface that is up has link-local and multicast routes, even if it leads nowhere. A blackhole has the device "*". */
    private static boolean isConfigured(KernelRoute route) {
        var destination = route.destination().base().toInetAddress();
        return !destination.isLinkLocalAddress()
                && !destination.isMulticastAddress()
                && !route.device().equals("*");
    }
}
