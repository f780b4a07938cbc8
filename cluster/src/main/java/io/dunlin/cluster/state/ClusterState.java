package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.BindKey;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.Found;
import io.dunlin.cluster.state.Command.HoldsRoot;
import io.dunlin.cluster.state.Command.OfferTasks;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ProposeRoot;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveRoot;
import io.dunlin.cluster.state.Command.RemoveSecret;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.RotateRoot;
import io.dunlin.cluster.state.Command.ScheduleKeys;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Command.SetCertificateLife;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.SetNode;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.TurnToken;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.MalformedStateException;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.ipam.Usage;
import io.dunlin.ipam.UsageListener;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The replicated state machine of a swarm. {@link #apply} is deterministic, so all managers reach the same state from
 * the same requests. Not thread-safe.
 */
public final class ClusterState {
    /** The highest {@linkplain #level() format level} that this version supports. */
    public static final int NEWEST_LEVEL = 6;

    /** The lowest format level that supports tasks. */
    public static final int OF_TASKS = 4;

    /** The lowest format level that supports secrets. */
    public static final int OF_SECRETS = 5;

    /** The lowest format level that binds each node's id to its key. */
    public static final int OF_NODE_KEYS = 6;

    /** The prefix of a node's ingress endpoint name, which is followed by the node's name. */
    static final String ENTRANCE = "ingress-";

    private String swarm = "";
    private int dataPathPort;
    private int level = 1;
    private long nowMillis = Long.MIN_VALUE;
    private long keysDueMillis = Long.MAX_VALUE;
    private Nodes nodes = new Nodes();
    private Trust trust = new Trust();
    private Answers answers = new Answers();
    private IpamState pools;
    private Networks networks;
    private Services services;
    private Tasks tasks = new Tasks();
    private Secrets secrets = new Secrets();
    private long changes;

    private ClusterState(IpamState pools) {
        this.pools = pools;
        this.networks = new Networks(pools);
        this.services = new Services(pools, networks);
    }

    /** Returns the state before a swarm is initialized. */
    public static ClusterState empty() {
        return new ClusterState(
                IpamState.of(IpamConfig.defaults(), UsageListener.NONE).orElseThrow());
    }

    // ------------------------------------------------------------------ changes

    /**
     * Applies a request completely or not at all. A retried request gets its earlier outcome and has no further effect.
     */
    public Outcome apply(Request request) {
        boolean isFirst = request.command() instanceof Found;
        if (swarm.isEmpty() != isFirst) {
            return Outcome.refused(
                    Reason.NOT_ALLOWED,
                    isFirst ? "this swarm (" + swarm + ") is already initialized" : "the swarm is not initialized yet");
        }
        Optional<NodeEntry> asker = nodes.find(request.asker());
        if (!isFirst && asker.isEmpty()) {
            return Outcome.refused(Reason.NOT_ALLOWED, "node " + request.asker() + " is no part of this swarm");
        }
        if (asker.isPresent() && !Permissions.allow(asker.get(), request.command())) {
            return Permissions.notAManager();
        }
        Optional<Outcome> known = answers.known(request);
        if (known.isPresent()) {
            return known.get();
        }
        nowMillis = Math.max(nowMillis, request.nowMillis());
        Outcome outcome = apply(request.command());
        completeRotation();
        changes++;
        if (nodes.find(request.asker()).isPresent()) {
            answers.keep(request, outcome);
        }
        return outcome;
    }

    private Outcome apply(Command command) {
        if (command.leastLevel() > level) {
            return Outcome.refused(
                    Reason.TOO_NEW,
                    "this change needs format level " + command.leastLevel() + ": the swarm is at level " + level);
        }
        return switch (command) {
            case Found found -> begin(found);
            case AddNode add -> add(add);
            case SetRole(var node, var role) ->
                role == Role.MANAGER && nodes.find(node).filter(this::isTooOld).isPresent()
                        ? tooOld(nodes.find(node).orElseThrow())
                        : nodes.setRole(node, role);
            case SetNode(var node, var availability, var labels) ->
                nodes.change(node, before -> before.settings(availability, labels));
            case SetLevel(var node, int newest) -> nodes.change(node, before -> before.level(newest));
            case RemoveNode remove -> remove(remove);
            case TurnToken(var role) -> {
                trust.turn(role);
                yield Outcome.DONE;
            }
            case AddRoot(var root) -> trust.add(root);
            case RemoveRoot(var root) -> trust.remove(root);
            case CreateNetwork(var network) -> networks.create(network, nowMillis);
            case RemoveNetwork remove -> remove(remove);
            case Attach attach ->
                nodes.find(attach.node()).isEmpty()
                        ? Nodes.notFound(attach.node())
                        : networks.attach(attach, isOfSwarm(attach), nowMillis);
            case Detach(var network, var node, var endpoint) -> networks.detach(network, node, endpoint, nowMillis);
            case CreateService(var service) ->
                secrets.missing(service.settings()).orElseGet(() -> services.create(service, nowMillis));
            case UpdateService update -> secrets.missing(update.settings()).orElseGet(() -> services.update(update));
            case RemoveService(var service) -> {
                tasks.end(service);
                yield services.remove(service, nowMillis);
            }
            case ScheduleKeys(long dueMillis) -> {
                keysDueMillis = dueMillis;
                yield Outcome.DONE;
            }
            case RaiseLevel(int higher) -> raise(higher);
            case ReplaceRoot replace when !secrets.opensWith(replace.root()) -> Secrets.changedMeanwhile();
            case ReplaceRoot replace ->
                trust.replace(replace, nodes.all().stream().map(NodeEntry::id).toList());
            case ProposeRoot(var root) -> trust.propose(root);
            case HoldsRoot holds -> {
                trust.holds(holds);
                yield Outcome.DONE;
            }
            case RotateRoot rotate -> rotate(rotate);
            case BindKey bind ->
                nodes.find(bind.node())
                        .map(node -> trust.bind(node, bind))
                        .orElseGet(() -> Nodes.notFound(bind.node()));
            case Certified(var node) -> {
                trust.certified(node);
                yield Outcome.DONE;
            }
            case SetCertificateLife(long seconds) -> {
                trust.live(seconds);
                yield Outcome.DONE;
            }
            case OfferTasks(var node, var means) -> {
                tasks.offer(node, means);
                yield Outcome.DONE;
            }
            case PlanTasks plan ->
                tasks.plan(
                        plan,
                        service -> service(service).isPresent(),
                        node -> nodes.find(node).isPresent(),
                        nowMillis);
            case ReportTasks report -> tasks.report(report, nowMillis);
            case SealSecretsKey key -> secrets.keep(key, trust.sealingRoots());
            case CreateSecret(var secret) -> secrets.create(secret);
            case RemoveSecret(var name) -> secrets.remove(name, services, tasks);
        };
    }

    /**
     * Returns whether an endpoint may attach to a network that is not attachable. {@link WorkerRequests} is stricter.
     */
    private boolean isOfSwarm(Attach attach) {
        return runsTasks() && (attach.endpoint().startsWith(ENTRANCE) || isOfTask(attach));
    }

    /**
     * Returns whether an endpoint belongs to a task of its node in that network. The endpoint name of a program ends
     * with the short id of its task; that of a container cannot be checked.
     */
    boolean isOfTask(Attach attach) {
        return tasks.on(attach.node()).stream()
                .anyMatch(task -> service(task.service())
                        .filter(service -> service.network().equals(attach.network()))
                        .filter(service ->
                                service.hasContainers() || attach.endpoint().endsWith("." + task.shortId()))
                        .isPresent());
    }

    private Outcome rotate(RotateRoot rotate) {
        if (!secrets.hasKey(rotate.replacedKey())) {
            return Secrets.changedMeanwhile();
        }
        Outcome outcome = trust.rotate(
                rotate.root(),
                managerIds(),
                nodes.all().stream().map(NodeEntry::id).toList());
        if (outcome instanceof Outcome.Done) {
            secrets.replaceKey(rotate.secretsKey());
        }
        return outcome;
    }

    /**
     * Completes a root CA rotation if it is ready. The data path keys rotate too, because they travel by gossip, which
     * a holder of the old root CA could read until now.
     */
    private void completeRotation() {
        if (!trust.next().isEmpty() && trust.complete(managerIds())) {
            keysDueMillis = nowMillis;
        }
    }

    private List<String> managerIds() {
        return nodes.all().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .map(NodeEntry::id)
                .toList();
    }

    private Outcome begin(Found found) {
        switch (IpamState.of(found.pools(), UsageListener.NONE)) {
            case Granted<IpamState>(IpamState fresh) -> pools = fresh;
            case Refused<IpamState>(var why) -> {
                return Outcome.refused(Reason.INVALID, why.message());
            }
        }
        networks = new Networks(pools);
        services = new Services(pools, networks);
        swarm = found.swarm();
        dataPathPort = found.dataPathPort();
        nodes.seat(found.manager().manager(0));
        return trust.add(found.root());
    }

    /**
     * Makes one manager the only manager, because the others are permanently lost. They become workers and keep their
     * endpoints.
     *
     * @param manager the id of the remaining manager
     */
    public void takeOver(String manager) {
        nodes.takeOver(manager);
        networks.skipLostAllocations(manager);
        completeRotation();
    }

    /**
     * Makes a new node the only manager of a state that was restored from a backup. It replaces any node with the same
     * name, and inherits that node's endpoints.
     *
     * @param manager the new node
     */
    public Outcome restore(NodeEntry manager) {
        String replaced = nodes.all().stream()
                .filter(node -> node.name().equalsIgnoreCase(manager.name()))
                .map(NodeEntry::id)
                .findFirst()
                .orElse("");
        Outcome outcome = add(new AddNode(manager, replaced));
        takeOver(manager.id());
        return outcome;
    }

    /** Returns whether a node's version does not support the swarm's format level. */
    private boolean isTooOld(NodeEntry node) {
        return node.level() < level;
    }

    private Outcome tooOld(NodeEntry node) {
        return Outcome.refused(
                Reason.TOO_NEW,
                "node " + node.text() + " runs a version that is too old to manage this swarm: upgrade it first");
    }

    private Outcome add(AddNode add) {
        if (add.node().role() == Role.MANAGER && isTooOld(add.node())) {
            return tooOld(add.node());
        }
        Outcome outcome = nodes.add(add);
        if (outcome instanceof Outcome.Done && !add.replaced().isEmpty()) {
            gone(add.replaced(), Optional.of(add.node().id()));
        }
        return outcome;
    }

    private Outcome remove(RemoveNode remove) {
        Outcome outcome = nodes.remove(remove);
        if (outcome instanceof Outcome.Done) {
            gone(remove.node(), Optional.empty());
        }
        return outcome;
    }

    private void gone(String node, Optional<String> successor) {
        networks.handOver(node, successor, nowMillis);
        trust.forget(node);
        answers.forget(node);
        tasks.forget(node);
        keysDueMillis = nowMillis; // The removed node knows the current keys.
    }

    private Outcome remove(RemoveNetwork remove) {
        Optional<ServiceEntry> user = services.firstIn(remove.network());
        return user.isPresent()
                ? Outcome.refused(
                        Reason.IN_USE,
                        "network "
                                + networks.find(remove.network())
                                        .map(NetworkEntry::name)
                                        .orElse(remove.network())
                                + " is in use by service "
                                + user.get().name())
                : networks.remove(remove.network(), remove.isForced(), nowMillis);
    }

    private Outcome raise(int higher) {
        String older = nodes.olderThan(higher);
        // The local version must not affect the outcome, because all managers must reach the same one.
        if (!older.isEmpty()) {
            return Outcome.refused(
                    Reason.TOO_NEW, "format level " + higher + " is not supported by all managers: upgrade " + older);
        }
        level = Math.max(level, higher);
        return Outcome.DONE;
    }

    // ------------------------------------------------------------------ queries

    /** Returns the swarm's id; empty before it is initialized. */
    public String swarm() {
        return swarm;
    }

    /**
     * Returns the format level, which determines what requests and states may contain. It is raised only when every
     * manager's version supports the new level, because an older manager could not apply the log.
     */
    public int level() {
        return level;
    }

    /** Returns the time of the next data path key rotation, in milliseconds since the epoch. */
    public long keysDueMillis() {
        return keysDueMillis;
    }

    /** Returns the default UDP port of the nodes' data path. */
    public int dataPathPort() {
        return dataPathPort;
    }

    /** Returns the ranges from which networks get their subnets. */
    public IpamConfig poolConfig() {
        return pools.config();
    }

    /** Returns the utilization of the address pools. */
    public List<Usage> usage() {
        return pools.usage();
    }

    /** Returns the utilization of a network's subnets. */
    public List<Usage> usage(NetworkEntry network) {
        return network.subnets().stream()
                .flatMap(plan -> pools.usage(plan.subnet()).stream())
                .toList();
    }

    /** Returns all nodes, ordered by id. */
    public Collection<NodeEntry> nodes() {
        return nodes.all();
    }

    /** Finds a node by its id. */
    public Optional<NodeEntry> node(String id) {
        return nodes.find(id);
    }

    /** Returns whether a node with this id has been removed, and therefore must not be admitted again. */
    public boolean wasRemoved(String node) {
        return nodes.wasRemoved(node);
    }

    /** Returns the number of nodes removed so far. */
    public int removals() {
        return nodes.removals();
    }

    /** Returns the names of the most recently removed nodes, except names that are in use again. */
    List<String> removed() {
        return nodes.removed();
    }

    /** Returns the trusted root CA certificates, in PEM format. */
    public List<String> roots() {
        return trust.roots();
    }

    /**
     * Returns the private key of a root CA, encrypted with the key of its predecessor; empty if the state does not hold
     * it.
     */
    public String sealedKey(String root) {
        return trust.sealedKey(root);
    }

    /**
     * Returns the nodes that a root CA rotation waits for: those without a certificate from the next root CA, and
     * managers without its key.
     */
    public List<String> uncertified() {
        return trust.awaited(managerIds());
    }

    /** Returns whether a node has yet to use a certificate from the next root CA. */
    public boolean needsCertificate(String node) {
        return trust.uncertified().contains(node);
    }

    /** Returns the certificate of the root CA that has been proposed or is being rotated to; empty if there is none. */
    public String nextRoot() {
        return trust.next();
    }

    /** Returns the managers that have not confirmed the current step of a rotation. */
    public List<String> managersWithoutNextRoot() {
        return trust.next().isEmpty() ? List.of() : trust.withoutNext(managerIds());
    }

    public boolean hasMajorityNextRoot() {
        return trust.hasMajority(managerIds());
    }

    public NodeKeys nodeKeys() {
        return trust.nodeKeys();
    }

    public boolean isManager(String node) {
        return nodes.find(node).filter(entry -> entry.role() == Role.MANAGER).isPresent();
    }

    /** Returns whether a request of this node with at least this number has been applied. */
    public boolean hasApplied(String node, long number) {
        return answers.hasApplied(node, number);
    }

    /** Returns the validity period of node certificates. */
    public Duration certificateLife() {
        return Duration.ofSeconds(trust.lifeSeconds());
    }

    /** Returns the number of times that the join token of a role has been rotated. */
    public int tokenTurns(Role role) {
        return trust.turns(role);
    }

    /** Returns all networks, ordered by id. */
    public Collection<NetworkEntry> networks() {
        return networks.all();
    }

    /** Finds a network by its case-insensitive name, or by its id. */
    public Optional<NetworkEntry> network(String name) {
        return networks.named(name).or(() -> networks.find(name));
    }

    /** Returns the addresses of an endpoint, given the ids of its network and node; empty if it is not attached. */
    public List<Address> addresses(String network, String node, String endpoint) {
        return networks.addresses(network, node, endpoint);
    }

    /** An endpoint with addresses, and the id of the node that has it. */
    public record Attached(String node, String endpoint, List<Address> addresses) {
        public Attached {
            addresses = List.copyOf(addresses);
        }
    }

    /** Returns all endpoints with addresses in a network, ordered by node and name. */
    public List<Attached> attached(String network) {
        return networks.attached(network);
    }

    /** Returns the ids of the nodes that have endpoints in a network. */
    public Set<String> nodesIn(String network) {
        return networks.nodesIn(network);
    }

    List<NodeView.Endpoint> endpoints(String network, String node) {
        return networks.endpoints(network, node);
    }

    /** Returns all services, ordered by id. */
    public Collection<ServiceEntry> services() {
        return services.all();
    }

    /** Finds a service by its id. */
    public Optional<ServiceEntry> service(String id) {
        return services.all().stream().filter(each -> each.id().equals(id)).findFirst();
    }

    /** Returns all tasks, ordered by id. */
    public Collection<TaskEntry> tasks() {
        return tasks.all();
    }

    /** Returns the capacity that each node has reported, by node id. */
    public Map<String, TaskMeans> taskMeans() {
        return tasks.means();
    }

    /** Returns the number of {@linkplain PlanTasks plans} applied so far. */
    public int taskPlans() {
        return tasks.plans();
    }

    /**
     * Returns whether the swarm's format level supports tasks. The first service with tasks raises it to that level.
     */
    public boolean runsTasks() {
        return level >= OF_TASKS;
    }

    List<TaskEntry> tasksOn(String node) {
        return tasks.on(node);
    }

    public Secrets secrets() {
        return secrets;
    }

    /**
     * Returns a counter that increases whenever the state may have changed. It is not replicated, and restarts when the
     * state is loaded.
     */
    public long changes() {
        return changes;
    }

    /** Returns the latest timestamp of any applied request, in milliseconds since the epoch. */
    public long nowMillis() {
        return nowMillis;
    }

    // ------------------------------------------------------------------ encoding

    /** Encodes the whole state. Equal states have equal encodings. */
    public byte[] toBytes() {
        var out = new ByteWriter()
                .small(level)
                .text(swarm)
                .small(dataPathPort)
                .number(nowMillis)
                .number(keysDueMillis);
        nodes.write(out);
        trust.write(out, level);
        answers.write(out);
        out.raw(pools.toBytes());
        networks.write(out);
        services.write(out);
        if (runsTasks()) {
            tasks.write(out);
        }
        if (level >= OF_SECRETS) {
            secrets.write(out);
        }
        return out.toBytes();
    }

    /**
     * Parses the output of {@link #toBytes}.
     *
     * @throws MalformedBytes if the bytes are malformed, or have a format level that this version does not support
     */
    public static ClusterState read(byte[] bytes) {
        var in = new ByteReader(bytes);
        int level = in.small();
        if (level < 1 || level > NEWEST_LEVEL) {
            throw new MalformedBytes(
                    "unsupported state format level " + level + ": this version supports 1 to " + NEWEST_LEVEL);
        }
        String swarm = in.text();
        int dataPathPort = in.small();
        long nowMillis = in.number();
        long keysDueMillis = in.number();
        Nodes nodes = Nodes.read(in);
        Trust trust = Trust.read(in, level);
        Answers answers = Answers.read(in);
        var state = new ClusterState(pools(in.raw()));
        state.networks = Networks.read(in, state.pools);
        state.services = Services.read(in, state.pools, state.networks);
        state.tasks = level >= OF_TASKS ? Tasks.read(in) : new Tasks();
        state.secrets = level >= OF_SECRETS ? Secrets.read(in) : new Secrets();
        in.end();
        state.level = level;
        state.swarm = swarm;
        state.dataPathPort = dataPathPort;
        state.nowMillis = nowMillis;
        state.keysDueMillis = keysDueMillis;
        state.nodes = nodes;
        state.trust = trust;
        state.answers = answers;
        return state;
    }

    private static IpamState pools(byte[] bytes) {
        try {
            return IpamState.read(bytes, UsageListener.NONE);
        } catch (MalformedStateException e) {
            throw new MalformedBytes("invalid address pools: " + e.getMessage());
        }
    }
}
