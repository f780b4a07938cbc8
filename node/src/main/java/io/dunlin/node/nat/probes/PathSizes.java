package io.dunlin.node.nat.probes;

import io.dunlin.node.packet.path.PathMtus;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tracks the path MTU to each VTEP and publishes it to the workers. Two sources are combined: the path MTU that the
 * kernel has learned from routers and interfaces, and the probe results from {@link SizeSearch}. Not thread-safe.
 */
final class PathSizes {
    /**
     * The interval at which reduced path MTUs are refreshed from the kernel. The kernel expires a learned path MTU
     * after ten minutes (net.ipv4.route.mtu_expires).
     */
    static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    private final int interfaceMtu;
    private final PathProber.Routes routes;
    private final PathMtus published;
    private final Function<IpAddress, String> label;
    private final Consumer<String> log;
    private final Map<IpAddress, Integer> kernelMtus = new HashMap<>();
    private final Map<IpAddress, Integer> found = new HashMap<>();

    /**
     * Creates a tracker with no reduced path MTUs.
     *
     * @param interfaceMtu the size of the largest packet that this host sends
     * @param label describes a VTEP in log messages
     * @param log receives a log message for each change
     */
    PathSizes(
            int interfaceMtu,
            PathProber.Routes routes,
            PathMtus published,
            Function<IpAddress, String> label,
            Consumer<String> log) {
        this.label = label;
        this.interfaceMtu = interfaceMtu;
        this.routes = routes;
        this.published = published;
        this.log = log;
    }

    /**
     * Refreshes the kernel's path MTU for the given VTEPs, after the kernel has rejected packets to them as too big.
     */
    void onPacketsTooBig(List<IpAddress> vteps) {
        vteps.forEach(this::queryKernel);
        publish();
    }

    /**
     * Queries the kernel again for the VTEPs that have a reduced path MTU.
     *
     * @param isGone tests for the VTEPs to forget, because they have no underlay address to query
     */
    void poll(Predicate<IpAddress> isGone) {
        if (!kernelMtus.isEmpty() || !found.isEmpty()) {
            kernelMtus.keySet().removeIf(isGone);
            found.keySet().removeIf(isGone);
            List.copyOf(kernelMtus.keySet()).forEach(this::queryKernel);
            publish();
        }
    }

    private void queryKernel(IpAddress vtep) {
        int before = mtuTo(vtep);
        try {
            put(kernelMtus, vtep, routes.mtuTo(vtep));
        } catch (IOException e) {
            // There is currently no route to the VTEP; the data path counts those drops. Keep the old MTU in case the
            // route is restored.
            return;
        }
        logChange(vtep, before);
    }

    /** Records a path MTU that was found by probing. */
    void found(IpAddress vtep, int size) {
        int before = mtuTo(vtep);
        put(found, vtep, size);
        if (mtuTo(vtep) != before) {
            logChange(vtep, before);
            publish();
        }
    }

    private void put(Map<IpAddress, Integer> mtus, IpAddress vtep, int mtu) {
        if (mtu < interfaceMtu) {
            mtus.put(vtep, mtu);
        } else {
            mtus.remove(vtep);
        }
    }

    private void logChange(IpAddress vtep, int before) {
        int current = mtuTo(vtep);
        if (current < before) {
            log.accept("the path MTU to " + label.apply(vtep) + " is " + current + " bytes, below the underlay MTU of "
                    + interfaceMtu + ": workloads are told to send smaller packets");
        } else if (current > before) {
            log.accept("the path MTU to " + label.apply(vtep) + " has increased to " + current + " bytes");
        }
    }

    /** Returns the smaller of the kernel's path MTU and the probed path MTU. */
    int mtuTo(IpAddress vtep) {
        return Math.min(kernelMtus.getOrDefault(vtep, interfaceMtu), found.getOrDefault(vtep, interfaceMtu));
    }

    /** Returns the size of the largest packet that the kernel will send to the VTEP, in bytes. */
    int sendable(IpAddress vtep) {
        return kernelMtus.getOrDefault(vtep, interfaceMtu);
    }

    private void publish() {
        var all = new HashMap<>(kernelMtus);
        found.forEach((vtep, mtu) -> all.merge(vtep, mtu, Math::min));
        published.replace(all);
    }
}
