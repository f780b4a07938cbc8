package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reply that lists a node's endpoints, including those that are not attached yet. */
public record EndpointsReply(
        List<Endpoint> endpoints, @Nullable Traffic finalTraffic) {
    /** Creates a reply without final counters, which only the reply to a removal has. */
    public EndpointsReply(List<Endpoint> endpoints) {
        this(endpoints, null);
    }

    /**
     * One endpoint in the endpoint list.
     *
     * @param addresses the endpoint's addresses; empty until they have been allocated
     * @param device the interface name, or empty for an in-memory endpoint
     * @param namespace the path of the workload's network namespace. Null if the namespace is identified by
     *     {@code pid}, or is the node's own namespace
     * @param madeBy the endpoint's origin: {@code file}, {@code command}, {@code docker} or {@code agent}
     * @param waitsFor the reason why the endpoint is not attached, or null if it is attached
     * @param deviceFault what is wrong with the device of an attached endpoint, or null
     * @param labels the endpoint's own labels, without those of its services
     * @param egress the endpoint's own egress rules, or null if it has none
     * @param sendBitsPerSecond the limit on what the workload sends, or 0 for none
     * @param receiveBitsPerSecond the limit on what it receives, or 0 for none
     */
    public record Endpoint(
            String network,
            String name,
            List<String> addresses,
            String device,

            @Nullable String namespace,

            @Nullable Long pid,

            @Nullable String service,

            String madeBy,

            @Nullable String waitsFor,

            @Nullable String deviceFault,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> labels,

            @Nullable EgressRules egress,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long sendBitsPerSecond,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long receiveBitsPerSecond) {
        public Endpoint {
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        }

        /**
         * Creates the reply entry for an endpoint in the node's desired state.
         *
         * @param spec the endpoint's specification, with the addresses allocated so far
         */
        public static Endpoint of(
                String network,
                DesiredNetwork.Endpoint desired,
                EndpointSpec spec,
                @Nullable String waitsFor,
                @Nullable String deviceFault) {
            return of(
                    network,
                    spec,
                    desired.origin().equals(Origin.COMMAND) ? "command" : "file",
                    waitsFor,
                    deviceFault,
                    desired.limits().labels(desired.labels()));
        }

        /** Creates the reply entry for a container endpoint that was attached by Docker. */
        public static Endpoint ofDocker(String network, EndpointSpec spec, @Nullable String deviceFault) {
            return of(network, spec, "docker", null, deviceFault, EndpointOptions.DEFAULT);
        }

        /** Creates the reply entry for the endpoint of a JVM that runs with the agent. */
        public static Endpoint ofAgent(String network, EndpointSpec spec, Map<String, String> labels) {
            return of(network, spec, "agent", null, null, EndpointOptions.DEFAULT.labels(labels));
        }

        private static Endpoint of(
                String network,
                EndpointSpec spec,
                String madeBy,
                @Nullable String waitsFor,
                @Nullable String deviceFault,
                EndpointOptions options) {
            return new Endpoint(
                    network,
                    spec.name(),
                    spec.addresses().stream().map(IpAddress::toString).toList(),
                    spec.place() instanceof EndpointSpec.Place.InMemory ? "" : spec.device(),
                    spec.place() instanceof EndpointSpec.Place.NamespacePath(var path) ? path.toString() : null,
                    spec.place() instanceof EndpointSpec.Place.NamespacePid(long pid) ? (Long) pid : null,
                    spec.service(),
                    madeBy,
                    waitsFor,
                    deviceFault,
                    options.labels(),
                    options.egress().map(EgressRules::of).orElse(null),
                    options.sendRate(),
                    options.receiveRate());
        }
    }
}
