package io.dunlin.kubernetes;

import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.EndpointSlice;
import io.dunlin.kubernetes.objects.Resource;
import io.dunlin.kubernetes.objects.Service;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Computes each {@link ClusterView} from the objects of all namespaces. It resolves again only the Services that a change
 * concerns, and otherwise just refills the view's hash tables. Not thread-safe.
 */
final class ViewBuilder {
    /** The limit of a view's ports and their endpoints together. Each endpoint counts once for each of its ports. */
    static final int MAX_BACKENDS = 100_000;

    /**
     * A view, and what is missing from it.
     *
     * @param omitted the Services that did not fit
     */
    record Result(ClusterView view, List<String> omitted) {}

    private final String ownUid;
    private Members members;
    private Map<String, ResolvedService> services = Map.of();

    ViewBuilder(String ownUid) {
        this.ownUid = ownUid;
        this.members = new Members(List.of(), ownUid);
    }

    Result build(Map<Resource, List<ApiObject>> objects) {
        var namespaces = new ArrayList<Namespace>();
        for (Resource resource : objects.keySet()) {
            if (resource.kind() == Resource.Kind.SLICES) {
                namespaces.add(new Namespace(resource.namespace(), objects));
            }
        }
        Members next = membersOf(namespaces);
        var omitted = new ArrayList<String>();
        services = resolve(namespaces, next, omitted);
        members = next;
        return new Result(view(services.values(), members), omitted);
    }

    private Members membersOf(List<Namespace> namespaces) {
        var sources = new ArrayList<Members.Source>();
        for (Namespace namespace : namespaces) {
            for (String mode : List.of(Members.STRICT, Members.PERMISSIVE)) {
                for (EndpointSlice slice : namespace.slicesOf(mode)) {
                    sources.add(new Members.Source(namespace.name, slice));
                }
            }
        }
        return sources.equals(members.sources()) ? members : new Members(sources, ownUid);
    }

    private Map<String, ResolvedService> resolve(List<Namespace> namespaces, Members next, List<String> omitted) {
        Set<String> changedUids = next.changedSince(members);
        Map<String, ResolvedService> reusable = Objects.equals(next.self(), members.self()) ? services : Map.of();
        var resolved = new LinkedHashMap<String, ResolvedService>();
        long room = MAX_BACKENDS;
        for (Namespace namespace : namespaces) {
            for (Service service : namespace.services) {
                String name = service.name() + "." + namespace.name;
                List<EndpointSlice> slices = namespace.slicesOf(service.name());
                long size = ResolvedService.size(service, slices);
                if (size > room) {
                    omitted.add(name);
                    continue;
                }
                room -= size;
                ResolvedService earlier = reusable.get(name);
                resolved.put(
                        name,
                        earlier != null && earlier.isCurrent(service, slices, changedUids)
                                ? earlier
                                : new ResolvedService(namespace.name, service, slices, next));
            }
        }
        return resolved;
    }

    private static ClusterView view(Collection<ResolvedService> services, Members members) {
        var ports = new HashMap<InetSocketAddress, ServicePort>();
        var names = new HashMap<InetAddress, String>();
        var strictPorts = new HashMap<InetSocketAddress, String>();
        for (ResolvedService service : services) {
            ports.putAll(service.ports());
            strictPorts.putAll(service.strictPorts());
            for (ResolvedService.Name name : service.names()) {
                if (!name.isTerminating()) {
                    names.put(name.address(), name.text());
                } else if (!members.byAddress().containsKey(name.address())) {
                    names.putIfAbsent(name.address(), name.text());
                }
            }
        }
        return new ClusterView(members.byAddress(), ports, names, strictPorts);
    }

    /** The Services of a namespace, and its slices by the name of their Service. */
    private static final class Namespace {
        final String name;
        final List<Service> services = new ArrayList<>();
        private final Map<String, List<EndpointSlice>> slices = new HashMap<>();

        Namespace(String name, Map<Resource, List<ApiObject>> objects) {
            this.name = name;
            for (ApiObject object : objects.getOrDefault(Resource.services(name), List.of())) {
                services.add((Service) object);
            }
            for (ApiObject object : objects.getOrDefault(Resource.slices(name), List.of())) {
                var slice = (EndpointSlice) object;
                slices.computeIfAbsent(slice.service(), _ -> new ArrayList<>()).add(slice);
            }
        }

        List<EndpointSlice> slicesOf(String service) {
            return slices.getOrDefault(service, List.of());
        }
    }
}
