package io.dunlin.daemon.handlers.paths;

import io.dunlin.common.text.GoDuration;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.daemon.api.reply.NetcheckReply;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.PingReply;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import io.dunlin.daemon.api.request.NodeRequests.Netcheck;
import io.dunlin.daemon.api.request.NodeRequests.Ping;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Reachability;
import io.dunlin.node.RelayOptions;
import io.dunlin.node.managers.LinkSetup;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Handles the control API requests that probe paths and the node's own reachability. */
public record PathHandler(OverlayNode node) {
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

    /** The longest that a request may occupy one of the control socket's slots for commands. */
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    /** Probes all nodes of the target at the same time, so that the request takes at most one timeout. */
    public PingReply ping(Ping request) throws IOException, InterruptedException {
        Duration timeout = timeout(request.timeout(), PING_TIMEOUT);
        PingTarget target = PingTarget.resolve(node, request.target());
        List<Callable<PingReply.Probe>> probes = target.nodes().stream()
                .<Callable<PingReply.Probe>>map(name -> () -> probe(name, timeout))
                .toList();
        try (var threads = BlockingThreads.executor()) {
            var results = new ArrayList<PingReply.Probe>();
            for (Future<PingReply.Probe> result : threads.invokeAll(probes)) {
                results.add(result.get());
            }
            return new PingReply(target.description(), results);
        } catch (ExecutionException e) {
            throw new IOException("cannot ping " + target.description() + ": " + e.getCause(), e);
        }
    }

    private PingReply.Probe probe(String name, Duration timeout) throws InterruptedException {
        if (name.equals(node.name())) {
            return new PingReply.Probe(name, true, PathReply.LOCAL);
        }
        Optional<PathReply> answered = node.paths().ping(name, timeout).map(PathReply::of);
        return new PingReply.Probe(
                name,
                answered.isPresent(),
                answered.orElseGet(() -> node.paths()
                        .find(name)
                        .map(path -> PathReply.of(path).withoutRoundTrip())
                        .orElse(PathReply.NONE)));
    }

    public NetcheckReply netcheck(Netcheck request) throws InterruptedException {
        Duration timeout = timeout(request.timeout(), CHECK_TIMEOUT);
        if (node.gossipAddress().isEmpty()) {
            throw new BadInput("node " + node.name()
                    + " does not use gossip, so no member can dial it back: add \"gossip\" to its configuration file");
        }
        Optional<Reachability> checked = node.paths().check(timeout);
        Reachability reachability = checked.orElseGet(node.paths()::reachability);
        LinkOptions links = node.options().links();
        RelayOptions relay = node.options().relay();
        return new NetcheckReply(
                node.name(),
                ReachabilityReply.of(reachability),
                hasUdp(reachability),
                node.paths().tlsAddress().map(HostPort::text).orElse(null),
                proxy(links).orElse(null),
                new NetcheckReply.Relay(relay.isEnabled(), relay.maxPairs(), relay.bytesPerSecond()),
                Diagnosis.of(
                        reachability,
                        checked.isPresent(),
                        otherSeeds(),
                        node.peers().all(),
                        node.paths().all()));
    }

    /** Returns the seeds without the node itself, which a file that all hosts share lists too. */
    private List<HostPort> otherSeeds() {
        GossipConfig gossip = node.config().gossip();
        HostPort own = node.gossipAddress().orElseThrow();
        List<String> ownHosts = List.of(own.host(), node.name());
        return gossip == null
                ? List.of()
                : gossip.seeds().stream()
                        .filter(seed -> seed.port() != own.port() || !ownHosts.contains(seed.host()))
                        .toList();
    }

    private static @Nullable Boolean hasUdp(Reachability reachability) {
        if (reachability.nat() != Reachability.Nat.UNKNOWN) {
            return reachability.nat() != Reachability.Nat.NO_UDP;
        }
        boolean hasArrived = !reachability.mappedAddresses().isEmpty()
                || reachability.ports().stream()
                        .anyMatch(port -> port.isOpen() && port.protocol().equals("udp"));
        return hasArrived ? Boolean.TRUE : null;
    }

    /** Returns the host and port of the proxy that the node's links use. */
    private static Optional<String> proxy(LinkOptions links) {
        return Optional.ofNullable(LinkSetup.of(links).proxy())
                .map(proxy -> proxy.address().toString());
    }

    private static Duration timeout(@Nullable String text, Duration byDefault) {
        Duration timeout = BadInput.validated("timeout: ", () -> text == null ? byDefault : GoDuration.parse(text));
        if (!timeout.isPositive() || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw new BadInput("invalid timeout " + text + ": expected more than 0s and at most 1m");
        }
        return timeout;
    }
}
