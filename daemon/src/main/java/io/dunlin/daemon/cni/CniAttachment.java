package io.dunlin.daemon.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A CNI attachment: one container's interface in an overlay network.
 *
 * @param configuration the name of the container runtime's CNI network configuration
 * @param network the name of the overlay network
 * @param isPlaintext whether the network sends clear text, if it is created for this attachment
 * @param endpoint the endpoint, in the JSON format of {@link EndpointJson}
 * @param inode the inode of the container's network namespace, used to detect a stale namespace path. After a reboot, a
 *     path such as {@code /proc/PID/ns/net} may refer to a different namespace, possibly the host's
 * @param ports the host ports that forward to the container
 * @param isPersistent whether the device outlives the node, which those of version 0.7.0 did not
 * @param rates the default options, with the container's rate limits
 * @param egress the egress rules of its network, or null. A restart forgets a network that a command has created, but the container
 *     keeps running
 */
record CniAttachment(
        String configuration,
        String container,
        String network,
        boolean isPlaintext,
        ObjectNode endpoint,
        long inode,
        List<PublishedPort> ports,
        boolean isPersistent,
        EndpointOptions rates,
        @Nullable GatewayRules egress) {
    /** The inode value for a path that does not exist. */
    private static final long NONE = 0;

    private static final String PORTS_PREFIX = "ports-of-";

    static CniAttachment of(CniCall call) throws CniException {
        ObjectNode endpoint = JsonNodeFactory.instance
                .objectNode()
                .put("name", call.endpoint())
                .put("namespace", call.namespace())
                .put("device", call.device())
                .put("gateway", call.hasGateway());
        if (call.service() != null) {
            endpoint.put("service", call.service());
        }
        return new CniAttachment(
                        call.configuration(),
                        call.container(),
                        call.network(),
                        call.isPlaintext(),
                        endpoint,
                        inode(call.namespace()),
                        call.ports(),
                        true,
                        call.rates(),
                        null)
                .addresses(call.addresses());
    }

    private static long inode(String path) {
        try {
            return (Long) Files.getAttribute(Path.of(path), "unix:ino");
        } catch (IOException | InvalidPathException e) {
            return NONE;
        }
    }

    /** Returns whether the namespace path still refers to the container's namespace. */
    boolean hasNamespace() {
        long currentInode = inode(namespace());
        return currentInode != NONE && currentInode == inode;
    }

    /**
     * Returns whether the container's device has been deleted, as the plugin does for a DEL call while no node runs.
     *
     * @throws IOException if the namespace cannot be entered
     */
    boolean hasLostDevice() throws IOException {
        return isPersistent
                && NetworkNamespace.of(Path.of(namespace()))
                        .call(() ->
                                Files.readAllLines(Path.of("/proc/thread-self/net/dev"), StandardCharsets.ISO_8859_1))
                        .stream()
                        .noneMatch(line -> line.strip().startsWith(device() + ":"));
    }

    /** Returns a copy with the allocated addresses, so that the container gets the same ones after a node restart. */
    CniAttachment addresses(List<String> allocated) {
        ObjectNode complete = endpoint.deepCopy();
        allocated.forEach(complete.putArray("addresses")::add);
        return new CniAttachment(
                configuration, container, network, isPlaintext, complete, inode, ports, isPersistent, rates, egress);
    }

    CniAttachment egress(@Nullable GatewayRules rules) {
        return new CniAttachment(
                configuration, container, network, isPlaintext, endpoint, inode, ports, isPersistent, rates, rules);
    }

    String name() {
        return endpoint.path("name").asText();
    }

    String device() {
        return endpoint.path("device").asText();
    }

    String namespace() {
        return endpoint.path("namespace").asText();
    }

    boolean hasGateway() {
        return endpoint.path("gateway").asBoolean();
    }

    NetworkSpec networkSpec() {
        NetworkSpec spec = NetworkSpec.named(network);
        return isPlaintext ? spec.plaintext() : spec;
    }

    NetworkOptions networkOptions() {
        return egress == null ? NetworkOptions.DEFAULT : NetworkOptions.DEFAULT.egress(egress);
    }

    EndpointSpec spec() {
        EndpointSpec spec = RequestCodec.decode(endpoint, EndpointJson.class).toSpec();
        return ports.isEmpty() || spec.service() != null ? spec : spec.service(portService());
    }

    /** Returns the name of the service that the ports forward to. The container is its only backend on this host. */
    String portService() {
        String name = PORTS_PREFIX + name();
        return LegalName.isLegal(name)
                ? name
                : PORTS_PREFIX + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the container's services if it has both a configured one and ports, and otherwise an empty list. */
    List<String> services() {
        return ports.isEmpty() || !endpoint.has("service")
                ? List.of()
                : List.of(endpoint.path("service").asText(), portService());
    }

    /**
     * Returns whether this attachment has the given network configuration, container ID and interface name, which
     * together identify it in CNI.
     */
    boolean matches(String network, String id, String interfaceName) {
        return configuration.equals(network) && container.equals(id) && device().equals(interfaceName);
    }

    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("configuration", configuration)
                .put("container", container)
                .put("network", network)
                .put("plaintext", isPlaintext)
                .put("inode", inode)
                .put("persistent", isPersistent)
                .put("sendRate", rates.sendRate())
                .put("receiveRate", rates.receiveRate());
        ports.stream().map(PublishedPort::toString).forEach(json.putArray("ports")::add);
        if (egress != null) {
            json.put("egress", egress.encode());
        }
        return json.set("endpoint", endpoint);
    }

    static CniAttachment of(JsonNode json) {
        return new CniAttachment(
                json.path("configuration").asText(),
                json.path("container").asText(),
                json.path("network").asText(),
                json.path("plaintext").asBoolean(),
                json.withObject("/endpoint"),
                json.path("inode").asLong(),
                json.path("ports")
                        .valueStream()
                        .flatMap(port -> PublishedPort.parse(port.asText()).stream())
                        .toList(),
                json.path("persistent").asBoolean(),
                EndpointOptions.DEFAULT
                        .sendRate(json.path("sendRate").asLong())
                        .receiveRate(json.path("receiveRate").asLong()),
                json.has("egress") ? GatewayRules.decode(json.path("egress").asText()) : null);
    }
}
