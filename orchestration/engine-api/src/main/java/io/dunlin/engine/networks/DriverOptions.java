package io.dunlin.engine.networks;

import io.dunlin.swarm.SwarmNetwork;
import java.util.Map;
import java.util.TreeMap;

/**
 * The driver options of a network, which a client expects back as it gave them. Most follow from the network's
 * settings. The others are stored as labels with a reserved prefix, which the Engine API does not show as labels.
 */
final class DriverOptions {
    static final String ENCRYPTED = "encrypted";
    static final String PLAINTEXT = "plaintext";
    static final String MULTICAST = "multicast";
    static final String MTU = "com.docker.network.driver.mtu";
    static final String VNI = "com.docker.network.driver.overlay.vxlanid_list";
    static final String LABEL_PREFIX = "io.dunlin.driver-option.";

    private DriverOptions() {}

    static Map<String, String> of(SwarmNetwork network) {
        var options = new TreeMap<String, String>();
        options.put(VNI, Integer.toString(network.vni()));
        // Compose 1 refuses to reuse a network with an option that its file lacks.
        if (network.isEncrypted() && !network.isEncryptedByDefault()) {
            options.put(ENCRYPTED, "");
        }
        if (network.isPlaintext()) {
            options.put(PLAINTEXT, "");
        }
        if (network.hasMulticast()) {
            options.put(MULTICAST, "");
        }
        if (network.underlayMtu() != 0) {
            options.put(MTU, Integer.toString(network.underlayMtu()));
        }
        network.labels().forEach((key, value) -> {
            if (key.startsWith(LABEL_PREFIX)) {
                options.put(key.substring(LABEL_PREFIX.length()), value);
            }
        });
        return options;
    }

    /** Returns a network's labels, without those that hold options. */
    static Map<String, String> labels(SwarmNetwork network) {
        var labels = new TreeMap<>(network.labels());
        labels.keySet().removeIf(key -> key.startsWith(LABEL_PREFIX));
        return labels;
    }

    /** Returns whether an option reads back as given without being stored. */
    static boolean isImplied(String key, String value) {
        return switch (key) {
            case ENCRYPTED, PLAINTEXT, MULTICAST -> value.isEmpty();
            case MTU, VNI -> value.matches("[1-9][0-9]*");
            default -> false;
        };
    }
}
