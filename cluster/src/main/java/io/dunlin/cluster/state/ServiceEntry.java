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
 * A service of a network.
 *
 * @param id of this service alone
 * @param network its id
 * @param name without regard to case no other service of the network has it
 * @param hasVip whether it gets virtual IPs; else its name leads to the backends themselves
 * @param vips one of each subnet of the network, filled in when it is made
 * @param settings what managers keep and nodes read, such as how its backends are chosen
 */
public record ServiceEntry(
        String id,
        String network,
        String name,
        boolean hasVip,
        List<Address> vips,
        List<PublishedPort> ports,
        SortedMap<String, String> settings) {
    /** The setting that says what the tasks of a service run. Without it the service has none. */
    public static final String RUN = "run";

    /** The setting that says what they ran before the last change of that. */
    public static final String BEFORE = "before.run";

    /** The setting that says of which kind its tasks are. */
    public static final String KIND = "run.kind";

    private static final String CONTAINERS = "image";

    /** What the names of settings begin with that tell of tasks. */
    private static final List<String> OF_TASKS = List.of(RUN, "tasks.", "renewal.", "before.");

    public ServiceEntry {
        vips = List.copyOf(vips);
        ports = List.copyOf(ports);
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /** A service with a virtual IP, and nothing published. */
    public static ServiceEntry of(String id, String network, String name) {
        return new ServiceEntry(id, network, name, true, List.of(), List.of(), new TreeMap<>());
    }

    public ServiceEntry publish(List<PublishedPort> others) {
        return new ServiceEntry(id, network, name, hasVip, vips, others, settings);
    }

    /** The same service with these settings and no others. */
    public ServiceEntry settings(SortedMap<String, String> others) {
        return new ServiceEntry(id, network, name, hasVip, vips, ports, others);
    }

    /** Whether the swarm runs tasks for it. Otherwise its backends are attached by people. */
    public boolean hasTasks() {
        return settings.containsKey(RUN);
    }

    /** Leaves out what its tasks are, which only those nodes are told that run them: there may be secrets in it. */
    ServiceEntry withoutTasks() {
        if (!hasTasks()) {
            return this;
        }
        var others = new TreeMap<>(settings);
        others.keySet().removeIf(key -> OF_TASKS.stream().anyMatch(key::startsWith));
        return settings(others);
    }

    /** Returns the names of the secrets that tasks get by these settings. */
    static List<String> secrets(Map<String, String> settings) {
        return TaskText.of(settings.getOrDefault(RUN, "")).secrets();
    }

    /** Gives up the way back to what tasks ran before, if that needs this secret. */
    ServiceEntry withoutSecret(String secret) {
        var others = new TreeMap<>(settings);
        if (TaskText.of(settings.getOrDefault(BEFORE, "")).secrets().contains(secret)) {
            others.remove(BEFORE);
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
        out.text(id)
                .text(network)
                .text(name)
                .flag(hasVip)
                .all(vips, ByteWriter::address)
                .all(ports, PublishedPort::write)
                .texts(settings);
    }

    static ServiceEntry read(ByteReader in) {
        return new ServiceEntry(
                in.text(),
                in.text(),
                in.text(),
                in.flag(),
                in.all(ByteReader::address),
                in.all(PublishedPort::read),
                in.texts());
    }
}
