package io.dunlin.daemon.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * A CNI attachment: one container's interface in an overlay network.
 *
 * @param configuration the name of the container runtime's CNI network configuration
 * @param network the name of the overlay network
 * @param isPlaintext whether the network sends clear text, if it is created for this attachment
 * @param endpoint the endpoint, in the JSON format of {@link EndpointJson}
 * @param inode the inode of the container's network namespace, used to detect a stale namespace path. After a reboot, a
 *     path such as {@code /proc/PID/ns/net} may refer to a different namespace, possibly the host's
 */
record CniAttachment(
        String configuration, String container, String network, boolean isPlaintext, ObjectNode endpoint, long inode) {
    /** The inode value for a path that does not exist. */
    private static final long NONE = 0;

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
                        inode(call.namespace()))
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

    /** Returns a copy with the allocated addresses, so that the container gets the same ones after a node restart. */
    CniAttachment addresses(List<String> allocated) {
        ObjectNode complete = endpoint.deepCopy();
        allocated.forEach(complete.putArray("addresses")::add);
        return new CniAttachment(configuration, container, network, isPlaintext, complete, inode);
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

    EndpointSpec spec() {
        return RequestCodec.decode(endpoint, EndpointJson.class).toSpec();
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
                .put("inode", inode);
        return json.set("endpoint", endpoint);
    }

    static CniAttachment of(JsonNode json) {
        return new CniAttachment(
                json.path("configuration").asText(),
                json.path("container").asText(),
                json.path("network").asText(),
                json.path("plaintext").asBoolean(),
                json.withObject("/endpoint"),
                json.path("inode").asLong());
    }
}
