package io.dunlin.kubernetes;

import io.dunlin.kubernetes.client.ApiFailure;
import io.dunlin.kubernetes.client.Store;
import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.Endpoint;
import io.dunlin.kubernetes.objects.EndpointSlice;
import io.dunlin.kubernetes.objects.LimitException;
import io.dunlin.kubernetes.objects.Resource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The latest objects of each resource, and whether they can still be relied on. Its monitor guards all stores. */
final class ClusterState {
    /** How long a first list is retried before the view goes without it. A throttled or early request soon succeeds. */
    static final Duration FIRST_TIMEOUT = Duration.ofSeconds(3);

    /** A refusal that lasts this long withdraws the Services that have no strict pod. A restarting server refuses briefly. */
    static final Duration MAX_REFUSAL = Duration.ofSeconds(30);

    /**
     * The objects from which a view is built.
     *
     * @param revision differs whenever another component does
     * @param objects has a namespace's Services only together with its slices
     * @param isSettled whether each resource has been listed, or has failed and been looked up in the saved view
     */
    record Snapshot(long revision, Map<Resource, List<ApiObject>> objects, boolean isSettled) {}

    private final Map<Resource, Copy> copies = new LinkedHashMap<>();
    private final List<String> namespaces;
    private final LongSupplier nanoTime;
    private final Runnable onChange;
    private long revision;

    /** @param onChange must not block, because it runs under the monitor */
    ClusterState(List<String> namespaces, LongSupplier nanoTime, Runnable onChange) {
        this.namespaces = List.copyOf(namespaces);
        this.nanoTime = nanoTime;
        this.onChange = onChange;
        for (String namespace : namespaces) {
            copies.put(Resource.services(namespace), new Copy());
            copies.put(Resource.slices(namespace), new Copy());
        }
    }

    Set<Resource> resources() {
        return copies.keySet();
    }

    Store store(Resource resource) {
        return copy(resource);
    }

    synchronized Snapshot snapshot() {
        var objects = new LinkedHashMap<Resource, List<ApiObject>>();
        boolean isSettled = true;
        for (String namespace : namespaces) {
            Copy services = copy(Resource.services(namespace));
            Copy slices = copy(Resource.slices(namespace));
            isSettled &= services.isSettled && slices.isSettled;
            if (slices.isKnown) {
                objects.put(Resource.slices(namespace), List.copyOf(slices.objects.values()));
                if (services.isKnown && !services.isOutdated && !slices.isOutdated) {
                    objects.put(Resource.services(namespace), List.copyOf(services.objects.values()));
                } else {
                    List<ApiObject> strict = withStrictPods(services, slices);
                    if (!strict.isEmpty()) {
                        objects.put(Resource.services(namespace), strict);
                    }
                }
            }
        }
        return new Snapshot(revision, objects, isSettled);
    }

    /** Returns the Services that must not be left to the kernel, however old they are. */
    private static List<ApiObject> withStrictPods(Copy services, Copy slices) {
        List<EndpointSlice> all =
                slices.objects.values().stream().map(EndpointSlice.class::cast).toList();
        Set<InetAddress> strict = all.stream()
                .filter(slice -> slice.service().equals(Members.STRICT))
                .flatMap(slice -> slice.endpoints().stream().map(Endpoint::address))
                .collect(Collectors.toSet());
        return all.stream()
                .filter(slice -> !slice.service().equals(Members.STRICT))
                .filter(slice ->
                        slice.endpoints().stream().map(Endpoint::address).anyMatch(strict::contains))
                .map(EndpointSlice::service)
                .distinct()
                .flatMap(name -> Stream.ofNullable(services.objects.get(name)))
                .toList();
    }

    synchronized boolean isFailing() {
        return copies.values().stream().anyMatch(copy -> copy.failure != null);
    }

    /** Returns how long ago the server last confirmed the objects that it no longer provides. */
    synchronized Optional<Duration> staleness() {
        long now = nanoTime.getAsLong();
        return copies.values().stream()
                .filter(copy -> copy.failure != null)
                .flatMap(copy -> Stream.ofNullable(copy.confirmedAt))
                .map(at -> Duration.ofNanos(now - at))
                .max(Comparator.naturalOrder());
    }

    /** Returns whether the first list of some resource has failed since the last {@link #restore}. */
    synchronized boolean needsSavedView() {
        for (Copy copy : copies.values()) {
            if (copy.needsSavedView()) {
                return true;
            }
        }
        return false;
    }

    /** Substitutes saved objects for each first list that has failed. */
    synchronized void restore(Map<Resource, List<ApiObject>> saved) {
        copies.forEach((resource, copy) -> copy.restore(saved.get(resource)));
    }

    synchronized List<String> problems() {
        var problems = new ArrayList<String>();
        copies.forEach((resource, copy) -> {
            if (copy.failure != null) {
                problems.add(Objects.toString(copy.failure.getMessage()));
            } else if (resource.kind() == Resource.Kind.SERVICES && copy.isKnown) {
                for (String service : List.of(Members.PERMISSIVE, Members.STRICT)) {
                    if (!copy.objects.containsKey(service)) {
                        problems.add("namespace " + resource.namespace() + " has no Service " + service
                                + ", which lists the pods that have the agent: install Dunlin in that namespace");
                    }
                }
            }
        });
        return problems;
    }

    private Copy copy(Resource resource) {
        return Objects.requireNonNull(copies.get(resource));
    }

    private void changed() {
        revision++;
        onChange.run();
    }

    /** A list replaces its predecessor, so only the larger of the two counts. */
    private void checkTotal(long additionalBytes) throws LimitException {
        long bytes = additionalBytes;
        for (Copy copy : copies.values()) {
            bytes += Math.max(copy.bytes, copy.listBytes);
        }
        LimitException.checkTotal(bytes);
    }

    private final class Copy implements Store {
        private Map<String, ApiObject> objects = new TreeMap<>();
        private Map<String, ApiObject> list = new TreeMap<>();
        private long bytes;
        private long listBytes;
        private boolean isKnown;
        private boolean isSettled;
        private boolean isOutdated;
        private @Nullable ApiFailure failure;
        private long refusedSince;
        private long failingSince;
        private @Nullable Long confirmedAt;

        @Override
        public void beginList() {
            synchronized (ClusterState.this) {
                list = new TreeMap<>();
                listBytes = 0;
            }
        }

        @Override
        public void addToList(ApiObject object) throws LimitException {
            synchronized (ClusterState.this) {
                listBytes += object.footprint() - footprint(list.put(object.name(), object));
                checkTotal(0);
            }
        }

        @Override
        public void finishList() {
            synchronized (ClusterState.this) {
                objects = list;
                bytes = listBytes;
                beginList();
                isKnown = true;
                isSettled = true;
                isOutdated = false;
                watching();
                changed();
            }
        }

        @Override
        public void watching() {
            synchronized (ClusterState.this) {
                failure = null;
                confirmedAt = nanoTime.getAsLong();
            }
        }

        @Override
        public void put(ApiObject object) throws LimitException {
            synchronized (ClusterState.this) {
                confirmedAt = nanoTime.getAsLong();
                ApiObject previous = objects.get(object.name());
                if (!object.equals(previous)) {
                    long growth = object.footprint() - footprint(previous);
                    checkTotal(growth);
                    objects.put(object.name(), object);
                    bytes += growth;
                    changed();
                }
            }
        }

        @Override
        public void remove(String name) {
            synchronized (ClusterState.this) {
                bytes -= footprint(objects.remove(name));
                changed();
            }
        }

        @Override
        public void failed(ApiFailure next) {
            synchronized (ClusterState.this) {
                beginList();
                long now = nanoTime.getAsLong();
                if (failure == null || failure.reason() != ApiFailure.Reason.REFUSED) {
                    refusedSince = now;
                }
                if (failure == null) {
                    failingSince = now;
                }
                failure = next;
                boolean outdates = switch (next.reason()) {
                    case UNAVAILABLE -> false;
                    case REFUSED -> now - refusedSince >= MAX_REFUSAL.toNanos();
                    case TOO_LARGE -> true;
                };
                if (!isSettled || outdates && !isOutdated) {
                    isOutdated |= outdates;
                    changed();
                }
            }
        }

        boolean needsSavedView() {
            return !isSettled && failure != null;
        }

        void restore(@Nullable List<ApiObject> saved) {
            if (needsSavedView() && (saved != null || !isWorthRetrying())) {
                if (saved != null) {
                    for (ApiObject object : saved) {
                        bytes += object.footprint() - footprint(objects.put(object.name(), object));
                    }
                    isKnown = true;
                }
                isSettled = true;
                changed();
            }
        }

        private boolean isWorthRetrying() {
            return failure != null
                    && failure.reason() == ApiFailure.Reason.UNAVAILABLE
                    && nanoTime.getAsLong() - failingSince < FIRST_TIMEOUT.toNanos();
        }

        private static long footprint(@Nullable ApiObject object) {
            return object == null ? 0 : object.footprint();
        }
    }
}
