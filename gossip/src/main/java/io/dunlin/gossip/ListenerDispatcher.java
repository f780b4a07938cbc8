package io.dunlin.gossip;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.callbacks.Callback;
import io.dunlin.gossip.callbacks.Callbacks;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Refused;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Forwards protocol events to a {@link GossipListener}, and logs dropped messages. */
final class ListenerDispatcher implements Observer {
    private static final PrintableLog LOG = PrintableLog.of(ListenerDispatcher.class);

    private final String name;
    private final GossipListener listener;
    private final Callbacks callbacks;
    private final Consumer<Throwable> failures;

    ListenerDispatcher(String name, GossipListener listener, Callbacks callbacks, Consumer<Throwable> failures) {
        this.name = name;
        this.listener = listener;
        this.callbacks = callbacks;
        this.failures = failures;
    }

    @Override
    public void joined(Member member) {
        dispatch(new MemberChanged(this, member, false, true, false));
    }

    @Override
    public void updated(Member member) {
        dispatch(new MemberChanged(this, member, true, true, false));
    }

    @Override
    public void restarted(Member member) {
        dispatch(new MemberChanged(this, member, true, true, true));
    }

    @Override
    public void departed(Member member) {
        dispatch(new MemberChanged(this, member, true, false, false));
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
    public void memberRefused(int maxMembers) {
        if (listener instanceof NonBlocking node) {
            node.memberRefused(maxMembers);
        }
    }

    @Override
    public void unreadable(String report) {
        LOG.warn("gossip {}: {}", name, report);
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

    void message(Bytes data, Optional<String> sender) {
        dispatch(new Received(listener, data, sender));
    }

    private void dispatch(Callback call) {
        if (!GossipListener.NONE.equals(listener)) { // Without calls, no listener thread starts.
            callbacks.dispatch(call);
        }
    }

    private record MemberChanged(
            ListenerDispatcher to, Member member, boolean wasLive, boolean isLive, boolean isNewRun)
            implements Callback.Change {
        @Override
        public void run() {
            if (!wasLive) {
                to.listener.joined(member);
            } else if (isLive && isNewRun) {
                to.listener.restarted(member);
            } else if (isLive) {
                to.listener.updated(member);
            } else if (member.state() == Member.State.LEFT) {
                to.listener.left(member);
            } else {
                to.listener.failed(member);
            }
        }

        @Override
        public int retainedBytes() {
            return member.name().length() + member.meta().length();
        }

        @Override
        public Object subject() {
            return List.of(to, member.name());
        }

        @Override
        public Callback.@Nullable Change after(Callback.Change earlier) {
            var first = (MemberChanged) earlier;
            // A departure and a return may hide a restart, and the listener would have dropped its state for either.
            boolean mayBeNewRun = isNewRun || first.isNewRun || !first.isLive;
            return first.wasLive || isLive ? new MemberChanged(to, member, first.wasLive, isLive, mayBeNewRun) : null;
        }
    }

    private record Received(GossipListener listener, Bytes data, Optional<String> sender) implements Callback {
        @Override
        public void run() {
            listener.message(data, sender);
        }

        @Override
        public int retainedBytes() {
            return data.length();
        }
    }

    @Override
    public void failed(Throwable failure) {
        failures.accept(failure);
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
