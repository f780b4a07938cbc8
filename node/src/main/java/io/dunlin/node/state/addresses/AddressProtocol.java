package io.dunlin.node.state.addresses;

import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.addresses.AddressMessage.Content;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The decentralized IPAM protocol, which nodes use to agree on networks and addresses in a cluster without managers.
 * Each network has an owner node, which allocates its addresses. Responses, announcements and results are deferred
 * until the allocations that they depend on have been persisted. While the disk is full, allocations already in the
 * state file are still confirmed, but no new ones are made. Confined to one thread, which may block on disk I/O.
 */
final class AddressProtocol {
    /**
     * The maximum number of deferred actions (responses, announcements and callbacks) that wait for the state file to
     * be written. Beyond this limit, incoming messages are dropped as if they had been lost in transit.
     */
    static final int MAX_DEFERRED_ACTIONS = 65_536;

    /** The minimum interval between the writes of changes that no response waits for, such as stored claims. */
    private static final Duration DEFERRED_WRITE_INTERVAL = Duration.ofSeconds(1);

    private final String self;
    private final AddressLedger ledger;
    private final LedgerStore store;
    private final AddressCluster cluster;
    private final LongSupplier nanoClock;
    private final ErrorLog errors;
    private final NetworkDefinitions definitions;
    private final AddressAllocator allocator;
    private final AddressRequests requests;
    private final Succession succession;
    private final RetainedAddresses retained;
    private final Outbox outbox = new Outbox();
    private long savedAt;
    private boolean isDirty;

    /**
     * A cached copy of the allocations in the state file. It is used only while the file is out of date because of
     * write failures, and is null otherwise.
     */
    private @Nullable StoredAllocations stored;

    /**
     * The networks whose definitions conflicted at the last tick, with the reason for each. May be read by any thread.
     */
    private volatile Map<String, String> conflicts = Map.of();

    /** Whether the view of the cluster was complete at the last tick. Read by any thread. */
    private volatile boolean knowsCluster;

    AddressProtocol(
            String self,
            AddressLedger ledger,
            LedgerStore store,
            AddressCluster cluster,
            AddressTimes times,
            LongSupplier nanoClock,
            long firstAttempt,
            boolean isSelfAssigning,
            ErrorLog errors) {
        this.self = self;
        this.ledger = ledger;
        this.store = store;
        this.cluster = cluster;
        this.nanoClock = nanoClock;
        this.errors = errors;
        this.definitions = new NetworkDefinitions(self, ledger, cluster, times, outbox);
        this.retained = new RetainedAddresses(self, cluster, times, ledger.quarantineNanos());
        this.succession = new Succession(self, isSelfAssigning, ledger, definitions, cluster, times, outbox);
        this.allocator =
                new AddressAllocator(self, ledger, definitions, cluster, succession, retained, times, this::post);
        this.requests =
                new AddressRequests(self, ledger, definitions, cluster, succession, times, this::post, firstAttempt);
        this.savedAt = times.startedAt();
    }

    void start() {
        definitions.start();
    }

    void open(NetworkSpec requested, NetworkOptions options, Consumer<NetworkDefinitions.Outcome> done) {
        definitions.open(requested, options, done, now());
        succession.tick(requests, now());
    }

    void close(String network) {
        requests.releaseAll(network, now());
        definitions.close(network, now());
    }

    /**
     * Requests addresses for an endpoint, and passes the result to {@code done}.
     *
     * @param isQuiet see {@link AddressRequests#attach}
     */
    void attach(
            String network,
            String endpoint,
            List<IpAddress> wanted,
            boolean isQuiet,
            Consumer<AddressRequests.Outcome> done) {
        requests.attach(network, endpoint, wanted, isQuiet, outcome -> deliver(outcome, done), now());
    }

    /**
     * Delivers the result of an allocation request. A successful result is deferred until the state file has been
     * written. A failure is delivered immediately, because it may have been caused by a disk error.
     */
    private void deliver(AddressRequests.Outcome outcome, Consumer<AddressRequests.Outcome> done) {
        if (outcome instanceof AddressRequests.Outcome.Allocated) {
            outbox.add(() -> done.accept(outcome));
        } else {
            done.accept(outcome);
        }
    }

    void detach(String network, String endpoint) {
        requests.detach(network, endpoint, now());
    }

    void prefer(String network, String endpoint, List<IpAddress> addresses) {
        ledger.local().putClaim(network, endpoint, addresses);
    }

    void abandon(String network, String endpoint) {
        requests.abandon(network, endpoint, now());
    }

    /** Notes that a row of an endpoint, a service or a retained address has disappeared. */
    void onRemoved(RowChange.Removed removed) {
        if (definitions.isInOwnedNetwork(removed.row().key())) {
            retained.onRemoved(removed, now());
        }
    }

    /** Implements {@link AddressAuthority#missingOwner}. Thread-safe. */
    Optional<String> missingOwner(String network) {
        return succession
                .obstacle(network)
                .flatMap(obstacle -> definitions
                        .find(network)
                        .map(record -> "no new endpoint can get an address, because its owner " + record.owner()
                                + " is absent: " + obstacle));
    }

    /** Implements {@link AddressAuthority#refusal}. Thread-safe. */
    Optional<String> refusal(String network, String endpoint) {
        return requests.refusal(network, endpoint);
    }

    int reclaim(String node) {
        succession.forget(node);
        retained.forget(node);
        return allocator.reclaim(node);
    }

    NetworkDefinitions definitions() {
        return definitions;
    }

    AddressLedger ledger() {
        return ledger;
    }

    /**
     * Handles a gossip user message. Messages that belong to other protocols or are addressed to other nodes are
     * ignored.
     */
    void onMessage(Bytes message) {
        if (outbox.size() < MAX_DEFERRED_ACTIONS) {
            AddressMessage.decode(message)
                    .filter(each -> each.to().equals(self))
                    .ifPresent(each -> handle(each.from(), each.attempt(), each.content()));
        }
    }

    private void handle(String from, Attempt attempt, Content content) {
        succession.onRunning(now());
        switch (content) {
            case Content.Request(var wanted) -> allocator.onRequest(from, attempt, wanted, now());
            case Content.Release() -> allocator.onRelease(from, attempt);
            case Content.Abandon() -> allocator.onAbandon(from, attempt);
            case Content.Granted _, Content.Refused _, Content.Unusable _, Content.Released _, Content.Stale _ ->
                requests.onResponse(from, attempt, content, now());
        }
    }

    private void post(String to, Attempt attempt, Content content) {
        outbox.addMessage(
                file -> isCovered(file, to, attempt, content),
                to.equals(self)
                        ? () -> handle(self, attempt, content)
                        : () -> cluster.send(to, new AddressMessage(self, to, attempt, content).encode()));
    }

    /**
     * Returns whether a message is consistent with the given state file, and would therefore remain valid if this node
     * restarted from that file.
     */
    private static boolean isCovered(StoredAllocations file, String to, Attempt attempt, Content content) {
        return switch (content) {
            case Content.Request _, Content.Release _, Content.Abandon _, Content.Stale _ -> true;
            case Content.Granted(var addresses) ->
                file.has(attempt.network(), new Holder(to, attempt.endpoint()), addresses);
            case Content.Refused _, Content.Unusable _, Content.Released _ -> false;
        };
    }

    void tick() {
        succession.onRunning(now());
        definitions.tick(now());
        succession.tick(requests, now());
        for (String network : succession.collecting()) {
            NetworkRecord own = ledger.own(network);
            if (own != null) {
                allocator.inherit(network, own, now());
            }
        }
        retained.tick(now());
        allocator.tick(now());
        requests.tick(now());
        if (now() - savedAt >= DEFERRED_WRITE_INTERVAL.toNanos()) {
            saveDeferredChanges();
        }
        conflicts = Map.copyOf(definitions.conflicts());
        knowsCluster = definitions.knowsCluster(now());
    }

    /** Makes the next {@link #flush} also write the changes that no response waits for. */
    void saveDeferredChanges() {
        isDirty |= ledger.hasDeferredChanges();
    }

    /** Returns whether {@link #tick} has nothing to do but audits, unless the announced networks change. */
    boolean isIdle() {
        return knowsCluster
                && !isDirty
                && outbox.size() == 0
                && !definitions.hasPending()
                && !requests.hasPending()
                && !succession.hasPending()
                && !ledger.hasDeferredChanges();
    }

    /** Returns whether the node's view of the cluster is presumed complete. Thread-safe. */
    boolean knowsCluster() {
        return knowsCluster;
    }

    /**
     * Returns the networks that have conflicting definitions, each mapped to the reason for the conflict. These
     * networks cannot accept new endpoints. Thread-safe.
     */
    Map<String, String> conflicts() {
        return conflicts;
    }

    /**
     * Persists any changes, and then runs the actions that were deferred until the write completed. Must be called
     * after each operation or batch of operations.
     */
    void flush() {
        boolean hasRun = true;
        while (hasRun) {
            try {
                persist();
                hasRun = outbox.runAll();
            } catch (IOException e) {
                errors.record("cannot save the allocated addresses", e); // the write is retried on the next tick
                hasRun = outbox.runCovered(stored(), e);
            }
        }
    }

    private StoredAllocations stored() {
        if (stored == null) {
            try {
                stored = StoredAllocations.read(store);
            } catch (IOException e) {
                errors.record("cannot read the address pool state file", e);
                return StoredAllocations.NONE;
            }
        }
        return stored;
    }

    private void persist() throws IOException {
        isDirty |= ledger.getAndClearChanged();
        if (isDirty) {
            store.write(ledger.toBytes());
            ledger.markSaved();
            savedAt = now();
            isDirty = false;
            stored = null;
        }
    }

    private long now() {
        return nanoClock.getAsLong();
    }
}
