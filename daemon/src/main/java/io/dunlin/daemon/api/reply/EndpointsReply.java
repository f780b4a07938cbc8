package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints that a node has, or is to have, as they travel. */
public record EndpointsReply(List<Endpoint> endpoints) {
    public EndpointsReply {
        endpoints = List.copyOf(endpoints);
    }

    /**
     * An endpoint.
     *
     * @param addresses those that it has, or is to have; none where they are still to be granted
     * @param device empty: it has none, and is in the memory of the node's own program
     * @param namespace of its workload; null: given by {@code pid}, or the node's own
     * @param madeBy file, command or docker
     * @param waitsFor why it is not attached; null if it is
     */
    public record Endpoint(
            String network,
            String name,
            List<String> addresses,
            String device,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String namespace,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long pid,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String service,

            String madeBy,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String waitsFor) {
        public Endpoint {
            addresses = List.copyOf(addresses);
        }

        /**
         * An endpoint that is wanted, as it is now.
         *
         * @param spec with the addresses that it has
         */
        public static Endpoint of(
                String network, DesiredNetwork.Endpoint wanted, EndpointSpec spec, @Nullable String waitsFor) {
            return of(network, spec, wanted.origin().equals(Origin.COMMAND) ? "command" : "file", waitsFor);
        }

        /** A container, which Docker has attached. */
        public static Endpoint ofDocker(String network, EndpointSpec spec) {
            return of(network, spec, "docker", null);
        }

        private static Endpoint of(String network, EndpointSpec spec, String madeBy, @Nullable String waitsFor) {
            return new Endpoint(
                    network,
                    spec.name(),
                    spec.addresses().stream().map(IpAddress::toString).toList(),
                    spec.place() instanceof EndpointSpec.Place.InMemory ? "" : spec.device(),
                    spec.place() instanceof EndpointSpec.Place.NamespacePath(var path) ? path.toString() : null,
                    spec.place() instanceof EndpointSpec.Place.NamespacePid(long pid) ? (Long) pid : null,
                    spec.service(),
                    madeBy,
                    waitsFor);
        }
    }
}
