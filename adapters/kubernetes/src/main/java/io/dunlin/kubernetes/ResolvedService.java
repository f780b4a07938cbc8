package io.dunlin.kubernetes;

import io.dunlin.kubernetes.objects.Endpoint;
import io.dunlin.kubernetes.objects.EndpointSlice;
import io.dunlin.kubernetes.objects.Port;
import io.dunlin.kubernetes.objects.Service;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What one Service contributes to a view. Immutable, so that views share it until something that it depends on changes. */
final class ResolvedService {
    /** The name of a ClusterIP, or of a pod that is no member. */
    record Name(InetAddress address, String text, boolean isTerminating) {}

    private final Service service;
    private final List<EndpointSlice> slices;
    private final Map<InetSocketAddress, ServicePort> ports = new HashMap<>();
    private final List<Name> names = new ArrayList<>();
    private final Map<InetSocketAddress, String> strictPorts = new HashMap<>();

    ResolvedService(String namespace, Service service, List<EndpointSlice> slices, Members members) {
        this.service = service;
        this.slices = slices;
        String name = service.name() + "." + namespace;
        for (InetAddress clusterIp : service.clusterIps()) {
            names.add(new Name(clusterIp, "service " + name, false));
            if (!service.hasOtherProxy()) {
                addPorts(name, clusterIp, service.isLocal(), members);
            }
        }
        if (!service.clusterIps().isEmpty()
                && membersOf(slices, members).stream().anyMatch(Pod::isStrict)) {
            protect(name, members);
        }
        for (EndpointSlice slice : slices) {
            for (Endpoint endpoint : slice.endpoints()) {
                Pod member = members.of(endpoint);
                if (!endpoint.pod().isEmpty()
                        && (member == null || !member.address().equals(endpoint.address()))) {
                    String text = ClusterView.podName(endpoint.pod(), namespace);
                    names.add(new Name(endpoint.address(), text, endpoint.isTerminating()));
                }
            }
        }
    }

    /** Claims every address of a Service with a strict pod, so that the kernel gets none of its calls. */
    private void protect(String name, Members members) {
        for (InetAddress external : service.externalIps()) {
            if (!service.hasOtherProxy()) {
                addPorts(name, external, false, members);
            }
        }
        for (List<InetAddress> addresses : List.of(service.clusterIps(), service.externalIps(), service.proxiedIps())) {
            for (InetAddress address : addresses) {
                strictPorts.put(new InetSocketAddress(address, ClusterView.UDP), name);
                service.ports().forEach(port -> strictPorts.put(new InetSocketAddress(address, port.number()), name));
            }
        }
    }

    /** Returns an upper bound of the ports and backends that resolving a Service creates. */
    static long size(Service service, List<EndpointSlice> slices) {
        if (service.clusterIps().isEmpty()) {
            return 0;
        }
        int others = service.externalIps().size() + service.proxiedIps().size();
        long size = (long) service.ports().size() * (service.clusterIps().size() + others);
        for (EndpointSlice slice : slices) {
            size += (long) slice.ports().size()
                    * slice.endpoints().size()
                    * (1 + service.externalIps().size());
        }
        return size;
    }

    Map<InetSocketAddress, String> strictPorts() {
        return strictPorts;
    }

    Map<InetSocketAddress, ServicePort> ports() {
        return ports;
    }

    List<Name> names() {
        return names;
    }

    /** Returns whether this is still right for these objects, after the members with these UIDs have changed. */
    boolean isCurrent(Service now, List<EndpointSlice> slicesNow, Set<String> changedUids) {
        if (!service.equals(now) || !slices.equals(slicesNow)) {
            return false;
        }
        if (!changedUids.isEmpty()) {
            for (EndpointSlice slice : slices) {
                for (Endpoint endpoint : slice.endpoints()) {
                    if (endpoint.uid().isEmpty() || changedUids.contains(endpoint.uid())) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private void addPorts(String name, InetAddress clusterIp, boolean isLocal, Members members) {
        List<EndpointSlice> ofFamily = slicesFor(clusterIp);
        Map<String, EndpointChoice> choices = choicesByPortName(ofFamily);
        List<Pod> listed = membersOf(ofFamily, members);
        Duration affinity = Duration.ofSeconds(service.affinitySeconds());
        for (Port port : service.ports()) {
            EndpointChoice choice = choices.remove(port.name());
            Optional<List<EndpointChoice.Target>> targets =
                    choice == null ? Optional.of(List.of()) : choice.select(isLocal, members.self());
            if (targets.isPresent()) {
                var backends = new ArrayList<Backend>();
                for (EndpointChoice.Target target : targets.get()) {
                    backends.add(new Backend(target.address(), members.of(target.endpoint())));
                }
                ports.put(
                        new InetSocketAddress(clusterIp, port.number()),
                        new ServicePort(name, backends, listed, affinity));
            }
        }
    }

    private List<EndpointSlice> slicesFor(InetAddress clusterIp) {
        var ofFamily = new ArrayList<EndpointSlice>();
        for (EndpointSlice slice : slices) {
            if (!slice.endpoints().isEmpty()
                    && slice.endpoints().getFirst().address().getClass() == clusterIp.getClass()) {
                ofFamily.add(slice);
            }
        }
        return ofFamily;
    }

    private static Map<String, EndpointChoice> choicesByPortName(List<EndpointSlice> slices) {
        var choices = new HashMap<String, EndpointChoice>();
        for (EndpointSlice slice : slices) {
            for (Port port : slice.ports()) {
                EndpointChoice choice = choices.computeIfAbsent(port.name(), _ -> new EndpointChoice());
                for (Endpoint endpoint : slice.endpoints()) {
                    choice.add(endpoint, port.number());
                }
            }
        }
        return choices;
    }

    private static List<Pod> membersOf(List<EndpointSlice> slices, Members members) {
        var byUid = new LinkedHashMap<String, Pod>();
        for (EndpointSlice slice : slices) {
            for (Endpoint endpoint : slice.endpoints()) {
                Pod member = members.of(endpoint);
                if (member != null) {
                    byUid.put(member.uid(), member);
                }
            }
        }
        return List.copyOf(byUid.values());
    }
}
