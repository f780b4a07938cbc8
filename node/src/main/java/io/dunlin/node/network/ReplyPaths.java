package io.dunlin.node.network;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Service;
import io.dunlin.node.edge.mesh.Target;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tells a backend that cannot answer a client's address from one that is only slow, by asking the backend's node
 * (docs/adr/0030). Each published port has one instance, which is confined to its event loop and never blocks.
 */
final class ReplyPaths {
    /** How long a report is awaited and used, from the time of the query. */
    static final Duration LIFETIME = Duration.ofSeconds(10);

    /** The number of backends that stand for a larger service, which bounds the queries. */
    private static final int MAX_BACKENDS = 4;

    /** Asks the node of a backend, without blocking. */
    interface Source {
        /** Passes the report to {@code onReport}, on any thread, unless the node does not answer. */
        void ask(Backend backend, IpAddress client, Consumer<ReplyPath> onReport);
    }

    private record Key(List<IpAddress> backend, boolean isIpv4) {}

    private record Query(long sentNanos, AtomicReference<ReplyPath> path) {}

    private final Supplier<Optional<Service>> service;
    private final Source source;
    private final LongSupplier nanoClock;
    private final Map<Key, Query> queries = new HashMap<>();

    ReplyPaths(Supplier<Optional<Service>> service, Source source, LongSupplier nanoClock) {
        this.service = service;
        this.source = source;
        this.nanoClock = nanoClock;
    }

    /**
     * Returns whether the reports so far show that no backend of a target can answer the client, and requests the missing
     * ones. One backend that can is enough, because the load balancer passes an unanswered SYN on to it.
     */
    boolean needsSourceNat(IpAddress client, Target target) {
        long now = nanoClock.getAsLong();
        queries.values().removeIf(query -> now - query.sentNanos() >= LIFETIME.toNanos());
        List<ReplyPath> paths = service.get().map(each -> backendsOf(each, target)).orElse(List.of()).stream()
                .map(backend -> pathOf(backend, client, now))
                .toList();
        return !paths.isEmpty() && paths.stream().noneMatch(path -> path.reaches(client));
    }

    private static List<Backend> backendsOf(Service service, Target target) {
        boolean isVip = service.vips().contains(target.address());
        return service.backends().stream()
                .filter(backend -> isVip
                        ? backend.state() == Backend.State.HEALTHY
                        : backend.addresses().contains(target.address()))
                .limit(MAX_BACKENDS)
                .toList();
    }

    private ReplyPath pathOf(Backend backend, IpAddress client, long now) {
        Query query = queries.computeIfAbsent(new Key(backend.addresses(), client.isIpv4()), _ -> {
            var path = new AtomicReference<>(ReplyPath.OPEN);
            source.ask(backend, client, path::set);
            return new Query(now, path);
        });
        return query.path().getAcquire();
    }
}
