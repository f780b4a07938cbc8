package io.dunlin.kubernetes;

import io.dunlin.kubernetes.pairs.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Provider;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The projected volume through which a pod learns who it is. The chart and the Kustomize component define its files.
 *
 * @param directory where the volume is mounted
 */
public record PodFiles(Path directory) {
    /** The labels that may name a pod's service for access rules, in order of precedence. */
    private static final List<String> SERVICE_LABELS = List.of("dunlin/service", "app.kubernetes.io/name", "app");

    /** A line of the downward API. No valid label needs an escape. */
    private static final Pattern LABEL = Pattern.compile("(?m)^([^=\\s]+)=\"([^\"]*)\"\\r?$");

    public Path keyFile() {
        return directory.resolve("cluster.key");
    }

    /** Returns what the pod tells its peers. */
    public Workload workload() throws IOException {
        var labels = new HashMap<String, String>();
        LABEL.matcher(read("labels")).results().forEach(line -> labels.put(line.group(1), line.group(2)));
        String service = SERVICE_LABELS.stream()
                .filter(labels::containsKey)
                .map(labels::get)
                .findFirst()
                .orElse("");
        return new Workload(read("uid"), read("name"), service, labels);
    }

    /** Returns the namespaces of the overlay, which include the pod's own. */
    public List<String> namespaces() throws IOException {
        String listed = Files.exists(directory.resolve("namespaces")) ? read("namespaces") : "";
        return Arrays.stream((read("namespace") + " " + listed).split("[\\s,]+"))
                .distinct()
                .toList();
    }

    /**
     * Returns how to reach the API server, from the variables that the kubelet sets in every container.
     *
     * @throws IOException if they are missing
     */
    public ApiAccess apiAccess(Map<String, String> environment, Supplier<Provider> tls) throws IOException {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "");
        if (host.isBlank() || !port.matches("\\d{1,5}")) {
            throw new IOException("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT do not name the API server:"
                    + " pass the container's environment on to the JVM");
        }
        return new ApiAccess(
                host, Integer.parseInt(port), directory.resolve("token"), directory.resolve("ca.crt"), tls);
    }

    private String read(String name) throws IOException {
        Path file = directory.resolve(name);
        try {
            return Files.readString(file).strip();
        } catch (NoSuchFileException e) {
            throw new IOException(file + " is missing: add the agent with Dunlin's chart or Kustomize component", e);
        }
    }
}
