package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.ipam.Address;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A service in the cluster state.
 *
 * @param id the service's unique ID
 * @param network the ID of its network
 * @param name the service's name, which is unique in its network ignoring case
 * @param hasVip whether the service has virtual IPs; otherwise its name resolves to the backends (DNS round robin)
 * @param vips one virtual IP for each subnet of the network, allocated when the service is created
 * @param settings the key-value settings that managers store and nodes interpret, such as the load balancing policy
 */
public record ServiceEntry(
        String id,
        String network,
        String name,
        boolean hasVip,
        List<Address> vips,
        List<PublishedPort> ports,
        SortedMap<String, String> settings) {
    /** The settings key for the task specification. A service without this setting has no tasks. */
    public static final String RUN = "run";

    /** The settings key for the previous task specification, which a rollback restores. */
    public static final String PREVIOUS_RUN = "before.run";

    /** The settings key for the task kind, such as program or image. */
    public static final String KIND = "run.kind";

    private static final String CONTAINERS = "image";

    /** The key prefixes of the settings that describe tasks. */
    private static final List<String> TASK_KEY_PREFIXES = List.of(RUN, "tasks.", "renewal.", "before.");

    public ServiceEntry {
        vips = List.copyOf(vips);
        ports = List.copyOf(ports);
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /** Returns a service with a virtual IP and no published ports. */
    public static ServiceEntry of(String id, String network, String name) {
        return new ServiceEntry(id, network, name, true, List.of(), List.of(), new TreeMap<>());
    }

    public ServiceEntry publish(List<PublishedPort> others) {
        return new ServiceEntry(id, network, name, hasVip, vips, others, settings);
    }

    /** Returns a copy whose settings are replaced by the given ones. */
    public ServiceEntry settings(SortedMap<String, String> others) {
        return new ServiceEntry(id, network, name, hasVip, vips, ports, others);
    }

    /** Returns whether the swarm runs tasks for this service. Otherwise its backends are attached manually. */
    public boolean hasTasks() {
        return settings.containsKey(RUN);
    }

    /**
     * Returns a copy without the task settings. They may contain credentials, so only the nodes that run the tasks
     * receive them.
     */
    ServiceEntry withoutTasks() {
        if (!hasTasks()) {
            return this;
        }
        var others = new TreeMap<>(settings);
        others.keySet().removeIf(key -> TASK_KEY_PREFIXES.stream().anyMatch(key::startsWith));
        return settings(others);
    }

    /** Returns the names of the secrets that these settings pass to tasks. */
    static List<String> secrets(Map<String, String> settings) {
        return EncodedTaskSpec.of(settings.getOrDefault(RUN, "")).secrets();
    }

    /**
     * Returns a copy of this service with its rollback specification removed, if that specification uses the given
     * secret. The service can then no longer be rolled back.
     */
    ServiceEntry withoutSecret(String secret) {
        var others = new TreeMap<>(settings);
        if (EncodedTaskSpec.of(settings.getOrDefault(PREVIOUS_RUN, ""))
                .secrets()
                .contains(secret)) {
            others.remove(PREVIOUS_RUN);
        }
        return settings(others);
    }

    boolean hasContainers() {
        return CONTAINERS.equals(settings.get(KIND));
    }

    ServiceEntry vips(List<Address> others) {
        return new ServiceEntry(id, network, name, hasVip, others, ports, settings);
    }

    void write(ByteWriter out) {
        out.string(id)
                .string(network)
                .string(name)
                .bool(hasVip)
                .list(vips, ByteWriter::address)
                .list(ports, PublishedPort::write)
                .stringMap(settings);
    }

    static ServiceEntry read(ByteReader in) {
        return new ServiceEntry(
                in.string(),
                in.string(),
                in.string(),
                in.bool(),
                in.list(ByteReader::address),
                in.list(PublishedPort::read),
                in.stringMap());
    }
}
