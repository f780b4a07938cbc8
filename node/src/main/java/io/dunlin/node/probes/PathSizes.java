package io.dunlin.node.probes;

import io.dunlin.node.path.PathMtus;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tracks the path MTU to each VTEP and publishes it to the workers. It combines what the kernel has learned from
 * routers and interfaces with the results of {@link SizeSearch}. Not thread-safe.
 */
final class PathSizes {
    /**
     * The interval between checks whether the kernel has expired a learned path MTU, which it does after ten minutes
     * (net.ipv4.route.mtu_expires).
     */
    static final Duration PAUSE = Duration.ofSeconds(10);

    private final int whole;
    private final PathProber.Routes routes;
    private final PathMtus published;
    private final Consumer<String> news;
    private final Map<IpAddress, Integer> said = new HashMap<>();
    private final Map<IpAddress, Integer> found = new HashMap<>();

    /**
     * @param whole the size of the largest packet that this host sends
     * @param news receives a log message for each change
     */
    PathSizes(int whole, PathProber.Routes routes, PathMtus published, Consumer<String> news) {
        this.whole = whole;
        this.routes = routes;
        this.published = published;
        this.news = news;
    }

    /** Queries the kernel's path MTU for the VTEPs to which it rejected packets as too big. */
    void refused(List<IpAddress> vteps) {
        vteps.forEach(this::ask);
        publish();
    }

    /** Queries the kernel again for the VTEPs that have a reduced path MTU. */
    void look() {
        if (!said.isEmpty()) {
            List.copyOf(said.keySet()).forEach(this::ask);
            publish();
        }
    }

    private void ask(IpAddress vtep) {
        int before = largest(vtep);
        try {
            put(said, vtep, routes.mtuTo(vtep));
        } catch (IOException e) {
            return; // currently no route, which the data path counts; keep the old value for when the route returns
        }
        tell(vtep, before);
    }

    /** Records a path MTU that was found by probing. */
    void found(IpAddress vtep, int size) {
        int before = largest(vtep);
        put(found, vtep, size);
        if (largest(vtep) != before) {
            tell(vtep, before);
            publish();
        }
    }

    private void put(Map<IpAddress, Integer> mtus, IpAddress vtep, int mtu) {
        if (mtu < whole) {
            mtus.put(vtep, mtu);
        } else {
            mtus.remove(vtep);
        }
    }

    private void tell(IpAddress vtep, int before) {
        int now = largest(vtep);
        if (now < before) {
            news.accept("the path MTU to " + vtep + " is " + now + " bytes, below the underlay MTU of " + whole
                    + ": workloads are told to send smaller packets");
        } else if (now > before) {
            news.accept("the path MTU to " + vtep + " has increased to " + now + " bytes");
        }
    }

    /** Returns the smaller of the kernel's path MTU and the probed path MTU. */
    int largest(IpAddress vtep) {
        return Math.min(said.getOrDefault(vtep, whole), found.getOrDefault(vtep, whole));
    }

    /** Returns the size of the largest packet that the kernel accepts for the VTEP. */
    int sendable(IpAddress vtep) {
        return said.getOrDefault(vtep, whole);
    }

    private void publish() {
        var all = new HashMap<>(said);
        found.forEach((vtep, mtu) -> all.merge(vtep, mtu, Math::min));
        published.become(all);
    }
}
