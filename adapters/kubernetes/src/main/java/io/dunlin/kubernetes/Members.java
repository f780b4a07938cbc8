package io.dunlin.kubernetes;

import io.dunlin.kubernetes.objects.Endpoint;
import io.dunlin.kubernetes.objects.EndpointSlice;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The pods that the slices of the member Services list. Immutable. */
final class Members {
    static final String PERMISSIVE = "dunlin-permissive";
    static final String STRICT = "dunlin-strict";

    /** A slice of a member Service. */
    record Source(String namespace, EndpointSlice slice) {}

    /** One address of a member. A pod with both families has two entries, which are linked. */
    private record Entry(
            Pod pod, Endpoint endpoint, @Nullable Entry other) {}

    private final Map<String, Entry> byUid = new HashMap<>();
    private final Map<InetAddress, Pod> byAddress = new LinkedHashMap<>();
    private final List<Source> sources;
    private final String ownUid;

    /** @param sources has a namespace's strict slices first, so that a pod that is changing its mode counts as strict */
    Members(List<Source> sources, String ownUid) {
        this.sources = sources;
        this.ownUid = ownUid;
        for (Source source : sources) {
            boolean isStrict = source.slice().service().equals(STRICT);
            for (Endpoint endpoint : source.slice().endpoints()) {
                add(source.namespace(), endpoint, isStrict);
            }
        }
    }

    private void add(String namespace, Endpoint endpoint, boolean isStrict) {
        Entry known = byUid.get(endpoint.uid());
        if (endpoint.uid().isEmpty() || known != null && (known.other() != null || matches(known, endpoint))) {
            return;
        }
        boolean mode = known == null ? isStrict : known.pod().isStrict();
        var pod = new Pod(endpoint.uid(), namespace, endpoint.pod(), endpoint.address(), mode);
        byUid.put(pod.uid(), new Entry(pod, endpoint, known));
        Pod rival = byAddress.putIfAbsent(pod.address(), pod);
        if (rival != null && !endpoint.isTerminating() && isTerminating(rival)) {
            byAddress.put(pod.address(), pod);
        }
    }

    List<Source> sources() {
        return sources;
    }

    Map<InetAddress, Pod> byAddress() {
        return byAddress;
    }

    /**
     * Returns the member whose UID an endpoint names, with the endpoint's address if that is one of the member's. An endpoint that
     * names no pod, as in a slice that was written by hand, leads to the member at its address.
     */
    @Nullable
    Pod of(Endpoint endpoint) {
        if (endpoint.uid().isEmpty()) {
            return byAddress.get(endpoint.address());
        }
        Entry entry = byUid.get(endpoint.uid());
        if (entry == null) {
            return null;
        }
        Entry other = entry.other();
        return other != null && matches(other, endpoint) ? other.pod() : entry.pod();
    }

    /** Returns this pod's own entry, which names its node and its zone. */
    @Nullable
    Endpoint self() {
        Entry entry = byUid.get(ownUid);
        return entry == null ? null : entry.endpoint();
    }

    /** Returns the UIDs of all pods that may have joined, left or changed: those in slices that differ. */
    Set<String> changedSince(Members earlier) {
        var uids = new HashSet<String>();
        addUidsMissingFrom(earlier, uids);
        earlier.addUidsMissingFrom(this, uids);
        return uids;
    }

    private void addUidsMissingFrom(Members others, Set<String> uids) {
        for (Source source : sources) {
            if (!others.sources.contains(source)) {
                for (Endpoint endpoint : source.slice().endpoints()) {
                    uids.add(endpoint.uid());
                }
            }
        }
    }

    private boolean isTerminating(Pod pod) {
        Entry entry = byUid.get(pod.uid());
        return entry != null && entry.endpoint().isTerminating();
    }

    private static boolean matches(Entry entry, Endpoint endpoint) {
        return entry.pod().address().equals(endpoint.address());
    }
}
