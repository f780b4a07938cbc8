package io.dunlin.kubernetes;

import java.time.Duration;
import java.util.List;

/**
 * One TCP port of one ClusterIP.
 *
 * @param name the Service and its namespace, as in {@code web.shop}
 * @param backends those among which kube-proxy would choose for a connection from this pod
 * @param members all members that the Service's slices list, whether or not they are ready
 * @param affinity how long an idle client keeps its backend, or zero without session affinity
 */
public record ServicePort(String name, List<Backend> backends, List<Pod> members, Duration affinity) {
    public ServicePort {
        backends = List.copyOf(backends);
        members = List.copyOf(members);
    }
}
