package io.dunlin.gossip;

import io.dunlin.gossip.forwarding.RoutingDrop;
import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.gossip.transport.Clock;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.Refused;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Forwards protocol events to a {@link GossipListener}, isolates the protocol from the listener's exceptions, and logs
 * dropped messages.
 */
final class ListenerDispatcher implements Observer {
    private static final PrintableLog LOG = PrintableLog.of(ListenerDispatcher.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;
    private final GossipListener listener;
    private final Clock clock;
    private long nextLogNanos;

    ListenerDispatcher(String name, GossipListener listener, Clock clock) {
        this.name = name;
        this.listener = listener;
        this.clock = clock;
        this.nextLogNanos = clock.nanoTime();
    }

    @Override
    public void joined(Member member) {
        dispatch(() -> listener.joined(member));
    }

    @Override
    public void updated(Member member) {
        dispatch(() -> listener.updated(member));
    }

    @Override
    public void departed(Member member) {
        dispatch(() -> {
            if (member.state() == Member.State.LEFT) {
                listener.left(member);
            } else {
                listener.failed(member);
            }
        });
    }

    @Override
    public void merged(List<Member> newMembers) {
        LOG.warn(
                "gossip {}: two clusters have merged: {} were previously unknown. To keep clusters apart, give each its own key, or its own cluster name (the option cluster of a JVM, or gossip.label in node.yaml)",
                name,
                newMembers.stream()
                        .map(member -> member.name() + " at " + HostPort.text(member.address()))
                        .collect(Collectors.joining(", ")));
    }

    @Override
    public void skipped(String report) {
        LOG.warn(
                "gossip {}: {}. If both are one cluster, give them the same seeds and cluster name; otherwise, give each its own key",
                name,
                report);
    }

    @Override
    public void transportBlocked(InetSocketAddress member, boolean packets) {
        LOG.warn(
                "gossip {}: {} traffic to {} is blocked, although {} works: updates are delayed and members may be reported as failed; check the firewalls on"
                        + " both hosts and between them",
                name,
                packets ? "UDP" : "TCP",
                HostPort.text(member),
                packets ? "TCP" : "UDP");
    }

    void message(Bytes data) {
        dispatch(() -> listener.message(data));
    }

    private void dispatch(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            long now = clock.nanoTime();
            if (now - nextLogNanos
                    >= 0) { // rate-limited, because a peer's messages could trigger the failure repeatedly
                nextLogNanos = now + LOG_INTERVAL_NANOS;
                LOG.error("gossip {}: the listener threw an exception", name, e);
            }
        }
    }

    @Override
    public void dropped(Enum<?> reason, String what, @Nullable InetSocketAddress from) {
        String message = reason
                + explanation(reason)
                + (from == null ? "" : " from " + HostPort.text(from))
                + (what.isEmpty() ? "" : ": " + what);
        if (reason == DropReason.UNASKED_ACK || reason instanceof RoutingDrop) {
            // A busy member answers late, or answers both a ping and its repetition. Routes lag behind
            // membership for a moment. None of this needs an operator.
            LOG.debug("gossip {}: {}", name, message);
        } else {
            LOG.warn("gossip {}: {} (always counted, logged at most once a minute)", name, message);
        }
    }

    private static String explanation(Object reason) {
        return switch (reason) {
            case DropReason drop -> " (" + drop.meaning() + ")";
            case Refused.NO_KEY_FITS -> " (message of a node that has another key, or none)";
            case Refused.NOT_ENCRYPTED -> " (message of a node that has no key, while this node has one)";
            case Refused.ENCRYPTED -> " (message of a node that has a key, while this node has none)";
            case Refused.WRONG_LABEL -> " (message of a node that has another cluster label)";
            default -> "";
        };
    }
}
