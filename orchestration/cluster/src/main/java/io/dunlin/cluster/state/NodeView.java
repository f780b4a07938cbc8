package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.ipam.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The subset of the cluster state that one node needs. It suffices to carry traffic even without a manager.
 *
 * @param name the node's name
 * @param dataPathPort the default UDP port of the nodes' data path
 * @param raftId the node's Raft ID if it is a manager; 0 for a worker
 * @param managers the node IDs of the managers
 * @param roots the trusted root CA certificates, in PEM format
 * @param removals the {@linkplain ClusterState#removals() generation of the gossip key}
 * @param removed the names of the most recently removed nodes, which must not receive keys
 * @param keysDueMillis the time of the next data-path key rotation, in milliseconds since the epoch
 * @param networks the networks in which the node has endpoints or tasks, and those with a service published on the
 *     ingress routing mesh unless the node has a scope
 * @param endpoints the node's endpoints
 * @param services the services of those networks, each with only its attachments to those networks. Published ports
 *     are omitted if the service's own network is not among them
 * @param tasks the tasks assigned to the node; empty if the node has been removed, or the swarm's level has no tasks
 * @param isExtended whether the swarm has reached {@link ClusterState#EXTENDED_LEVEL}. Otherwise the view
 *     has none of that level's fields, and the managers drop them from the node's reports
 * @param finishedTasks the IDs of the node's tasks that are in the history, and whose logs it must keep
 * @param requiresVerified whether the node must refuse identities that are not verified
 * @param scope what the node itself may use, if it has joined with a scoped token
 * @param heartbeat the period of the {@link Heartbeat}, unless it is the default
 */
public record NodeView(
        String swarm,
        String name,
        int dataPathPort,
        int raftId,
        List<String> managers,
        List<String> roots,
        int removals,
        List<String> removed,
        long keysDueMillis,
        List<NetworkEntry> networks,
        List<Endpoint> endpoints,
        List<ServiceEntry> services,
        Optional<List<Task>> tasks,
        boolean isExtended,
        List<String> finishedTasks,
        boolean requiresVerified,
        Optional<Scope> scope,
        Optional<Duration> heartbeat) {
    public NodeView {
        managers = List.copyOf(managers);
        roots = List.copyOf(roots);
        removed = List.copyOf(removed);
        networks = List.copyOf(networks);
        endpoints = List.copyOf(endpoints);
        services = List.copyOf(services);
        tasks = tasks.map(List::copyOf);
        finishedTasks = List.copyOf(finishedTasks);
    }

    public NodeView withServices(List<ServiceEntry> others) {
        return with(others, tasks, isExtended, finishedTasks, requiresVerified, scope, heartbeat);
    }

    private NodeView with(
            List<ServiceEntry> newServices,
            Optional<List<Task>> newTasks,
            boolean extended,
            List<String> finished,
            boolean verified,
            Optional<Scope> newScope,
            Optional<Duration> period) {
        return new NodeView(
                swarm,
                name,
                dataPathPort,
                raftId,
                managers,
                roots,
                removals,
                removed,
                keysDueMillis,
                networks,
                endpoints,
                newServices,
                newTasks,
                extended,
                finished,
                verified,
                newScope,
                period);
    }

    /** Returns the networks of one of this node's tasks, in the order of its specification; empty if its service has been removed. */
    public List<NetworkEntry> networksOf(Task task) {
        return services.stream()
                .filter(service -> service.id().equals(task.service()))
                .flatMap(service -> (task.networks().isEmpty() ? List.of(service.network()) : task.networks()).stream())
                .flatMap(id -> networks.stream().filter(network -> network.id().equals(id)))
                .toList();
    }

    /**
     * A task that is assigned to the node.
     *
     * @param service the ID of the task's service
     * @param slot the slot number, as in {@link TaskEntry}
     * @param run the encoded task specification
     * @param isWanted whether the task's desired state is running, as opposed to shut down
     * @param isComplete whether the task has completed and must not be restarted
     * @param isStarted whether the task {@linkplain TaskEntry#hasStarted() may have run already}
     * @param attempts the number of restart attempts that the slot's earlier tasks have used
     * @param failures the highest failure count that the node has reported
     * @param networks the IDs of the task's networks if the view is extended; use {@link NodeView#networksOf}
     */
    public record Task(
            String id,
            String service,
            int slot,
            String run,
            boolean isWanted,
            boolean isComplete,
            boolean isStarted,
            int attempts,
            int failures,
            List<String> networks) {
        private static final int MAX_NAME_LENGTH = 63;

        public Task {
            networks = List.copyOf(networks);
        }

        /** Creates a task as it appears in a view that is not extended. */
        public Task(String id, String service, int slot, String run, boolean isWanted, boolean isComplete) {
            this(id, service, slot, run, isWanted, isComplete, false, 0, 0, List.of());
        }

        /** Returns the human-readable name of the task, given that of its service. Its endpoints have this name too. */
        public String name(String serviceName) {
            String suffix = (slot == 0 ? "." : "." + slot + ".") + TaskEntry.shortId(id);
            return serviceName.substring(0, Math.min(serviceName.length(), MAX_NAME_LENGTH - suffix.length())) + suffix;
        }

        static Task of(TaskEntry task, boolean isExtended) {
            var base = new Task(
                    task.id(),
                    task.service(),
                    task.slot(),
                    task.run(),
                    task.isWanted(),
                    task.phase() == TaskPhase.COMPLETE);
            return isExtended
                    ? base.extension(
                            task.hasStarted(), task.attempts(), task.details().failures(), task.networks())
                    : base;
        }

        private Task extension(boolean started, int used, int failed, List<String> ids) {
            return new Task(id, service, slot, run, isWanted, isComplete, started, used, failed, ids);
        }

        private void writeExtension(ByteWriter out) {
            out.bool(isStarted).int32(attempts).int32(failures).list(networks, ByteWriter::string);
        }

        private Task readExtension(ByteReader in) {
            return extension(in.bool(), in.int32(), in.int32(), in.list(ByteReader::string));
        }

        private static void write(ByteWriter out, Task task) {
            out.string(task.id)
                    .string(task.service)
                    .int32(task.slot)
                    .string(task.run)
                    .bool(task.isWanted)
                    .bool(task.isComplete);
        }

        private static Task read(ByteReader in) {
            return new Task(in.string(), in.string(), in.int32(), in.string(), in.bool(), in.bool());
        }
    }

    /**
     * An endpoint of the node, with its allocated addresses.
     *
     * @param network the network's ID
     */
    public record Endpoint(String network, String name, List<Address> addresses) {
        public Endpoint {
            addresses = List.copyOf(addresses);
        }

        private static void write(ByteWriter out, Endpoint endpoint) {
            out.string(endpoint.network).string(endpoint.name).list(endpoint.addresses, ByteWriter::address);
        }

        private static Endpoint read(ByteReader in) {
            return new Endpoint(in.string(), in.string(), in.list(ByteReader::address));
        }
    }

    /** Encodes the view. Equal views have equal encodings. */
    public byte[] toBytes() {
        var bytes = new ByteWriter()
                .string(swarm)
                .string(name)
                .int32(dataPathPort)
                .int32(raftId)
                .list(managers, ByteWriter::string)
                .list(roots, ByteWriter::string)
                .int32(removals)
                .list(removed, ByteWriter::string)
                .int64(keysDueMillis)
                .list(networks, (out, network) -> network.write(out))
                .list(endpoints, Endpoint::write)
                .list(services, (out, service) -> service.write(out));
        tasks.ifPresent(all -> bytes.list(all, Task::write));
        if (isExtended) {
            services.forEach(service -> service.writeExtension(bytes));
            tasks.orElseThrow().forEach(task -> task.writeExtension(bytes));
            bytes.list(finishedTasks, ByteWriter::string);
        }
        // Each format level has appended fields, so a stored view may end before any of these groups.
        if (requiresVerified || scope.isPresent() || heartbeat.isPresent()) {
            bytes.bool(requiresVerified).bool(scope.isPresent());
            scope.ifPresent(own -> own.write(bytes));
        }
        heartbeat.ifPresent(period -> bytes.int64(period.toNanos()));
        return bytes.toBytes();
    }

    /**
     * Parses the output of {@link #toBytes}.
     *
     * @throws MalformedBytesException if the bytes are malformed, or were written by a later
     *     version
     */
    public static NodeView read(byte[] bytes) {
        var in = new ByteReader(bytes);
        var view = new NodeView(
                in.string(),
                in.string(),
                in.int32(),
                in.int32(),
                in.list(ByteReader::string),
                in.list(ByteReader::string),
                in.int32(),
                in.list(ByteReader::string),
                in.int64(),
                in.list(NetworkEntry::read),
                in.list(Endpoint::read),
                in.list(ServiceEntry::read),
                in.isAtEnd() ? Optional.empty() : Optional.of(in.list(Task::read)),
                false,
                List.of(),
                false,
                Optional.empty(),
                Optional.empty());
        if (!in.isAtEnd()) {
            view = view.readExtension(in);
        }
        if (!in.isAtEnd()) {
            view = view.readRestrictions(in);
        }
        in.requireEnd();
        return view;
    }

    private NodeView readExtension(ByteReader in) {
        return with(
                services.stream().map(service -> service.readExtension(in)).toList(),
                tasks.map(
                        all -> all.stream().map(task -> task.readExtension(in)).toList()),
                true,
                in.list(ByteReader::string),
                false,
                Optional.empty(),
                Optional.empty());
    }

    private NodeView readRestrictions(ByteReader in) {
        boolean verified = in.bool();
        Optional<Scope> own = in.bool() ? Optional.of(Scope.read(in)) : Optional.empty();
        Optional<Duration> period = in.isAtEnd() ? Optional.empty() : Optional.of(Heartbeat.read(in));
        if (!verified && own.isEmpty() && period.isEmpty()) { // Each view has exactly one encoding.
            throw new MalformedBytesException("the view is marked as restricted, but has no restrictions");
        }
        return with(services, tasks, isExtended, finishedTasks, verified, own, period);
    }
}
