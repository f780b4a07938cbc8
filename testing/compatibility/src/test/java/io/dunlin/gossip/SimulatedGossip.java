package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Runs the gossip protocol and its tables on a given clock and transport, with the intervals of a swarm or an {@code Overlay}. */
public final class SimulatedGossip {
    private final Protocol protocol;
    private final Tables tables;

    public SimulatedGossip(String name, Clock clock, Transport transport, RandomGenerator random, boolean isInSwarm) {
        Profile lan = Profile.lan();
        var profile = new Profile(
                lan.probeInterval(),
                lan.probeTimeout(),
                lan.indirectChecks(),
                lan.suspicionMult(),
                2,
                lan.awarenessMax(),
                Duration.ofMillis(100),
                lan.gossipNodes(),
                lan.gossipToTheDead(),
                Duration.ofSeconds(6),
                lan.streamTimeout(),
                lan.retransmitMult());
        GossipConfig config =
                GossipConfig.named(name).profile(isInSwarm ? lan : profile).tables(TableLimits.DEFAULT);
        var unused = new SecureRandom(); // Nothing is encrypted.
        this.tables = new Tables(name, clock, random, TableLimits.DEFAULT);
        this.protocol = new Protocol(
                ProtocolConfig.of(config, null, Long.MAX_VALUE),
                clock,
                transport,
                random,
                new PacketCodec(config.label(), null, config.compression(), unused),
                new StreamCodec(config.label(), null, config.compression(), unused),
                null,
                tables.layer(),
                new Observer() {},
                new ProtocolHooks() {
                    @Override
                    public ClusterScope scope() {
                        return new ClusterScope("", isInSwarm ? ClusterScope.Trust.ALL : ClusterScope.Trust.SOLE_SEED);
                    }
                });
    }

    public void join(InetSocketAddress seed) {
        try {
            protocol.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        protocol.join(List.of(seed), _ -> {});
    }

    public Tables tables() {
        return tables;
    }

    public void leave(Runnable done) {
        protocol.leave(Duration.ofSeconds(1), done);
    }
}
