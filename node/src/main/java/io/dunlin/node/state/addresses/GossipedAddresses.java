package io.dunlin.node.state.addresses;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.MalformedStateException;
import io.dunlin.ipam.Subnet;
import io.dunlin.ipam.Usage;
import io.dunlin.ipam.UsageListener;
import io.dunlin.node.AllocationTimeoutException;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.background.Agent;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.FileWarning;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link AddressProtocol} on a dedicated thread, which may block on disk I/O, and gives callers a blocking
 * interface to it.
 */
public final class GossipedAddresses implements AddressAuthority {
    private static final PrintableLog LOG = PrintableLog.of(GossipedAddresses.class);
    private static final Duration TICK = Duration.ofMillis(250);

    /** How long shutdown waits for a pending write of the state file. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The number of bits by which the wall clock time (in milliseconds) is shifted left to form the initial attempt
     * number for address requests. This allows for a million attempts per second.
     */
    private static final int MILLIS_SHIFT = 10;

    private final String self;
    private final boolean isSelfAssigning;
    private final AddressCluster cluster;
    private final AddressProtocol protocol;
    /** How long a caller waits for the result of an operation. This timeout expires only if the disk is failing. */
    private final Duration timeout;

    /** Like {@link #timeout}, for an attach, which may also wait for a new owner. */
    private final Duration attachTimeout;

    private final @Nullable StateFileLock fileLock;

    private final Agent<Bytes> agent;
    private final AtomicBoolean haveNetworksChanged = new AtomicBoolean();
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private final Map<String, NetworkOptions> openOptions = new ConcurrentHashMap<>();

    /** The names of the networks that are open or being opened. */
    private final Set<String> claimed = ConcurrentHashMap.newKeySet();

    /** The static and self-assigned addresses, by network and holder. */
    private final Map<String, Map<String, List<IpAddress>>> claims = new ConcurrentHashMap<>();

    private GossipedAddresses(
            String self,
            boolean isSelfAssigning,
            AddressCluster cluster,
            AddressProtocol protocol,
            AddressTimes times,
            @Nullable StateFileLock fileLock,
            ErrorLog errors) {
        this.self = self;
        this.isSelfAssigning = isSelfAssigning;
        this.cluster = cluster;
        this.protocol = protocol;
        this.timeout = times.maxOperationTime();
        this.attachTimeout = timeout.plusNanos(times.successionNanos());
        this.fileLock = fileLock;
        this.agent = new Agent<>(
                "addresses",
                errors.supervisor().timer("dunlin-address-allocator-" + self),
                protocol::onMessage,
                protocol::flush,
                errors);
    }

    /**
     * Starts the protocol with the stored allocations.
     *
     * @throws IllegalArgumentException if the pool configuration is invalid
     * @throws IOException if the state file is unusable, or another node uses it
     */
    public static GossipedAddresses start(
            NodeConfig config,
            boolean isSelfAssigning,
            IpAddress dataPath,
            AddressCluster cluster,
            LongSupplier nanoClock,
            LongSupplier wallClock,
            ErrorLog errors)
            throws IOException {
        var file = config.pools().stateFile();
        LedgerStore store = file == null ? LedgerStore.NONE : new LedgerFile(file);
        if (file != null) {
            FileWarning.warnIfForeignOwner(config.name(), "address pool state file", file, "changed it");
        }
        StateFileLock fileLock = file == null ? null : StateFileLock.acquire(config.name(), file);
        AddressLedger ledger = null;
        try {
            ledger = ledger(config.name(), ranges(config.pools(), dataPath), store, wallClock, nanoClock);
        } catch (IOException e) {
            throw new IOException("address pool state file " + file + ": " + e.getMessage(), e);
        } finally {
            if (ledger == null && fileLock != null) {
                fileLock.close();
            }
        }
        // An owner is useful only if it knows more than gossip does.
        if (isSelfAssigning
                && file == null
                && config.pools().ranges().exclusions().isEmpty()) {
            ledger.createOwnerlessNetworks();
        }
        var times = AddressTimes.of(config.pools(), config.gossip(), nanoClock.getAsLong());
        var protocol = new AddressProtocol(
                config.name(),
                ledger,
                store,
                cluster,
                times,
                nanoClock,
                Math.clamp(wallClock.getAsLong() << MILLIS_SHIFT, Attempt.SEEN, Attempt.LAST / 2),
                isSelfAssigning,
                errors);
        var started = new GossipedAddresses(config.name(), isSelfAssigning, cluster, protocol, times, fileLock, errors);
        started.agent.execute(protocol::start);
        started.agent.repeat(started::tickInterval, started::tick);
        cluster.watchNetworks(started::onNetworksChanged);
        cluster.watchRemovals(removed -> {
            if (protocol.definitions().isInOwnedNetwork(removed.row().key())) {
                started.agent.execute(() -> protocol.onRemoved(removed));
            }
        });
        return started;
    }

    /**
     * Checks that no other node uses the state file. Call this before gossip starts, so that a node that was started twice
     * does not displace its first instance.
     */
    public static void requireUnusedStateFile(NodeConfig config) throws IOException {
        Path file = config.pools().stateFile();
        if (file != null) {
            StateFileLock.requireFree(file);
        }
    }

    private void onNetworksChanged() {
        if (!haveNetworksChanged.getAndSet(true)) {
            agent.execute(() -> {}); // The agent reads the tick interval again after every task.
        }
    }

    private Duration tickInterval() {
        return protocol.isIdle() && !haveNetworksChanged.get() ? AddressAllocator.AUDIT_INTERVAL : TICK;
    }

    private void tick() {
        haveNetworksChanged.set(false);
        protocol.tick();
    }

    /** Returns the configured address pools, excluding the node's own underlay address. */
    private static IpamConfig ranges(PoolsConfig pools, IpAddress dataPath) {
        return pools.ranges().exclude(Subnet.parse(new Cidr(dataPath, dataPath.bits()).toString()));
    }

    /** Loads the persisted allocations, and applies them to the currently configured address pools. */
    static AddressLedger ledger(
            String self, IpamConfig ranges, LedgerStore store, LongSupplier wallClock, LongSupplier nanoClock)
            throws IOException {
        UsageListener listener = (percent, usage) ->
                LOG.warn("node {}: {} % of {} are allocated or in quarantine: {}", self, percent, usage.pool(), usage);
        Optional<byte[]> stored = store.read();
        if (stored.isEmpty()) {
            IpamState pools = IpamState.of(ranges, listener).orElseThrow();
            return new AddressLedger(self, pools, wallClock, nanoClock);
        }
        LedgerFormat.Content content;
        IpamState before;
        try {
            content = LedgerFormat.decode(stored.get());
            before = IpamState.read(content.pools().array(), listener);
        } catch (IOException | MalformedStateException e) {
            throw new IOException(
                    e.getMessage()
                            + ". If it is corrupt, remove it: the node will recover the allocated addresses"
                            + " from the cluster, but its own endpoints may get new addresses",
                    e);
        }
        boolean isSame = before.config().equals(ranges);
        IpamState pools = isSame ? before : IpamState.of(ranges, listener).orElseThrow();
        var ledger = new AddressLedger(self, pools, wallClock, nanoClock);
        ledger.restore(content, isSame);
        return ledger;
    }

    /** Handles a gossip user message. Messages that belong to other protocols are ignored. Thread-safe. */
    public void onMessage(Bytes message) {
        if (AddressMessage.matches(message)) {
            agent.submit(message);
        }
    }

    /**
     * Runs an asynchronous operation on the protocol thread, and blocks until the operation passes its result to the
     * callback.
     */
    private <T> T call(String what, Consumer<Consumer<T>> operation) {
        return await(what, submit(operation));
    }

    private <T> CompletableFuture<T> submit(Consumer<Consumer<T>> operation) {
        var result = new CompletableFuture<T>();
        pending.add(result);
        agent.execute(() -> {
            try {
                operation.accept(result::complete);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        if (agent.isStopped()) {
            result.completeExceptionally(closed());
        }
        return result;
    }

    private <T> T await(String what, CompletableFuture<T> result) {
        try {
            return await(what, result, timeout);
        } catch (TimeoutException e) {
            throw new RefusedException(Reason.UNAVAILABLE, describeTimeout(what, timeout), e);
        }
    }

    private String describeTimeout(String what, Duration limit) {
        return "node \"" + self + "\" did not finish the request for " + what + " within " + limit
                + ": it cannot write its state file (see \"failures\" in its stats)";
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are deliberately compared by identity
    private <T> T await(String what, CompletableFuture<T> result, Duration limit) throws TimeoutException {
        try {
            return result.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.INTERRUPTED, "interrupted while waiting for " + what, e);
        } finally {
            pending.remove(result);
        }
    }

    private RefusedException closed() {
        return new RefusedException(Reason.CLOSED, "node \"" + self + "\" is closed");
    }

    @Override
    public List<NetworkSpec> open(List<NetworkSpec> requested) {
        return open(requested, Map.of());
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // futures are deliberately compared by identity
    public List<NetworkSpec> open(List<NetworkSpec> requested, Map<String, NetworkOptions> options) {
        claim(requested);
        Function<NetworkSpec, NetworkOptions> optionsOf =
                spec -> options.getOrDefault(spec.name(), NetworkOptions.DEFAULT);
        List<CompletableFuture<NetworkDefinitions.Outcome>> results = requested.stream()
                .map(each -> this.<NetworkDefinitions.Outcome>submit(
                        done -> protocol.open(each, optionsOf.apply(each), done)))
                .toList();
        var opened = new ArrayList<NetworkSpec>();
        try {
            for (int i = 0; i < requested.size(); i++) {
                NetworkSpec each = requested.get(i);
                switch (await("network \"" + each.name() + "\"", results.get(i))) {
                    case NetworkDefinitions.Outcome.Opened(var record) -> {
                        opened.add(record.complete(each));
                        openOptions.put(each.name(), record.complete(optionsOf.apply(each)));
                    }
                    case NetworkDefinitions.Outcome.Refused(var code, var reason) -> {
                        String message = "network \"" + each.name() + "\" " + reason;
                        throw code == null ? new IllegalStateException(message) : new RefusedException(code, message);
                    }
                }
            }
            return opened;
        } catch (RuntimeException e) {
            pending.removeAll(results);
            requested.forEach(each -> close(each.name())); // cancel the requests that are still pending
            throw e;
        }
    }

    /** Claims all of the networks or none, so that an open that fails closes only its own. */
    private void claim(List<NetworkSpec> requested) {
        for (int i = 0; i < requested.size(); i++) {
            String name = requested.get(i).name();
            if (!claimed.add(name)) {
                requested.subList(0, i).forEach(each -> claimed.remove(each.name()));
                throw new RefusedException(Reason.NAME_IN_USE, "network \"" + name + "\" is already being opened");
            }
        }
    }

    @Override
    public NetworkOptions options(String network) {
        return openOptions.getOrDefault(network, NetworkOptions.DEFAULT);
    }

    @Override
    public void close(String network) {
        openOptions.remove(network);
        claims.remove(network);
        agent.execute(() -> protocol.close(network));
        claimed.remove(network); // The next open is queued behind the close.
    }

    @Override
    public List<IpAddress> attach(String network, String endpoint, List<IpAddress> wanted) throws IOException {
        String conflict = protocol.conflicts().get(network);
        if (conflict != null) {
            throw new RefusedException(
                    Reason.ADDRESS_IN_USE, "network \"" + network + "\" cannot accept new endpoints: " + conflict);
        }
        if (!wanted.isEmpty()) {
            claimAddresses(network, Map.of(endpoint, wanted), false);
            return wanted;
        }
        String what = "an address for " + HolderNames.describe(endpoint);
        AddressRequests.Outcome outcome;
        try {
            outcome =
                    await(what, submit(done -> protocol.attach(network, endpoint, wanted, false, done)), attachTimeout);
        } catch (TimeoutException _) {
            abandon(network, endpoint);
            throw new AllocationTimeoutException(describeTimeout(what, attachTimeout));
        } catch (RuntimeException e) {
            abandon(network, endpoint); // cancel the pending request
            throw e;
        }
        return switch (outcome) {
            case AddressRequests.Outcome.Allocated(var addresses) -> addresses;
            case AddressRequests.Outcome.Refused(var code, var reason) ->
                throw new RefusedException(code, HolderNames.describe(endpoint) + ": " + reason);
            case AddressRequests.Outcome.TimedOut(var reason) ->
                throw new AllocationTimeoutException(HolderNames.describe(endpoint) + " has no address: " + reason);
        };
    }

    @Override
    public Optional<String> refusal(String network, String endpoint) {
        return protocol.refusal(network, endpoint);
    }

    @Override
    public void claimStatic(String network, Map<String, List<IpAddress>> endpoints) {
        claimAddresses(network, endpoints, true);
    }

    @Override
    public void prefer(String network, String endpoint, List<IpAddress> addresses) {
        if (isSelfAssigning(network) && !hasLiveOwner(network)) {
            claimStatic(network, Map.of(endpoint, addresses));
        } else {
            agent.execute(() -> protocol.prefer(network, endpoint, addresses));
        }
    }

    private void claimAddresses(String network, Map<String, List<IpAddress>> holders, boolean isQuiet) {
        claims.computeIfAbsent(network, _ -> new ConcurrentHashMap<>()).putAll(holders);
        if (!isOwnerless(network)) {
            agent.execute(() ->
                    holders.forEach((name, addresses) -> protocol.attach(network, name, addresses, isQuiet, _ -> {})));
        }
    }

    @Override
    public Map<String, List<IpAddress>> claims(String network) {
        return Collections.unmodifiableMap(claims.getOrDefault(network, Map.of()));
    }

    private boolean isOwnerless(String network) {
        return protocol.definitions()
                .find(network)
                .filter(NetworkRecord::isOwnerless)
                .isPresent();
    }

    @Override
    public boolean isSelfAssigning(String network) {
        return isSelfAssigning || isOwnerless(network);
    }

    @Override
    public boolean hasLiveOwner(String network) {
        return protocol.definitions()
                .find(network)
                .filter(record ->
                        !record.isOwnerless() && (record.owner().equals(self) || cluster.isAlive(record.owner())))
                .isPresent();
    }

    @Override
    public Optional<String> supersession(String network) {
        return protocol.definitions().supersession(network);
    }

    @Override
    public List<String> plaintextMembers(String network) {
        return protocol.definitions().plaintextMembers(network);
    }

    @Override
    public void detach(String network, String endpoint) {
        Optional.ofNullable(claims.get(network)).ifPresent(holders -> holders.remove(endpoint));
        agent.execute(() -> protocol.detach(network, endpoint));
    }

    @Override
    public void abandon(String network, String endpoint) {
        Optional.ofNullable(claims.get(network)).ifPresent(holders -> holders.remove(endpoint));
        agent.execute(() -> protocol.abandon(network, endpoint));
    }

    @Override
    public Optional<String> missingOwner(String network) {
        return protocol.missingOwner(network);
    }

    @Override
    public int reclaim(String node) {
        if (node.equals(self) || cluster.isAlive(node)) {
            throw new IllegalStateException(
                    "node \"" + node + "\" is still alive: only the addresses of a departed node can be reclaimed");
        }
        return this.<Integer>call("node \"" + node + "\"", done -> done.accept(protocol.reclaim(node)));
    }

    @Override
    public PoolsStatus status() {
        return call("the address pool status", done -> {
            protocol.tick(); // Include the networks that were announced since the last tick.
            done.accept(statusOf(protocol.ledger()));
        });
    }

    @Override
    public Optional<Instant> createdAt(String network) {
        return call(
                "network \"" + network + "\"",
                done -> done.accept(
                        Optional.ofNullable(protocol.ledger().networks().get(network))
                                .map(record -> Instant.ofEpochMilli(record.createdAtMillis()))));
    }

    @Override
    public boolean knowsCluster() {
        return protocol.knowsCluster();
    }

    private static PoolsStatus statusOf(AddressLedger ledger) {
        var networks = new ArrayList<PoolsStatus.Network>();
        ledger.networks().forEach((name, record) -> {
            var usage = new ArrayList<Usage>();
            if (ledger.own(name) != null) {
                record.subnets().forEach(subnet -> ledger.usage(subnet).ifPresent(usage::add));
            }
            networks.add(new PoolsStatus.Network(
                    name,
                    record.vni().value(),
                    record.subnets().stream().map(Cidr::toString).toList(),
                    record.isEncrypted(),
                    record.isInternal(),
                    record.owner(),
                    usage));
        });
        return new PoolsStatus(ledger.usage(), networks);
    }

    /**
     * Stops the protocol thread. The node's addresses stay allocated until the allocating nodes reclaim them. The
     * caller must not hold the node's lock, because the protocol thread may be waiting for that lock.
     */
    public void stop() {
        agent.execute(protocol::saveDeferredChanges);
        agent.finish(SHUTDOWN_TIMEOUT);
        if (fileLock != null) {
            fileLock.close();
        }
        pending.forEach(result -> result.completeExceptionally(closed()));
    }
}
