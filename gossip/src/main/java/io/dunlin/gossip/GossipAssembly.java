package io.dunlin.gossip;

import io.dunlin.common.threads.Supervised;
import io.dunlin.gossip.hooks.HookedTransport;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.sockets.SocketTransport;
import io.dunlin.gossip.sockets.TransportCounters;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.MemoryNetwork;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The components of one member, connected to each other as its configuration demands. */
record GossipAssembly(
        Protocol protocol,
        TransportCounters counters,
        UserMessages messages,
        @Nullable Tables tables,
        @Nullable RotatingKeys keys) {
    /**
     * The secure random source for encryption nonces. It also seeds a faster generator that supplies all other
     * randomness.
     */
    private static final Supplier<SecureRandom> ENTROPY = SecureRandom::new;

    /** Creates the components, and starts none of them. */
    static GossipAssembly of(
            GossipConfig config,
            GossipListener listener,
            ProtocolThread thread,
            @Nullable MemoryNetwork network,
            HookedTransport.@Nullable Factory routing)
            throws IOException {
        InetSocketAddress listen = resolve("listen", config.listen());
        HostPort advertised = config.advertise();
        if (advertised == null && listen.getAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "member \"" + config.name() + "\" listens on all addresses (" + config.listen()
                            + "): set a specific listen address, or an advertise address that other members can reach");
        }
        InetSocketAddress advertise = advertised == null ? null : resolve("advertised", advertised);
        if (config.keyRing() == null && !config.isPlaintext() && network == null && !config.isOnLoopback()) {
            throw new IllegalArgumentException("member \"" + config.name()
                    + "\" has no key, so anyone who reaches it could join: run \"overlay-node keys create cluster.key\","
                    + " and give every member that key (--key-file, or GossipConfig.encrypted), or set plaintext");
        }
        Clock clock = thread.clock();
        var counters = new TransportCounters();
        long maxHeap = Runtime.getRuntime().maxMemory();
        Transport transport = network == null
                ? new SocketTransport(thread.loop(), listen, config.profile().streamTimeout(), counters, maxHeap)
                : network.transport(clock, listen);
        // The dispatcher logs a failure itself, but only a node's supervisor makes it a problem.
        Consumer<Throwable> failures = listener instanceof Supervised owner
                ? failure ->
                        owner.supervisor().reportTask(Thread.currentThread().getName(), failure)
                : _ -> {};
        var dispatcher = new ListenerDispatcher(config.name(), listener, thread.callbacks(), failures);
        var messages = new UserMessages(dispatcher::message);
        SecureRandom entropy = ENTROPY.get();
        RandomGenerator random = new SplittableRandom(entropy.nextLong());
        TableLimits limits = config.tables();
        NonBlocking node = listener instanceof NonBlocking own ? own : NonBlocking.NO_NODE;
        Tables tables = limits == null
                ? null
                : new Tables(config.name(), clock, random, limits.within(maxHeap), thread.callbacks(), node);
        RotatingKeys keys = config.keyRing() == null ? null : new RotatingKeys(config.keyRing());
        HookedTransport router = routing != null && transport instanceof SocketTransport sockets
                ? routing.create(sockets, sockets::sharePort, clock, random, entropy)
                : null;
        var protocol = new Protocol(
                ProtocolConfig.of(config, advertise, maxHeap),
                clock,
                router == null ? transport : router,
                random,
                new PacketCodec(config.label(), keys, config.compression(), entropy).withProtocol(config.protocol()),
                new StreamCodec(config.label(), keys, config.compression(), entropy)
                        .withProtocol(config.protocol())
                        .withHeap(maxHeap),
                keys,
                tables == null ? messages : new LayerPair(tables.layer(), messages),
                dispatcher,
                router == null ? ProtocolHooks.NONE : router);
        return new GossipAssembly(protocol, counters, messages, tables, keys);
    }

    private static InetSocketAddress resolve(String what, HostPort where) throws IOException {
        var address = new InetSocketAddress(where.host(), where.port());
        if (address.isUnresolved()) {
            throw new IOException("unknown host in the " + what + " address " + where
                    + ": use an IP address or a host name that resolves");
        }
        return address;
    }

    /** Closes the sockets and wipes the rotating keys. Must be called on the protocol thread. */
    void stop() {
        protocol.stop();
        if (keys != null) {
            keys.close();
        }
    }
}
