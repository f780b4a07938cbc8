package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.records.Rank;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * This node's definition of one service, and its hold on the virtual IPs. Thread-safe. If they lose a conflict:
 *
 * <ol>
 *   <li>A self-assigning node derives others at once. A host allocates them on a thread, because that blocks.
 *   <li>The node announces them in a definition that is older than the one that has lost.
 *   <li>All declaring nodes do this, and then {@linkplain #adopt adopt} the oldest of their definitions.
 * </ol>
 */
final class Declaration {
    private static final PrintableLog LOG = PrintableLog.of(Declaration.class);

    /** The pause after a host has failed to allocate free virtual IPs. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final SelfAssignment assignment;
    private final String network;
    private final String name;
    private final String holder;
    private final boolean isDynamic;
    private final Consumer<ServiceRecord> announcer;
    private final BooleanSupplier isDeclared;
    private final Flag closed = new Flag();

    @GuardedBy("lock")
    private ServiceRecord record;

    /** The virtual IPs that the allocator has for the service. */
    @GuardedBy("lock")
    private List<IpAddress> claimed;

    @GuardedBy("lock")
    private boolean isMoving;

    /**
     * Creates a declaration, which the caller announces.
     *
     * @param isDynamic whether the caller has left the choice of the virtual IPs to the node
     * @param isDeclared returns whether the node has, or is creating, any declaration of this name
     */
    Declaration(
            NodeEnvironment env,
            SelfAssignment assignment,
            ServiceRecord record,
            List<IpAddress> claimed,
            boolean isDynamic,
            Consumer<ServiceRecord> announcer,
            BooleanSupplier isDeclared) {
        this.env = env;
        this.lock = assignment.lock();
        this.assignment = assignment;
        this.network = assignment.network().name();
        this.name = record.spec().name();
        this.holder = HolderNames.ofVips(name);
        this.record = record;
        this.claimed = claimed;
        this.isDynamic = isDynamic;
        this.announcer = announcer;
        this.isDeclared = isDeclared;
    }

    ServiceRecord record() {
        synchronized (lock) {
            return record;
        }
    }

    /** Takes over another node's definition, unless a better row holds its virtual IPs. */
    void adopt(ServiceRecord older) {
        synchronized (lock) {
            if (assignment.lossOf(older).isEmpty()) {
                record = older;
                announcer.accept(older);
            }
        }
    }

    /**
     * Moves the service if it has lost its virtual IPs. Otherwise claims them for this node, so that they stay allocated
     * after the service's creator has left. Call this within a change.
     */
    void resolveConflict() {
        synchronized (lock) {
            if (isMoving || closed.isSet()) {
                return;
            }
            if (assignment.lossOf(record).isEmpty()) {
                if (!claimed.equals(record.vips())) {
                    authority().claimStatic(network, Map.of(holder, record.vips()));
                    claimed = record.vips();
                }
            } else if (mustMove() && assignment.isEnabled()) {
                assignment.replace(record).ifPresent(this::define);
            } else if (mustMove()) {
                env.supervisor().spawn("dunlin-service-move-" + name, this::move);
                isMoving = true;
            }
        }
    }

    /** A definition that an older one overrides stays, and so does a static virtual IP, whoever has joined it. */
    private boolean mustMove() {
        synchronized (lock) {
            Rank rank = record.rank();
            return isDynamic
                    && !closed.isSet()
                    && (rank == null || rank.tier() == Rank.Tier.ALLOCATED)
                    && assignment.oldest(name).filter(record::equals).isPresent()
                    && assignment.lossOf(record).isPresent();
        }
    }

    private void define(ServiceRecord moved) {
        synchronized (lock) {
            record = moved;
            claimed = moved.vips();
            announcer.accept(moved);
        }
    }

    private void move() {
        String subject = "cannot move service " + network + "/" + name;
        try {
            while (releaseLostVips()) {
                try {
                    onAllocated(authority().attach(network, holder, List.of()));
                } catch (IOException | IllegalStateException e) {
                    if (!closed.isSet()) {
                        env.errors().record(subject, e);
                    }
                }
                if (mustMove()) {
                    var _ = closed.await(RETRY.toNanos());
                }
            }
            env.errors().recordSuccess(subject);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            synchronized (lock) {
                isMoving = false;
            }
        }
        synchronized (lock) {
            try (var _ = lock.change()) {
                resolveConflict(); // The service may have adopted another definition meanwhile.
            }
        }
    }

    /** Returns false if the service need not move any more. */
    private boolean releaseLostVips() {
        synchronized (lock) {
            if (!mustMove()) {
                return false;
            }
            authority().detach(network, holder);
            claimed = List.of();
            return true;
        }
    }

    /** Addresses that are not free are dropped, because their new stamp would defeat their holder. */
    private void onAllocated(List<IpAddress> vips) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                claimed = vips;
                if (mustMove() && assignment.areFree(vips)) {
                    String loss = assignment.lossOf(record).orElseThrow();
                    Rank rank = assignment.rankOfVips(
                            name, isDynamic, env.wallClock().getAsLong());
                    define(record.movedTo(vips, rank, env.name()));
                    LOG.warn(
                            "node {}: {} moves to {}, because {}",
                            env.name(),
                            HolderNames.describe(holder),
                            vips,
                            loss);
                } else if (!assignment.network().isClosed() && !isDeclared.getAsBoolean()) {
                    authority().detach(network, holder);
                }
            }
        }
    }

    /** Releases the virtual IPs. */
    void close() {
        closed.set();
        if (!record().vips().isEmpty()) {
            authority().detach(network, holder);
        }
    }

    private AddressAuthority authority() {
        return assignment.membership().addresses();
    }
}
