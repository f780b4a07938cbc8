package io.dunlin.kubernetes.objects;

import java.util.List;

/**
 * Some of a Service's endpoints, which have the same address family and the same target ports.
 *
 * @param service the name of the Service, or empty if the slice belongs to none
 */
public record EndpointSlice(String name, String service, List<Port> ports, List<Endpoint> endpoints)
        implements ApiObject {
    public EndpointSlice {
        ports = List.copyOf(ports);
        endpoints = List.copyOf(endpoints);
    }

    @Override
    public long footprint() {
        long bytes = 224L + name.length() + service.length();
        for (Port port : ports) {
            bytes += port.footprint();
        }
        for (Endpoint endpoint : endpoints) {
            bytes += endpoint.footprint();
        }
        return bytes;
    }
}
