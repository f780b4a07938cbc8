package io.dunlin.node.reconcile;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.loops.ResourceFactory;
import io.dunlin.vxlan.io.Traffic;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the traffic of a reconciled network and of its endpoints when they end, so that a platform can bill it. An endpoint is
 * attached again whenever its namespace is recreated. The log has one line for each attachment. Thread-safe.
 */
final class FinalCounters {
    private static final PrintableLog LOG = PrintableLog.of(FinalCounters.class);

    private final OverlayNetwork network;
    private final Consumer<String> log;
    private final Map<String, Meter> meters = new ConcurrentHashMap<>();

    /** The traffic of all attachments of one endpoint. */
    private final class Meter {
        private Traffic ended = Traffic.NONE;
        private @Nullable Endpoint attached;

        synchronized void onAttached(Endpoint endpoint) {
            attached = endpoint;
        }

        synchronized void onDetached() {
            if (attached != null) {
                Traffic traffic = attached.traffic();
                ended = ended.plus(traffic);
                log("endpoint " + attached.spec().name() + " of ", traffic);
                attached = null;
            }
        }

        synchronized Traffic total() {
            return attached == null ? ended : ended.plus(attached.traffic());
        }
    }

    FinalCounters(OverlayNetwork network, Consumer<String> log) {
        this.network = network;
        this.log = log;
    }

    /** Starts counting an endpoint's new attachment, and returns a handle that detaches it in the given way. */
    ResourceFactory.Handle counting(Endpoint endpoint, ResourceFactory.Handle detach) {
        Meter meter = meters.computeIfAbsent(endpoint.spec().name(), _ -> new Meter());
        meter.onAttached(endpoint);
        return () -> {
            try {
                detach.close();
            } finally {
                meter.onDetached();
            }
        };
    }

    /** Returns a view of the traffic of all an endpoint's attachments. It stays readable after the endpoint has been removed. */
    Supplier<Traffic> of(String endpoint) {
        Meter meter = meters.get(endpoint);
        return meter == null ? () -> Traffic.NONE : meter::total;
    }

    void onRemoved(String endpoint) {
        meters.remove(endpoint);
    }

    /** Logs the counters of the network, and those of the endpoints that were closed with it. */
    void onNetworkClosed() {
        meters.values().forEach(Meter::onDetached);
        log("", network.traffic());
    }

    private void log(String prefix, Traffic traffic) {
        if (!traffic.equals(Traffic.NONE)) {
            LOG.info(log, prefix + "network " + network.spec().name() + " " + traffic);
        }
    }
}
