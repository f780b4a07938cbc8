package io.dunlin.runners.containers.firewall;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.internal.Errno;
import io.dunlin.vxlan.io.linux.internal.FilterChain;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.io.linux.internal.SocketGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules in the host's {@code DOCKER-USER} chain to published ports and egress. They are written for forwarded packets,
 * whereas the node relays that traffic through sockets of the host. Whenever the host's rules or the published ports change:
 *
 * <ol>
 *   <li>{@link FilterChain} finds the rulesets in which the chain has rules. Without any, no program runs, and nothing is written.
 *   <li>{@link ChainCopy} translates the rules. If one cannot apply, only the {@link OpenedPorts} may open.
 *   <li>{@link Iptables} installs the copy.
 *   <li>The ports that waited for it start to listen.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class DockerFirewall implements FilteredSockets.Firewall {
    private static final PrintableLog LOG = PrintableLog.of(DockerFirewall.class);

    /** The comment by which an operator accepts that a rule does not apply. It is saved and restored with the rules. */
    private static final String ACKNOWLEDGED = "dunlin-acknowledged";

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

    /** The pause after an update is at least this multiple of its duration, because a block list can be long. */
    private static final int PAUSE_FACTOR = 4;

    /** After a failure, an update is repeated once in this many intervals, even if nothing has changed. */
    private static final int RETRY_INTERVALS = 10;

    private static final int MAX_PORTS_SHOWN = 10;

    private final FilteredSockets sockets;
    private final NftablesBackend nftables;
    private final Flag wakeUp = new Flag();
    private volatile List<Problem> problems = List.of();
    private volatile boolean isAcknowledged;
    private volatile boolean isClosed;

    // Guarded by this.
    private final OpenedPorts opened;
    private final Set<Iptables> installed = new HashSet<>();
    private @Nullable Inputs applied;
    private int roundsUntilRetry;

    private record Inputs(long rulesVersion, Set<FilteredSockets.Port> ports) {}

    DockerFirewall(FilteredSockets sockets, OpenedPorts opened, NftablesBackend nftables) {
        this.sockets = sockets;
        this.opened = opened;
        this.nftables = nftables;
    }

    /**
     * Applies the rules until the node closes. Call this before the node opens a network.
     *
     * @param docker the daemon's socket, which need not exist yet
     * @param directory the node's state directory
     */
    public static void start(OverlayNode node, Path docker, Path directory) {
        if (!Linux.isAvailable()) {
            return;
        }
        LongSupplier nanoClock = System::nanoTime;
        var firewall = new DockerFirewall(
                node.filteredSockets(), new OpenedPorts(directory), new NftablesBackend(new EngineClient(docker)));
        firewall.sockets.filterWith(firewall);
        firewall.update();
        node.health().include(firewall::problems);
        firewall.nftables.start(node.supervisor(), () -> !node.networks().isEmpty());
        // An interrupt would abort a running program.
        node.supervisor()
                .loop("dunlin-docker-firewall", Loop.OnFailure.RESTART, () -> firewall.step(nanoClock))
                .wakeWith(firewall.wakeUp::set)
                .start();
    }

    private boolean step(LongSupplier nanoClock) throws InterruptedException {
        long began = nanoClock.getAsLong();
        update();
        long pause = PAUSE_FACTOR * (nanoClock.getAsLong() - began);
        wakeUp.awaitAndClear(Math.clamp(pause, INTERVAL.toNanos(), MAX_INTERVAL.toNanos()));
        return !isClosed;
    }

    @Override
    public void onPortsChanged() {
        wakeUp.set();
    }

    List<Problem> problems() {
        if (!nftables.isInUse() || isAcknowledged) {
            return problems;
        }
        var backend = new Problem(
                Problem.SECURITY,
                "firewall",
                "Docker uses its nftables backend, and rules in forward chains do not apply to overlay networks: repeat any in "
                        + ChainCopy.SOURCE + ", and then run \"iptables -N " + ChainCopy.SOURCE + "; "
                        + acknowledgment("iptables") + "\"");
        return Stream.concat(problems.stream(), Stream.of(backend)).toList();
    }

    private static String acknowledgment(String program) {
        return program + " -A " + ChainCopy.SOURCE + " -m comment --comment " + ACKNOWLEDGED;
    }

    synchronized void update() {
        if (isClosed) {
            return;
        }
        var round = new Round(sockets.ports());
        try {
            var inputs = new Inputs(FilterChain.version(Iptables.FILTER, Iptables.SECURITY), Set.copyOf(round.ports));
            if (inputs.equals(applied) && (roundsUntilRetry == 0 || --roundsUntilRetry > 0)) {
                return;
            }
            applied = null;
            round.apply();
            applied = inputs;
        } catch (IOException e) {
            applied = null;
            // Without CAP_NET_ADMIN, a node cannot attach containers either, and says so when it tries.
            if (!(e instanceof LinuxException failure && failure.errno() == Errno.EPERM)) {
                round.obstacles.add("cannot read the chain " + ChainCopy.SOURCE + ": " + e.getMessage());
            }
        }
        round.finish();
    }

    /** One update of all rulesets. */
    private final class Round {
        final List<FilteredSockets.Port> ports;
        final List<String> obstacles = new ArrayList<>();
        final List<Problem> errors = new ArrayList<>();
        boolean hasFailed;

        Round(List<FilteredSockets.Port> ports) {
            this.ports = ports;
        }

        void apply() throws IOException {
            var sources = new EnumMap<FilterChain.Ruleset, Source>(FilterChain.Ruleset.class);
            boolean isAnyAcknowledged = false;
            for (FilterChain.Ruleset ruleset : FilterChain.Ruleset.values()) {
                var iptables = new Iptables(ruleset);
                FilterChain chain = FilterChain.read(ruleset, Iptables.FILTER, ChainCopy.SOURCE, ACKNOWLEDGED);
                isAnyAcknowledged |= chain.hasComment();
                try {
                    Source source = Source.read(iptables, chain);
                    check(source);
                    sources.put(ruleset, source);
                } catch (IOException | RuntimeException e) {
                    fail(iptables, iptables, chain.hasComment(), e);
                }
            }
            isAcknowledged = isAnyAcknowledged;
            List<FilteredSockets.Port> admitted = admitted();
            for (Source source : sources.values()) {
                Source ipv4 = sources.get(source.iptables().ipv4Ruleset());
                if (ipv4 != null) { // A copy stays as it is while any of its rules cannot be read.
                    write(source, ipv4, admitted);
                }
            }
        }

        private void check(Source source) {
            if (!source.hasRules()) {
                return;
            }
            source.copy(source, ports)
                    .obstacle()
                    .ifPresent(reason -> report(source.iptables(), source.isAcknowledged(), reason));
            if (!SocketGroup.isPermitted()) {
                report(
                        source.iptables(),
                        source.isAcknowledged(),
                        "the rules in " + ChainCopy.SOURCE
                                + " cannot apply to outgoing connections, because the node may not use the group "
                                + SocketGroup.ID + " (CAP_SETGID)");
            }
        }

        private void write(Source source, Source ipv4, List<FilteredSockets.Port> admitted) {
            Iptables iptables = source.iptables();
            try {
                Map<String, List<String>> chains = source.copy(ipv4, admitted).chains();
                if (!chains.isEmpty()) {
                    iptables.write(chains);
                    installed.add(iptables);
                } else if (FilterChain.read(iptables.ruleset(), Iptables.SECURITY, ChainCopy.INPUT, ACKNOWLEDGED)
                                .rules()
                        > 0) {
                    iptables.write(Map.of());
                    installed.remove(iptables);
                }
            } catch (IOException | RuntimeException e) {
                Source origin = source.hasRules() ? source : ipv4;
                fail(iptables, origin.iptables(), origin.isAcknowledged(), e);
            }
        }

        /**
         * An unchecked exception means that the rules could not be parsed. It must not keep all ports waiting.
         *
         * @param origin the ruleset that has the rules, in which an operator can acknowledge the failure
         */
        private void fail(Iptables iptables, Iptables origin, boolean hasComment, Exception e) {
            hasFailed = true;
            String reason = "cannot apply the rules in " + ChainCopy.SOURCE + " to overlay networks: "
                    + (e instanceof IOException ? e.getMessage() : e);
            report(origin, hasComment, reason);
            if (hasComment
                    && installed.contains(
                            iptables)) { // The acknowledgment does not cover a copy that has become stale.
                errors.add(new Problem(Problem.SECURITY, "firewall", reason));
            }
        }

        private void report(Iptables iptables, boolean hasComment, String reason) {
            if (!hasComment) {
                obstacles.add(reason + ": correct that, or filter in INPUT and OUTPUT, and run \""
                        + acknowledgment(iptables.name()) + "\"");
            }
        }

        private List<FilteredSockets.Port> admitted() {
            return obstacles.isEmpty()
                    ? ports
                    : ports.stream().filter(opened::contains).toList();
        }

        /** Opens the ports, and reports what is left. */
        void finish() {
            List<FilteredSockets.Port> admitted = admitted();
            admitted.forEach(port -> port.gate().admit(port.number()));
            List<FilteredSockets.Port> held = ports.stream()
                    .filter(port -> !obstacles.isEmpty() && !opened.contains(port))
                    .toList();
            held.forEach(port -> port.gate().hold());
            List<String> closed = held.stream()
                    .map(port -> port.number() + "/" + port.spec().protocolName())
                    .sorted()
                    .toList();
            String consequence = closed.isEmpty()
                    ? ". Until then, new ports stay closed"
                    : ". Until then, new ports stay closed: "
                            + String.join(", ", closed.subList(0, Math.min(closed.size(), MAX_PORTS_SHOWN)))
                            + (closed.size() > MAX_PORTS_SHOWN ? " and more" : "");
            var found = new ArrayList<Problem>();
            obstacles.forEach(reason -> found.add(new Problem(Problem.SECURITY, "firewall", reason + consequence)));
            found.addAll(errors);
            try {
                opened.record(admitted);
            } catch (IOException e) {
                hasFailed = true;
                found.add(new Problem(Problem.ERROR, "firewall", "cannot record the open ports: " + e));
            }
            found.stream()
                    .filter(each -> !problems.contains(each))
                    .forEach(each -> LOG.warn("{}: {}", each.subject(), each.detail()));
            problems = List.copyOf(found);
            roundsUntilRetry = hasFailed ? RETRY_INTERVALS : 0;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        wakeUp.set();
        nftables.stop();
        for (Iptables iptables : installed) {
            try {
                iptables.write(Map.of());
            } catch (IOException e) {
                LOG.warn(
                        "cannot remove the copy of {}, which stays until the next start: {}",
                        ChainCopy.SOURCE,
                        e.getMessage());
            }
        }
        installed.clear();
    }
}
