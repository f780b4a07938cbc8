package io.dunlin.kubernetes.objects;

import java.net.InetAddress;
import java.util.List;

/**
 * A Service.
 *
 * @param clusterIps none if the Service is headless or an external name
 * @param externalIps its other addresses for which kube-proxy chooses a backend
 * @param proxiedIps the addresses of its load balancers that kube-proxy does not bypass
 * @param isLocal whether its {@code internalTrafficPolicy} is {@code Local}
 * @param affinitySeconds the timeout of its session affinity, or 0 if it has none
 * @param hasOtherProxy whether a label tells kube-proxy to ignore it
 */
public record Service(
        String name,
        List<InetAddress> clusterIps,
        List<InetAddress> externalIps,
        List<InetAddress> proxiedIps,
        List<Port> ports,
        boolean isLocal,
        int affinitySeconds,
        boolean hasOtherProxy)
        implements ApiObject {
    public Service {
        clusterIps = List.copyOf(clusterIps);
        externalIps = List.copyOf(externalIps);
        proxiedIps = List.copyOf(proxiedIps);
        ports = List.copyOf(ports);
    }

    @Override
    public long footprint() {
        long bytes = 192L + name.length() + 64L * (clusterIps.size() + externalIps.size() + proxiedIps.size());
        for (Port port : ports) {
            bytes += port.footprint();
        }
        return bytes;
    }
}
