package io.dunlin.links.routing;

import static io.dunlin.links.envelope.LinkMessage.DATA_PATH;
import static io.dunlin.links.envelope.LinkMessage.GOSSIP_TCP;
import static io.dunlin.links.envelope.LinkMessage.GOSSIP_UDP;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.Link;
import io.dunlin.links.envelope.LinkMessage.CheckReport;
import io.dunlin.links.envelope.LinkMessage.CheckRequest;
import io.dunlin.links.forwarding.Directory.Peer;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.PeerLink;
import io.dunlin.links.routing.DialBackCheck.Checked;
import io.dunlin.links.routing.DialBackCheck.Outcome;
import io.dunlin.links.routing.Reachability.Port;
import io.dunlin.links.routing.Reachability.State;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs this member's dial-back checks, and turns their results into its {@link Reachability}. {@link Admission} starts
 * the check that precedes a join. A member that has joined without one is checked afterwards, only to report the result.
 * An ordinary member that has failed the check repeats it, so that the report ends when the ports are opened.
 */
final class ReachabilityChecks {
    private static final PrintableLog LOG = PrintableLog.of(ReachabilityChecks.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_CHECKERS = 3;

    private final ForwardingContext context;
    private final RoutingOptions options;
    private final Dials dials;
    private final Predicate<InetAddress> isLocal;
    private final InetSocketAddress advertised;
    private final Consumer<Reachability> publish;
    private final List<DialBackCheck> running = new ArrayList<>();
    private final List<Consumer<Boolean>> awaitingRecheck = new ArrayList<>();
    private Reachability current = Reachability.UNKNOWN;
    private long nextAttemptNanos;

    /** The member that found this one unreachable. Another one might be behind the same NAT, and find no fault. */
    private @Nullable String witness;

    private record Checker(String name, List<HostPort> addresses) {}

    ReachabilityChecks(
            ForwardingContext context,
            RoutingOptions options,
            Dials dials,
            Predicate<InetAddress> isLocal,
            InetSocketAddress advertised,
            Consumer<Reachability> publish) {
        this.context = context;
        this.options = options;
        this.dials = dials;
        this.isLocal = isLocal;
        this.advertised = advertised;
        this.publish = publish;
        this.nextAttemptNanos = context.clock().nanoTime();
    }

    /** Starts a check through the other end of a link. */
    void run(PeerLink link, Consumer<Outcome> done) {
        var token = new byte[Routing.TOKEN_LENGTH];
        context.random().nextBytes(token);
        InetSocketAddress dataPath = options.host().dataPathAddress().orElse(null);
        int ports = GOSSIP_TCP | GOSSIP_UDP | (dataPath == null ? 0 : DATA_PATH);
        var request = new CheckRequest(Bytes.wrap(token), ports, advertised, dataPath);
        var check = new DialBackCheck(context.clock(), link, request, isLocal, outcome -> {
            running.removeIf(other -> other.link().equals(link));
            done.accept(outcome);
        });
        running.add(check);
        check.startRound();
    }

    /** Returns the check that is running on a link, or null. */
    @Nullable
    DialBackCheck on(PeerLink link) {
        return running.stream()
                .filter(check -> check.link().equals(link))
                .findAny()
                .orElse(null);
    }

    void tokenArrived(Bytes token, int port) {
        List.copyOf(running).forEach(check -> check.tokenArrived(token, port));
    }

    /** Checks a member that has joined without a check, once another member is able to, and one that has failed it. */
    void checkIfDue() {
        boolean isUnknown = current.state() == State.UNKNOWN;
        if (!isUnknown && current.state() != State.UNREACHABLE
                || !running.isEmpty()
                || context.directory().isAlone()) {
            return;
        }
        if (context.clock().nanoTime() - nextAttemptNanos >= 0
                && context.directory().hasDialable()) {
            nextAttemptNanos = context.clock().nanoTime() + RETRY_NANOS;
            recheck(_ -> {});
        } else if (isUnknown
                && !withoutSupport(List.of()).isEmpty()
                && !context.directory().hasDialable()) {
            String reason = "no other member supports the dial-back check";
            Port none = Port.UNTESTED;
            set(new Reachability(State.UNKNOWN, null, none, none, none, reason, withoutSupport(List.of())));
        }
    }

    /** Keeps an outbound-only member's list of members without support current, since nothing stops them from joining. */
    void updateMembersWithoutSupport() {
        if (current.state() == State.OUTBOUND_ONLY) {
            set(new Reachability(
                    current.state(),
                    current.observed(),
                    current.gossipTcp(),
                    current.gossipUdp(),
                    current.dataPath(),
                    current.reason(),
                    withoutSupport(List.of())));
        }
    }

    /** Checks again, on a link of its own. {@code done} learns whether there is a result, after it has been published. */
    void recheck(Consumer<Boolean> done) {
        awaitingRecheck.add(done);
        if (awaitingRecheck.size() > 1) {
            return;
        }
        List<Peer> others = context.directory().dialable(context.random());
        others.sort(Comparator.comparing(peer -> !peer.name().equals(witness)));
        recheckThrough(Stream.concat(
                        context.links().homes().stream()
                                .map(home -> new Checker(home.link().peer(), home.dialedAt())),
                        others.stream().map(peer -> new Checker(peer.name(), peer.dialAddresses())))
                .limit(MAX_CHECKERS)
                .toList());
    }

    /** Runs the check through the first member that accepts a link. */
    private void recheckThrough(List<Checker> checkers) {
        if (checkers.isEmpty()) {
            endRecheck(false);
            return;
        }
        String name = checkers.getFirst().name();
        dials.dial(checkers.getFirst().addresses(), name, result -> {
            switch (result) {
                case Dials.Failed failed -> {
                    LOG.debug("gossip {}: {} cannot check this member: {}", context.name(), name, failed.why());
                    recheckThrough(checkers.subList(1, checkers.size()));
                }
                case Dials.Connected(PeerLink link) ->
                    run(link, outcome -> {
                        if (outcome instanceof Checked checked) {
                            report(link, checked);
                        }
                        context.links().close(link);
                        endRecheck(outcome instanceof Checked);
                    });
            }
        });
    }

    private void endRecheck(boolean hasResult) {
        List<Consumer<Boolean>> waiting = List.copyOf(awaitingRecheck);
        awaitingRecheck.clear();
        waiting.forEach(done -> done.accept(hasResult));
    }

    /** Returns the live members without support, according to this member and to the one that checked it. */
    List<String> withoutSupport(List<String> reported) {
        return Stream.concat(context.directory().withoutSupport().limit(CheckReport.MAX_NAMES), reported.stream())
                .distinct()
                .sorted()
                .limit(CheckReport.MAX_NAMES)
                .toList();
    }

    /** Publishes the result of a check. If the result makes the member outbound-only, that must have happened before. */
    void report(PeerLink link, Checked checked) {
        List<String> withoutSupport = withoutSupport(checked.report().membersWithoutSupport());
        State state;
        String reason;
        if (context.directory().isOutboundOnly()) {
            state = State.OUTBOUND_ONLY;
            reason = checked.isBlocked()
                    ? finding(link.link(), checked)
                    : "it could not be dialed when it joined, but can be now: restart it to make it an ordinary node";
        } else if (checked.isBlocked()) {
            state = State.UNREACHABLE;
            reason = finding(link.link(), checked) + "; " + obstacle(withoutSupport);
        } else {
            state = State.REACHABLE;
            reason = "";
        }
        witness = state == State.UNREACHABLE ? link.link().peer() : null;
        nextAttemptNanos = context.clock().nanoTime() + RETRY_NANOS;
        LOG.debug("gossip {}: the dial-back check found this member {}. {}", context.name(), state, reason);
        set(new Reachability(
                state,
                checked.report().observed(),
                checked.gossipTcp(),
                checked.gossipUdp(),
                checked.dataPath(),
                reason,
                withoutSupport));
    }

    private void set(Reachability next) {
        if (!next.equals(current)) {
            current = next;
            publish.accept(next);
        }
    }

    private String finding(Link link, Checked checked) {
        var blocked = new ArrayList<String>();
        if (checked.gossipTcp() == Port.BLOCKED) {
            blocked.add("TCP " + HostPort.text(advertised));
        }
        if (checked.gossipUdp() == Port.BLOCKED) {
            blocked.add("UDP " + HostPort.text(advertised));
        }
        if (checked.dataPath() == Port.BLOCKED) {
            options.host().dataPathAddress().ifPresent(address -> blocked.add("UDP " + HostPort.text(address)));
        }
        String observed = checked.report().observed().getAddress().getHostAddress();
        String cause;
        if (link.kind() == Link.Kind.PROXY) {
            cause = "it connects through a proxy";
        } else if (checked.report().undialable() != 0) {
            cause = advertised.getAddress().isLoopbackAddress()
                    ? "it advertises a loopback address"
                    : "it uses another IP version";
        } else if (checked.isTranslated()) {
            cause = "it is behind NAT, and is seen as " + observed;
        } else {
            cause = "a firewall or NAT blocks it";
        }
        return cause + ": " + link.peer() + " cannot reach it at " + String.join(", ", blocked);
    }

    private String obstacle(List<String> withoutSupport) {
        if (options.pinned()) {
            return "this node must be reachable, so open or forward these ports, and advertise their address";
        }
        if (!context.hasKey()) {
            return "give the cluster a gossip key, so that the node can work through outbound connections";
        }
        if (!withoutSupport.isEmpty()) {
            return "these members do not support outbound-only nodes: " + String.join(", ", withoutSupport)
                    + "; upgrade or remove them, and restart this node";
        }
        return "it has joined as an ordinary node, so restart it to make it outbound-only";
    }
}
