package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.cluster.state.ServiceEntry.Attachment;
import io.dunlin.cluster.state.ServiceNetworks.Result;
import io.dunlin.cluster.state.ServiceNetworks.Result.Attached;
import io.dunlin.cluster.state.ServiceNetworks.Result.Refused;
import io.dunlin.ipam.IpamState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/**
 * The service table of the cluster state, including each service's virtual IPs and published ports. Not thread-safe.
 *
 * <p>A service is attached to the networks of its current task specification, and stays attached to any other network
 * for as long as one of its tasks is in it.
 */
final class Services {
    private final Networks networks;
    private final ServiceNetworks attacher;
    private final IntSupplier level;
    private final SortedMap<String, ServiceEntry> byId = new TreeMap<>();

    /**
     * For each service whose latest change of specification gave it another own network, the ID of the previous one.
     * A rollback needs it if the previous specification lists no networks.
     */
    private final SortedMap<String, String> previousNetworks = new TreeMap<>();

    /** What is needed of all services for a change to any one of them, and is therefore computed only once. */
    private final Map<String, Derived> derived = new HashMap<>();

    /** @param forNodes the service {@linkplain ServiceEntry#withoutTasks without its task settings} */
    record Derived(ServiceEntry source, ServiceEntry forNodes, ServiceSize size) {}

    /** @param level supplies the state's current format level */
    Services(IpamState pools, Networks networks, IntSupplier level) {
        this.level = level;
        this.networks = networks;
        this.attacher = new ServiceNetworks(pools, networks);
    }

    Collection<ServiceEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    Optional<ServiceEntry> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    @SuppressWarnings("ReferenceEquality") // Entries are immutable, and comparing them costs as much as deriving one.
    Derived derived(ServiceEntry stored) {
        Derived cached = derived.get(stored.id());
        if (cached == null || cached.source() != stored) {
            cached = new Derived(stored, stored.withoutTasks(), ServiceSize.of(stored));
            derived.put(stored.id(), cached);
        }
        return cached;
    }

    String previousNetwork(ServiceEntry service) {
        return ServiceVersions.hasChangedRun(service.settings())
                        && resolve(service, service.previousRun()) instanceof Attached(List<Attachment> listed)
                ? listed.getFirst().network()
                : service.network();
    }

    /** Returns the first service in a network, if any. A network that still has services cannot be removed. */
    Optional<ServiceEntry> firstIn(String network) {
        return byId.values().stream().filter(service -> service.isIn(network)).findFirst();
    }

    Outcome create(ServiceEntry requested, long nowMillis) {
        return switch (attacher.resolve(requested.name(), requested.run(), requested.network())) {
            case Refused(Outcome rejection) -> rejection;
            case Attached(List<Attachment> listed) -> {
                var wanted = new ArrayList<>(listed);
                Attachment own = listed.getFirst();
                wanted.set(0, new Attachment(own.network(), own.aliases(), requested.vips()));
                yield create(requested.attachments(wanted), wanted, nowMillis);
            }
        };
    }

    private Outcome create(ServiceEntry requested, List<Attachment> wanted, long nowMillis) {
        if (byId.containsKey(requested.id())) {
            return attacher.nameTaken(requested.network(), requested.name());
        }
        return store(requested, wanted, List.of(), nowMillis);
    }

    /** Checks a new or changed service for conflicts, allocates its ports and virtual IPs, and stores it. */
    private Outcome store(ServiceEntry requested, List<Attachment> wanted, List<Attachment> held, long nowMillis) {
        var published = new PublishedPorts(requested, byId.values());
        Attachment own = wanted.getFirst();
        Optional<Outcome> rejection = attacher.nameConflict(requested, wanted, byId.values())
                .or(() -> published.conflict(level.getAsInt() >= ClusterState.SHARED_PORTS_LEVEL))
                .or(() -> networks.find(own.network()).flatMap(each -> Networks.checkInSubnets(each, own.vips())));
        if (rejection.isPresent()) {
            return rejection.get();
        }
        Optional<List<PublishedPort>> ports = published.numbered();
        if (ports.isEmpty()) {
            return Outcome.rejected(
                    Reason.EXHAUSTED,
                    "service " + requested.name()
                            + ": no free port is available for automatic assignment: specify one with published=PORT");
        }
        return switch (attacher.allocate(requested, wanted, held, nowMillis)) {
            case Refused(Outcome refusal) -> refusal;
            case Attached(List<Attachment> attachments) -> {
                byId.put(
                        requested.id(),
                        requested.attachments(union(attachments, held)).publish(ports.get()));
                yield Outcome.DONE;
            }
        };
    }

    /** Returns the first attachments, followed by those of the others that are in further networks. */
    private static List<Attachment> union(List<Attachment> first, List<Attachment> others) {
        var all = new ArrayList<>(first);
        others.stream()
                .filter(other -> first.stream().noneMatch(each -> each.network().equals(other.network())))
                .forEach(all::add);
        return all;
    }

    /** Updates a service. It keeps all its previous networks until {@link #detachUnused} is called. */
    Outcome update(UpdateService command, long nowMillis) {
        ServiceEntry before = byId.get(command.service());
        if (before == null) {
            return notFound(command.service());
        }
        Optional<Outcome> stale = stale(command);
        if (stale.isPresent()) {
            return stale.get();
        }
        ServiceEntry requested = command.applyTo(before);
        Outcome outcome = switch (resolve(before, requested.run())) {
            case Refused(Outcome rejection) -> rejection;
            case Attached(List<Attachment> wanted) ->
                command.switchesMode()
                        ? store(requested, union(wanted, requested.attachments()), List.of(), nowMillis)
                        : store(requested, wanted, before.attachments(), nowMillis);
        };
        if (outcome instanceof Outcome.Done && command.switchesMode()) {
            before.attachments().forEach(attachment -> attacher.release(before, attachment, nowMillis));
        }
        if (outcome instanceof Outcome.Done && !requested.run().equals(before.run())) {
            boolean hasMoved = !find(before.id()).orElseThrow().network().equals(before.network());
            previousNetworks.compute(before.id(), (_, _) -> hasMoved ? before.network() : null);
        }
        return outcome;
    }

    /** Returns a rejection if an update is based on another version of its service than the current one. */
    Optional<Outcome> stale(UpdateService update) {
        return find(update.service())
                .filter(service ->
                        !update.expected().isEmpty() && !update.expected().equals(service.version()))
                .map(service -> Outcome.rejected(
                        Reason.STALE, "service " + service.name() + " has just been changed: try again"));
    }

    /** Gives up a rejected rollback. If it was of the whole definition, that of the task specification is tried next. */
    void discardRollback(String id) {
        byId.computeIfPresent(
                id,
                (_, service) -> ServiceVersions.automaticRollback(service) == ServiceVersions.Rollback.DEFINITION
                        ? ServiceVersions.withTaskRollback(service)
                        : service.withoutRollback());
    }

    /** Resolves the networks of a task specification, which may be the service's current, previous or next one. */
    private Result resolve(ServiceEntry service, String run) {
        boolean isPrevious =
                !run.equals(service.run()) && run.equals(service.settings().get(ServiceKeys.PREVIOUS_RUN));
        String implied =
                isPrevious ? previousNetworks.getOrDefault(service.id(), service.network()) : service.network();
        return attacher.resolve(service.name(), run, implied);
    }

    /**
     * Returns the IDs of a new task's networks, or empty if the task cannot be attached to them. A task that has an
     * earlier specification may attach its service to a network again.
     */
    Optional<List<String>> attach(TaskEntry task, long nowMillis) {
        ServiceEntry service = byId.get(task.service());
        if (service == null || !(resolve(service, task.run()) instanceof Attached(List<Attachment> listed))) {
            return Optional.empty();
        }
        List<String> ids = listed.stream().map(Attachment::network).toList();
        boolean isAttached = ids.stream().allMatch(service::isIn)
                || store(service, union(service.attachments(), listed), service.attachments(), nowMillis)
                        instanceof Outcome.Done;
        return isAttached ? Optional.of(ids) : Optional.empty();
    }

    /** Returns whether a service is attached to a network that its current task specification does not list. */
    static boolean hasRetainedNetworks(ServiceEntry service) {
        return !service.others().isEmpty() && service.attachments().size() > listedCount(service);
    }

    private static int listedCount(ServiceEntry service) {
        return Math.max(1, EncodedTaskSpec.of(service.run()).networks().size());
    }

    /** Detaches a service from the networks that neither its current specification nor any of its tasks uses. */
    void detachUnused(String id, Collection<TaskEntry> tasks, long nowMillis) {
        ServiceEntry service = byId.get(id);
        if (service == null || !hasRetainedNetworks(service)) {
            return;
        }
        Set<String> used = new HashSet<>();
        tasks.stream().filter(task -> task.service().equals(id)).forEach(task -> used.addAll(task.networks()));
        int listed = listedCount(service);
        var kept = new ArrayList<Attachment>();
        for (Attachment attachment : service.attachments()) {
            if (kept.size() < listed || used.contains(attachment.network())) {
                kept.add(attachment);
            } else {
                attacher.release(service, attachment, nowMillis);
            }
        }
        byId.put(id, service.attachments(kept));
    }

    Outcome remove(String id, long nowMillis) {
        ServiceEntry service = byId.remove(id);
        if (service == null) {
            return notFound(id);
        }
        previousNetworks.remove(id);
        derived.remove(id);
        service.attachments().forEach(attachment -> attacher.release(service, attachment, nowMillis));
        return Outcome.DONE;
    }

    void onSecretRemoved(String name) {
        byId.replaceAll((_, service) ->
                EncodedTaskSpec.secretsOf(service.previousRun()).contains(name) ? service.withoutRollback() : service);
    }

    /** Discards the previous specifications that refer to a removed network, because a rollback to them would fail. */
    void onNetworkRemoved() {
        byId.replaceAll((_, service) ->
                !service.previousRun().isEmpty() && resolve(service, service.previousRun()) instanceof Refused
                        ? service.withoutRollback()
                        : service);
    }

    private static Outcome notFound(String id) {
        return Outcome.rejected(Reason.NOT_FOUND, "service " + id + " not found");
    }

    // ------------------------------------------------------------------ encoding

    void write(ByteWriter out) {
        out.list(byId.values(), (each, service) -> service.write(each));
    }

    static Services read(ByteReader in, IpamState pools, Networks networks, IntSupplier level) {
        var services = new Services(pools, networks, level);
        in.list(ServiceEntry::read).forEach(service -> services.byId.put(service.id(), service));
        return services;
    }

    void writeExtension(ByteWriter out) {
        byId.values().forEach(service -> service.writeExtension(out));
        out.stringMap(previousNetworks);
    }

    void readExtension(ByteReader in) {
        byId.replaceAll((_, service) -> service.readExtension(in));
        previousNetworks.putAll(in.stringMap());
    }
}
