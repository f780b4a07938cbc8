package io.dunlin.daemon.cni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.dunlin.lb.LegalName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A runtime's call: what the plugin got in its environment, under the same names, and its configuration.
 *
 * @param request both, side by side
 */
record CniCall(JsonNode request) {
    /** Oldest first. Up to 0.4.0 a result's addresses tell their IP version. */
    static final List<String> VERSIONS = List.of("0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0");

    private static final String DEFAULT_NAMESPACE = "default";
    private static final int SHORT_ID = 12;

    String command() throws CniException {
        return environment("CNI_COMMAND");
    }

    String container() throws CniException {
        return environment("CNI_CONTAINERID");
    }

    String device() throws CniException {
        return environment("CNI_IFNAME");
    }

    /** The path of the container's network namespace. */
    String namespace() throws CniException {
        return environment("CNI_NETNS");
    }

    private String environment(String name) throws CniException {
        String value = request.path(name).asText();
        if (value.isEmpty()) {
            throw new CniException(CniException.INVALID_ENVIRONMENT, name + " is missing");
        }
        return value;
    }

    /** The version of the specification that the answer is to follow. */
    String version() throws CniException {
        String version = request.path("cniVersion").asText("0.1.0");
        if (!VERSIONS.contains(version)) {
            throw new CniException(
                    CniException.INCOMPATIBLE_VERSION, "cniVersion \"" + version + "\": allowed are " + VERSIONS);
        }
        return version;
    }

    /** The name of the configuration, which stands for one network. */
    String configuration() throws CniException {
        String name = request.path("name").asText();
        if (name.isEmpty()) {
            throw new CniException(CniException.INVALID_CONFIGURATION, "the configuration has no name");
        }
        return name;
    }

    /** The overlay network: that of the configuration's name, unless it says another. */
    String network() throws CniException {
        return request.path("network").asText(configuration());
    }

    @Nullable
    String service() {
        JsonNode service = request.path("service");
        return service.isTextual() ? service.textValue() : null;
    }

    /** Whether the container reaches the outside through its node. Runtimes count on a way there. */
    boolean hasGateway() throws CniException {
        JsonNode gateway = request.path("gateway");
        if (!(gateway instanceof MissingNode) && !gateway.isBoolean()) {
            throw new CniException(
                    CniException.INVALID_CONFIGURATION, "\"gateway\" " + gateway + ": allowed are true and false");
        }
        return gateway.asBoolean(true);
    }

    /** Returns the addresses that the runtime requests: by the capability {@code ips}, or else by {@code IP} in {@code CNI_ARGS}. */
    List<String> addresses() {
        JsonNode capability = request.path("runtimeConfig").path("ips");
        Stream<String> requested = capability.isEmpty()
                ? Stream.of(arguments().getOrDefault("IP", "").split(",", -1)).filter(address -> !address.isEmpty())
                : capability.valueStream().map(JsonNode::asText);
        return requested.map(address -> address.replaceFirst("/.*", "")).toList();
    }

    /** Returns the result of the plugins before this one in the list; a missing node if it is the first. */
    JsonNode previousResult() {
        return request.path("prevResult");
    }

    private Map<String, String> arguments() {
        var arguments = new HashMap<String, String>();
        for (String argument : request.path("CNI_ARGS").asText().split(";", -1)) {
            String[] parts = argument.split("=", 2);
            arguments.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return arguments;
    }

    /** What the endpoint is called: as the pod, where the runtime tells that, and else by the container's number. */
    String endpoint() throws CniException {
        String pod = pod(arguments());
        return LegalName.isLegal(pod)
                ? pod
                : container().substring(0, Math.min(SHORT_ID, container().length()));
    }

    /** A pod's name is its own only among those of its namespace. */
    private static String pod(Map<String, String> arguments) {
        String name = arguments.getOrDefault("K8S_POD_NAME", "");
        String namespace = arguments.getOrDefault("K8S_POD_NAMESPACE", DEFAULT_NAMESPACE);
        boolean isPlain = namespace.equals(DEFAULT_NAMESPACE) || namespace.equals(name);
        return isPlain ? name : name + "." + namespace;
    }
}
