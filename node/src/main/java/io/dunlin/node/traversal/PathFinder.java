package io.dunlin.node.traversal;

import io.dunlin.node.routes.NextHop;
import io.dunlin.node.routes.PeerRoute;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Chooses the path to each peer. Not thread-safe. Call {@link #tick} after every batch of other calls. */
public final class PathFinder {
    /** The effects of the protocol. The methods are called on the caller's thread, and must not call back. */
    public interface Output {
        /** Replaces the routes of the data path. There is one for every peer. */
        void routes(List<PeerRoute> routes);

        /** Sends a control frame without a relay header. A TTL of 0 selects the default. */
        void send(NextHop hop, byte[] frame, int ttl);

        /** Sends a control frame to a relay, with a relay header. */
        void sendRelayed(NextHop hop, long ticket, long destination, byte[] frame);

        /** Asks for a link to a reachable member. The request is repeated for as long as the link is missing. */
        void wantLink(String name);

        /** Reports that the path to a peer that is in use has changed. */
        default void pathChanged(Report path) {}

        /** Returns whether a peer's candidate may be probed. Addresses inside the overlay must not be. */
        default boolean mayProbe(IpAddress address) {
            return true;
        }
    }

    /** The current path to a peer. */
    public record Report(
            String peer,
            PeerRoute.Kind kind,
            @Nullable String relay,
            NextHop.@Nullable Udp address,
            @Nullable Duration roundTrip,
            long sinceNanos) {}

    private final KeyExchange keys;

    public PathFinder(String name, RandomGenerator random, Output output, long nowNanos) {
        this.keys = new KeyExchange(name, random);
    }

    /** Returns the X25519 public key of this run, which peers need. It has 32 bytes. */
    public byte[] publicKey() {
        return keys.publicKey();
    }

    public void setSelf(Self self, long nowNanos) {}

    public void setPeers(Collection<Peer> peers, long nowNanos) {}

    public void linkUp(String name, long nowNanos) {}

    public void linkDown(String name, long nowNanos) {}

    public void blocked(String name, long nowNanos) {}

    public void open(String name, long nowNanos) {}

    public void active(long node, long nowNanos) {}

    public void frame(NextHop from, long viaRelay, byte[] frame, long nowNanos) {}

    public void ping(String name, Duration timeout, Consumer<Optional<Report>> result, long nowNanos) {
        result.accept(Optional.empty());
    }

    public long tick(long nowNanos) {
        return nowNanos + 1_000_000_000L;
    }

    public List<Report> paths() {
        return List.of();
    }

    public Optional<Report> path(String name) {
        return Optional.empty();
    }

    public NatReport nat() {
        return new NatReport(NatReport.Type.UNKNOWN, List.of());
    }
}
