package io.dunlin.overlay.seeds;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.HttpProxy;
import io.dunlin.links.Link;
import io.dunlin.links.LinkDialer;
import io.dunlin.links.LinkException;
import io.dunlin.links.LinkListener;
import io.dunlin.links.LinkSettings;
import io.dunlin.links.Links;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.managers.LinkSetup;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Finds out what is at an address that the user wants to join through, before a node starts. It dials as a link does, so
 * it also reaches a TLS port, and uses the proxy. Thread-safe.
 */
public final class SeedProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final LinkSettings settings;
    private final SecureRandom random = new SecureRandom();

    /** What responds at an address. */
    public enum Seed {
        NOTHING,
        /** A member of a cluster without managers. */
        MEMBER,
        SWARM_MEMBER,
        /** Something that does not accept links. */
        OTHER
    }

    /** A probe's link is closed as soon as it has opened, so nothing that arrives on it matters. */
    private static final class Deaf implements LinkListener {
        @Override
        public void opened(Link link) {}

        @Override
        public void message(Link link, byte[] message) {}

        @Override
        public void packet(Link link, MemorySegment segment, long offset, int length) {}

        @Override
        public void packetsDone(Link link) {}

        @Override
        public void closed(Link link, String reason) {}
    }

    public SeedProbe(LinkOptions options) {
        this.settings = dialSettings(options);
    }

    /** Returns the settings of a member that dials links, but has no TLS port. */
    public static LinkSettings dialSettings(LinkOptions options) {
        return LinkSetup.of(options).withoutTlsPort();
    }

    public boolean hasProxyFor(HostPort seed) {
        return proxyFor(seed).isPresent();
    }

    private Optional<HttpProxy> proxyFor(HostPort seed) {
        return Optional.ofNullable(settings.proxy()).filter(proxy -> proxy.serves(seed));
    }

    /** Returns the local address of the route to a seed, or else of that to its proxy. No packet is sent. */
    public Optional<IpAddress> sourceAddress(HostPort seed) {
        return route(seed).or(() -> proxyFor(seed).map(HttpProxy::address).flatMap(SeedProbe::route));
    }

    private static Optional<IpAddress> route(HostPort to) {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(to.host(), to.port()));
            return Optional.of(socket.getLocalAddress())
                    .filter(source -> !source.isAnyLocalAddress())
                    .map(IpAddress::of);
        } catch (IOException _) {
            return Optional.empty(); // The name does not resolve, or there is no route.
        }
    }

    /** Asks for a connection to a manager, which needs no key, and which only a member of a swarm provides. */
    public Seed identify(HostPort seed) throws IOException {
        try (var _ = new LinkDialer(settings, System::nanoTime, random).dialManager(List.of(seed), TIMEOUT)) {
            return Seed.SWARM_MEMBER;
        } catch (LinkException e) {
            return switch (e.reason()) {
                case UNREACHABLE, BUSY -> Seed.NOTHING;
                case UNSUPPORTED -> Seed.OTHER;
                case NO_MANAGER, WRONG_KEY, WRONG_PEER -> Seed.MEMBER;
            };
        }
    }

    /**
     * Returns whether a member accepts a link with the given key and label. The link has a name that no node has.
     *
     * @throws IOException if the member does not respond, which says nothing about the key
     */
    boolean acceptsKey(HostPort seed, GossipConfig config) throws IOException, InterruptedException {
        var identity =
                new Links.Identity("probe-" + Long.toHexString(random.nextLong()), config.label(), config.keyRing());
        try (Links links = Links.start(
                identity,
                settings,
                new Deaf(),
                System::nanoTime,
                random,
                Runtime.getRuntime().maxMemory())) {
            return links.dial(List.of(seed), null, TIMEOUT).get().isAuthenticated();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LinkException failure
                    && (failure.reason() == LinkException.Reason.UNREACHABLE
                            || failure.reason() == LinkException.Reason.BUSY)) {
                throw failure;
            }
            return false;
        }
    }
}
