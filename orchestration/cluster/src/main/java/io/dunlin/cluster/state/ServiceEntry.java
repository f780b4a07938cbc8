package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ServiceKeys.ALLOW_FROM;
import static io.dunlin.cluster.state.ServiceKeys.ALLOW_MODE;
import static io.dunlin.cluster.state.ServiceKeys.CREDENTIALS;
import static io.dunlin.cluster.state.ServiceKeys.JOB;
import static io.dunlin.cluster.state.ServiceKeys.KIND;
import static io.dunlin.cluster.state.ServiceKeys.PREVIOUS_CREDENTIALS;
import static io.dunlin.cluster.state.ServiceKeys.PREVIOUS_RUN;
import static io.dunlin.cluster.state.ServiceKeys.RUN;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.ServiceKeys.Trait;
import io.dunlin.common.crypto.Sha256;
import io.dunlin.ipam.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A service in the cluster state.
 *
 * @param id the service's unique ID
 * @param network the ID of its own network, which is its first one and carries the traffic of its published ports
 * @param name the service's name, which is unique in each of its networks ignoring case
 * @param hasVip whether the service has virtual IPs; otherwise its name resolves to the backends (DNS round robin)
 * @param vips one virtual IP for each subnet of its own network
 * @param settings the stored form of everything else; see {@link ServiceKeys}
 * @param aliases its additional DNS names in its own network
 * @param others its other networks. The state machine derives these and the aliases from the task specification
 */
public record ServiceEntry(
        String id,
        String network,
        String name,
        boolean hasVip,
        List<Address> vips,
        List<PublishedPort> ports,
        SortedMap<String, String> settings,
        List<String> aliases,
        List<Attachment> others) {
    /** In a node's view, the key for the hash code of the task specification that the credentials belong to. */
    private static final String CREDENTIALS_OF = CREDENTIALS + ".of";

    private static final String CONTAINERS = "image";

    /**
     * A service's presence in one network.
     *
     * @param network the network's ID
     * @param aliases the service's additional DNS names there, which other services may have too
     * @param vips one virtual IP for each subnet of the network; empty for DNS round robin
     */
    public record Attachment(String network, List<String> aliases, List<Address> vips) {
        public Attachment {
            aliases = List.copyOf(aliases);
            vips = List.copyOf(vips);
        }

        private static void write(ByteWriter out, Attachment attachment) {
            out.string(attachment.network)
                    .list(attachment.aliases, ByteWriter::string)
                    .list(attachment.vips, ByteWriter::address);
        }

        private static Attachment read(ByteReader in) {
            return new Attachment(in.string(), in.list(ByteReader::string), in.list(ByteReader::address));
        }
    }

    public ServiceEntry {
        aliases = List.copyOf(aliases);
        others = List.copyOf(others);
        vips = List.copyOf(vips);
        ports = List.copyOf(ports);
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /** Creates a service that is in one network and has no aliases. */
    public ServiceEntry(
            String id,
            String network,
            String name,
            boolean hasVip,
            List<Address> vips,
            List<PublishedPort> ports,
            SortedMap<String, String> settings) {
        this(id, network, name, hasVip, vips, ports, settings, List.of(), List.of());
    }

    /** Returns a service with a virtual IP and no published ports. */
    public static ServiceEntry of(String id, String network, String name) {
        return new ServiceEntry(id, network, name, true, List.of(), List.of(), new TreeMap<>());
    }

    public ServiceEntry publish(List<PublishedPort> otherPorts) {
        return new ServiceEntry(id, network, name, hasVip, vips, otherPorts, settings, aliases, others);
    }

    /** Returns a copy in the given endpoint mode. A change of the mode drops all virtual IPs. */
    public ServiceEntry hasVip(boolean other) {
        if (other == hasVip) {
            return this;
        }
        List<Attachment> bare = others.stream()
                .map(each -> new Attachment(each.network(), each.aliases(), List.of()))
                .toList();
        return new ServiceEntry(id, network, name, other, List.of(), ports, settings, aliases, bare);
    }

    public ServiceEntry settings(SortedMap<String, String> otherSettings) {
        return new ServiceEntry(id, network, name, hasVip, vips, ports, otherSettings, aliases, others);
    }

    /**
     * Returns all networks of the service: first those of its task specification, starting with its own, and then those
     * that only its older tasks still use.
     */
    public List<Attachment> attachments() {
        var all = new ArrayList<Attachment>();
        all.add(new Attachment(network, aliases, vips));
        all.addAll(others);
        return Collections.unmodifiableList(all);
    }

    /** Returns a copy with the given attachments, the first of which is its own network. */
    public ServiceEntry attachments(List<Attachment> all) {
        Attachment own = all.getFirst();
        return new ServiceEntry(
                id,
                own.network(),
                name,
                hasVip,
                own.vips(),
                ports,
                settings,
                own.aliases(),
                all.subList(1, all.size()));
    }

    /** Finds the service's attachment to the network with the given ID. */
    public Optional<Attachment> attachment(String networkId) {
        return attachments().stream()
                .filter(each -> each.network().equals(networkId))
                .findFirst();
    }

    /** Returns whether the service is attached to the network with the given ID. */
    public boolean isIn(String networkId) {
        return network.equals(networkId)
                || !others.isEmpty() && attachment(networkId).isPresent();
    }

    /** Returns a digest of the ports and settings, which changes with every effective update. */
    String version() {
        return HexFormat.of()
                .formatHex(Sha256.of(new ByteWriter()
                        .list(ports, PublishedPort::write)
                        .stringMap(settings)
                        .toBytes()));
    }

    /** Returns the encoded task specification, or an empty string if the service has no tasks. */
    public String run() {
        return settings.getOrDefault(RUN, "");
    }

    String previousRun() {
        return settings.getOrDefault(PREVIOUS_RUN, "");
    }

    /** Returns whether the swarm runs tasks for this service. Otherwise its backends are attached manually. */
    public boolean hasTasks() {
        return settings.containsKey(RUN);
    }

    public boolean isJob() {
        return settings.containsKey(JOB);
    }

    /** Returns whether this is another service, and both publish the same fixed port in host mode. */
    public boolean sharesHostPortWith(ServiceEntry other) {
        return !id.equals(other.id) && ports.stream().anyMatch(other::hasHostPort);
    }

    /** Returns whether a port has a fixed number in host mode, and this service publishes that number in host mode. */
    public boolean hasHostPort(PublishedPort port) {
        return port.isHostMode()
                && port.published() != 0
                && ports.stream()
                        .filter(PublishedPort::isHostMode)
                        .anyMatch(own -> own.protocol() == port.protocol() && own.published() == port.published());
    }

    public boolean hasRules() {
        return settings.containsKey(ALLOW_FROM);
    }

    /** Returns whether another service has the same access rules, in the same mode. */
    public boolean hasRulesOf(ServiceEntry other) {
        return Objects.equals(settings.get(ALLOW_FROM), other.settings.get(ALLOW_FROM))
                && Objects.equals(settings.get(ALLOW_MODE), other.settings.get(ALLOW_MODE));
    }

    /**
     * Returns a copy without the task settings. They may contain credentials, so only the nodes that run the tasks
     * receive them.
     */
    ServiceEntry withoutTasks() {
        var remaining = new TreeMap<>(settings);
        boolean hasChanged = remaining.keySet().removeIf(key -> !Trait.SENT_TO_NODES.appliesTo(key));
        String previous = settings.get(PREVIOUS_CREDENTIALS);
        if (previous != null && !previous.equals(settings.get(CREDENTIALS))) {
            remaining.put(PREVIOUS_CREDENTIALS, previous);
            remaining.put(CREDENTIALS_OF, Integer.toString(run().hashCode()));
        }
        return hasChanged ? settings(remaining) : this;
    }

    /**
     * Returns the name of the registry credentials for a task of this service. An outdated task gets those of the previous
     * specification, whose image may be in another registry. This also works on the entry in a node's view.
     */
    public Optional<String> credentialsFor(String taskRun) {
        boolean isCurrent = hasTasks()
                ? taskRun.equals(run())
                : Integer.toString(taskRun.hashCode()).equals(settings.get(CREDENTIALS_OF));
        return Optional.ofNullable(settings.get(PREVIOUS_CREDENTIALS))
                .filter(_ -> !isCurrent)
                .or(() -> Optional.ofNullable(settings.get(CREDENTIALS)));
    }

    /** Returns the names of the secrets that these settings pass to tasks. */
    static List<String> secrets(Map<String, String> settings) {
        var names = new ArrayList<>(EncodedTaskSpec.secretsOf(settings.getOrDefault(RUN, "")));
        Optional.ofNullable(settings.get(CREDENTIALS)).ifPresent(names::add);
        return names;
    }

    /** Returns the lowest state format level that supports these settings. */
    static int minLevel(SortedMap<String, String> settings) {
        String run = settings.get(RUN);
        boolean isExtended = settings.keySet().stream().anyMatch(Trait.EXTENDED::appliesTo);
        return Math.max(isExtended ? ClusterState.EXTENDED_LEVEL : 1, run == null ? 1 : EncodedTaskSpec.minLevel(run));
    }

    /** Returns a copy without the previous task specification, so that the service cannot be rolled back. */
    ServiceEntry withoutRollback() {
        var remaining = new TreeMap<>(settings);
        remaining.remove(PREVIOUS_RUN);
        remaining.remove(PREVIOUS_CREDENTIALS);
        if (ServiceVersions.hasChangedRun(settings)) {
            ServiceVersions.forget(remaining);
        }
        return settings(remaining);
    }

    public boolean hasContainers() {
        return CONTAINERS.equals(settings.get(KIND));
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

    void writeExtension(ByteWriter out) {
        out.list(aliases, ByteWriter::string).list(others, Attachment::write);
    }

    ServiceEntry readExtension(ByteReader in) {
        return new ServiceEntry(
                id,
                network,
                name,
                hasVip,
                vips,
                ports,
                settings,
                in.list(ByteReader::string),
                in.list(Attachment::read));
    }
}
