package io.dunlin.node.state.peers;

import io.dunlin.gossip.Member;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.node.platform.PortProbes.Answer;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resets the connections to remote endpoints whose user-space TCP stack has ended, as a kernel does for a process that
 * was killed (docs/adr/0074-established-connections-stay.md). Such an endpoint is watched from the moment at which
 * gossip removes its row or its node restarts, for as long as it is suspected or this node has connections to it.
 * Each check decides:
 *
 * <ol>
 *   <li>If a live endpoint has the address, the connections are probed. That endpoint resets those that it does not
 *       know, so a connection that was opened to it before its announcement arrived is safe.
 *   <li>If the endpoint's node has withdrawn it or has left, the connections are reset.
 *   <li>If its node has failed and it sends nothing, its host is asked about the gossip port: once, and again while the
 *       endpoint is in use. A refusal resets the connections. A paused process {@linkplain #mayBeAlive may be alive}.
 * </ol>
 *
 * <p>The kernel's TCP outlives its node. An endpoint that has it is therefore watched only if its node has withdrawn it and
 * keeps running, and it has {@link #REATTACH_TIME} to return. If its node has failed, a refusal has the opposite effect: the host is
 * up and the node is probably restarting, so a backend keeps its flows for longer.
 *
 * <p>Thread-safe. The checks run on one thread, and block without holding a lock.
 */
public final class LostPeers {
    /** The time between checks. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /** How often connections are probed, because a probe is lost while the two nodes have not agreed on keys yet. */
    static final int PROBES = 5;

    /** The longest time between two connections to the gossip port of a failed node. */
    static final Duration MAX_DIAL_INTERVAL = Duration.ofSeconds(4);

    /** How long a sign of life counts. A process that resumes needs some seconds to rejoin the cluster. */
    static final Duration RETURN_TIME = Duration.ofSeconds(10);

    /** How long the connections to a detached kernel workload stay, because a change of its settings attaches it again. */
    public static final Duration REATTACH_TIME = Duration.ofSeconds(3);

    /** Limits the descriptors that one check uses. Further nodes are dialed in a later check. */
    private static final int MAX_DIALS = 256;

    /** Implemented by {@link io.dunlin.node.platform.PortProbes#probe}. */
    @FunctionalInterface
    public interface Ports {
        Map<InetSocketAddress, Answer> probe(Set<InetSocketAddress> ports) throws IOException;
    }

    /** What the checks need from the node. */
    public interface Node {
        /** Returns a member that gossip still lists. Does not block. */
        Optional<Member> member(String name);

        /** Returns the generation of a live member's rows, or 0 if it has left or failed. */
        long generation(String name);

        /** Returns whether this node sends its gossip straight to the member's address. Does not block. */
        boolean canDial(Member member);

        /** Returns whether another node claims the address, even if that node has failed. */
        boolean isClaimed(Vni vni, IpAddress address);

        /** Returns whether a local or static endpoint, or one on a live node, has the address. */
        boolean isLive(Vni vni, IpAddress address);

        /** Returns the virtual IPs of the endpoint's services. */
        List<IpAddress> virtualIps(EndpointRecord endpoint);

        /** Returns the peers of this node's sockets in the network, each with its silence in nanoseconds. */
        Map<IpAddress, Long> connectedPeers(Vni vni);

        /** Makes the peers reset the connections that they do not know. */
        void probe(Vni vni, Set<IpAddress> peers);

        /** Resets the connections to the peers. */
        void reset(Vni vni, Set<IpAddress> peers);

        /** Returns whether the endpoint of a failed node still has its name and its load-balanced flows. */
        boolean isSuspected(String owner, EndpointRecord endpoint);

        /** Returns whether there are such flows. */
        boolean hasFlows(String owner, EndpointRecord endpoint);

        /** Returns whether the endpoint has sent a packet of those flows. */
        boolean isHeardSince(String owner, EndpointRecord endpoint, long sinceNanos);

        /** Resets those flows and withdraws the name, without waiting for the grace period. */
        void giveUp(String owner, EndpointRecord endpoint);

        /** Keeps those flows for as long as a restart may take. */
        void awaitRestart(String owner, EndpointRecord endpoint, long failedNanos);
    }

    /** An endpoint that may have ended. The mutable fields are confined to the checks, except for the volatile one. */
    private static final class Watch {
        final String owner;
        final long generation;
        final EndpointRecord endpoint;
        final @Nullable InetSocketAddress gossipPort;
        final long sinceNanos;
        volatile boolean isWithdrawn;

        /** Whether this is a backend with the kernel's TCP, whose node has failed. */
        boolean mayRestart;

        long nextDialNanos;
        long aliveUntilNanos;
        boolean isDialed;
        boolean isPaused;
        int probes;

        Watch(Row row, EndpointRecord endpoint, @Nullable InetSocketAddress gossipPort, long nowNanos) {
            this.owner = row.owner();
            this.generation = row.generation();
            this.endpoint = endpoint;
            this.gossipPort = gossipPort;
            this.sinceNanos = nowNanos;
            this.nextDialNanos = nowNanos;
            this.aliveUntilNanos = nowNanos;
        }
    }

    private final String self;
    private final Node node;
    private final Ports ports;
    private final LongSupplier nanoClock;
    private final BiConsumer<Duration, Runnable> scheduler;

    // Guarded by this.
    private final Set<Watch> watches = new LinkedHashSet<>();
    private boolean isScheduled;

    /**
     * Creates the component, which schedules nothing until an endpoint is lost.
     *
     * @param self the name of this node
     * @param scheduler runs a check after a delay, on a thread that may block
     */
    public LostPeers(
            String self, Node node, Ports ports, LongSupplier nanoClock, BiConsumer<Duration, Runnable> scheduler) {
        this.self = self;
        this.node = node;
        this.ports = ports;
        this.nanoClock = nanoClock;
        this.scheduler = scheduler;
    }

    /** Takes note of gossip updates, after they have been passed to the node. Does not block. */
    public synchronized void learn(List<Update> batch) {
        for (Update update : batch) {
            switch (update) {
                case Update.Changed(RowChange.Removed(Row row, RowChange.Cause cause)) ->
                    watch(row, cause != RowChange.Cause.OWNER_FAILED, cause == RowChange.Cause.REMOVED);
                case Update.Changed(RowChange.Updated(Row before, Row row)) -> {
                    if (before.generation() != row.generation()) {
                        watch(before, true, false);
                    }
                }
                case Update.Changed(RowChange.Added _) -> {}
                case Update.OwnerExpired(String table, String owner) -> {
                    if (table.equals(EndpointRecord.TABLE) && !isSilent(owner)) {
                        onReturned(owner);
                    }
                }
            }
        }
        schedule();
    }

    private boolean isSilent(String owner) {
        return node.member(owner).map(each -> each.state() == Member.State.DEAD).orElse(true);
    }

    private void watch(Row row, boolean isWithdrawn, boolean mayBeDetached) {
        if (!row.table().equals(EndpointRecord.TABLE) || row.owner().equals(self)) {
            return;
        }
        EndpointRecord.decode(row.value())
                .filter(endpoint ->
                        endpoint.hasUserSpaceTcp() || mayBeDetached || !isWithdrawn && endpoint.role() != null)
                .ifPresent(endpoint -> {
                    InetSocketAddress port = node.member(row.owner())
                            .filter(node::canDial)
                            .map(Member::address)
                            .orElse(null);
                    var watch = new Watch(row, endpoint, port, nanoClock.getAsLong());
                    watch.isWithdrawn = isWithdrawn;
                    watch.mayRestart = !isWithdrawn && !endpoint.hasUserSpaceTcp();
                    watches.add(watch);
                });
    }

    /** A failed node has left, or has announced all that it still has. Its other endpoints have ended. */
    private void onReturned(String owner) {
        watches.stream().filter(watch -> watch.owner.equals(owner)).forEach(watch -> watch.isWithdrawn = true);
    }

    private synchronized void schedule() {
        if (!isScheduled && !watches.isEmpty()) {
            scheduler.accept(INTERVAL, this::run);
            isScheduled = true;
        }
    }

    private void run() {
        try {
            check();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot find out whether a failed node is still running", e);
        } finally {
            synchronized (this) {
                isScheduled = false;
                schedule();
            }
        }
    }

    private synchronized List<Watch> snapshot() {
        return List.copyOf(watches);
    }

    private synchronized void end(Watch watch) {
        watches.remove(watch);
    }

    /** Returns the failed nodes that show a sign of life, or have yet to be dialed. Call this on the thread of the checks. */
    public Set<String> mayBeAlive() {
        long now = nanoClock.getAsLong();
        return snapshot().stream()
                .filter(watch -> watch.endpoint.hasUserSpaceTcp())
                .filter(watch -> watch.gossipPort != null && !watch.isDialed || watch.aliveUntilNanos - now > 0)
                .map(watch -> watch.owner)
                .collect(Collectors.toSet());
    }

    private void check() throws IOException {
        long now = nanoClock.getAsLong();
        var connected = new HashMap<Vni, Map<IpAddress, Long>>();
        var toProbe = new HashMap<Vni, Set<IpAddress>>();
        var toReset = new ArrayList<Watch>();
        var toDial = new ArrayList<Watch>();
        for (Watch watch : snapshot()) {
            if (watch.mayRestart) {
                if (watch.gossipPort == null || !node.isSuspected(watch.owner, watch.endpoint)) {
                    end(watch);
                } else if (now - watch.nextDialNanos >= 0 && node.hasFlows(watch.owner, watch.endpoint)) {
                    toDial.add(watch);
                }
                continue;
            }
            if (!watch.endpoint.hasUserSpaceTcp()) {
                if (now - watch.sinceNanos < REATTACH_TIME.toNanos()) {
                    continue;
                }
                if (node.generation(watch.owner) != watch.generation) {
                    end(watch); // Its node has stopped or restarted, which the workload may survive.
                    continue;
                }
            }
            Vni vni = watch.endpoint.vni();
            List<IpAddress> replaced = replacedAddresses(watch.endpoint);
            Map<IpAddress, Long> peers = connected.computeIfAbsent(vni, node::connectedPeers);
            boolean isConnected = vacantAddresses(watch.endpoint).stream().anyMatch(peers::containsKey);
            if (replaced.stream().anyMatch(peers::containsKey) && watch.probes++ < PROBES) {
                toProbe.computeIfAbsent(vni, _ -> new HashSet<>()).addAll(replaced);
            } else if (!isConnected && !node.isSuspected(watch.owner, watch.endpoint)) {
                end(watch);
            } else if (watch.isWithdrawn && !isRetained(watch.endpoint)) {
                toReset.add(watch);
            } else if (replaced.isEmpty() && isHeard(watch, peers, now)) {
                watch.aliveUntilNanos = now + RETURN_TIME.toNanos();
            } else if (watch.gossipPort != null && isDialDue(watch, isConnected, now)) {
                toDial.add(watch);
            }
        }
        toProbe.forEach(node::probe);
        reset(toReset);
        toDial.sort(Comparator.comparing((Watch watch) -> !watch.isPaused)
                .thenComparingLong(watch -> watch.nextDialNanos - now));
        dial(toDial.subList(0, Math.min(toDial.size(), MAX_DIALS)), now);
    }

    /** Traffic outweighs a refusal, which may come from a firewall. */
    private boolean isHeard(Watch watch, Map<IpAddress, Long> silences, long now) {
        long period = dialInterval(watch, now);
        return watch.endpoint.addresses().stream()
                        .anyMatch(each -> silences.getOrDefault(each, Long.MAX_VALUE) < period)
                || node.isHeardSince(watch.owner, watch.endpoint, now - period);
    }

    private boolean isDialDue(Watch watch, boolean isConnected, long now) {
        return !watch.isDialed
                || watch.isPaused
                || now - watch.nextDialNanos >= 0 && (isConnected || node.hasFlows(watch.owner, watch.endpoint));
    }

    private static long dialInterval(Watch watch, long now) {
        return Math.min(now - watch.sinceNanos, MAX_DIAL_INTERVAL.toNanos());
    }

    private void dial(List<Watch> due, long now) throws IOException {
        Map<InetSocketAddress, Answer> answers = ports.probe(due.stream()
                .map(watch -> Objects.requireNonNull(watch.gossipPort))
                .collect(Collectors.toSet()));
        for (Watch watch : due) {
            watch.isDialed = true;
            watch.nextDialNanos = now + dialInterval(watch, now);
            watch.isPaused = answers.get(watch.gossipPort) == Answer.PAUSED;
            if (watch.isPaused) {
                watch.aliveUntilNanos = now + RETURN_TIME.toNanos();
            }
        }
        var ended = new ArrayList<Watch>();
        for (Watch watch : due) {
            if (answers.get(watch.gossipPort) == Answer.REFUSED && watch.mayRestart) {
                node.awaitRestart(watch.owner, watch.endpoint, watch.sinceNanos);
                end(watch);
            } else if (answers.get(watch.gossipPort) == Answer.REFUSED) {
                ended.add(watch);
            }
        }
        reset(ended);
    }

    /**
     * Returns the addresses at which connections to the endpoint now reach a live one. They include its virtual IPs,
     * because the load balancer keeps the flows of a backend that returns with the same name and address.
     */
    private List<IpAddress> replacedAddresses(EndpointRecord endpoint) {
        var replaced = new ArrayList<>(endpoint.addresses());
        replaced.removeAll(vacantAddresses(endpoint));
        if (!replaced.isEmpty()) {
            replaced.addAll(node.virtualIps(endpoint));
        }
        return replaced;
    }

    private List<IpAddress> vacantAddresses(EndpointRecord endpoint) {
        return endpoint.addresses().stream()
                .filter(address -> !node.isLive(endpoint.vni(), address))
                .toList();
    }

    /** Returns whether a vacant address is still claimed, as it is if the endpoint has returned and failed again. */
    private boolean isRetained(EndpointRecord endpoint) {
        return vacantAddresses(endpoint).stream().anyMatch(address -> node.isClaimed(endpoint.vni(), address));
    }

    private void reset(List<Watch> ended) {
        var gone = new HashMap<Vni, Set<IpAddress>>();
        for (Watch watch : ended) {
            node.giveUp(watch.owner, watch.endpoint);
            gone.computeIfAbsent(watch.endpoint.vni(), _ -> new HashSet<>()).addAll(vacantAddresses(watch.endpoint));
        }
        gone.forEach(node::reset);
        ended.forEach(this::end);
    }
}
