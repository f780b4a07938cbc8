package io.dunlin.gossip;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * A Dunlin member on a free port of 127.0.0.1 that records its listener events, such as "joined NAME" and "message
 * TEXT".
 */
final class JavaMember implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The push/pull interval, shortened so that tests need not wait long for updates that gossip missed. */
    static final Duration REPAIR = Duration.ofSeconds(1);

    /**
     * The retransmit multiplier of the LAN profile. With that of the local profile, both of a member's last packets may
     * go to members that have just died.
     */
    static final int RETRANSMIT = 4;

    private final Gossip gossip;
    private final EventLog events;

    /** Starts a member with {@link #profile}, unless {@code change} overrides it. */
    static JavaMember start(String name, UnaryOperator<GossipConfig> change) throws IOException {
        return start(name, change, Gossip::start);
    }

    /** One of the ways to start a member. */
    interface Starter {
        Gossip start(GossipConfig config, GossipListener listener) throws IOException;
    }

    static JavaMember start(String name, UnaryOperator<GossipConfig> change, Starter starter) throws IOException {
        return new JavaMember(
                change.apply(GossipConfig.named(name).listen("127.0.0.1:0").profile(profile())), starter);
    }

    static JavaMember start(String name, GoMember... seeds) throws IOException {
        return start(name, config -> {
            for (GoMember seed : seeds) {
                config = config.join(seed.address());
            }
            return config;
        });
    }

    /** Returns the local profile, adjusted for faster dissemination. */
    static Profile profile() {
        Profile local = Profile.local();
        return new Profile(
                local.probeInterval(),
                local.probeTimeout(),
                local.indirectChecks(),
                local.suspicionMult(),
                local.suspicionMaxTimeoutMult(),
                local.awarenessMax(),
                local.gossipInterval(),
                local.gossipNodes(),
                local.gossipToTheDead(),
                REPAIR,
                local.streamTimeout(),
                RETRANSMIT);
    }

    private JavaMember(GossipConfig config, Starter starter) throws IOException {
        this.events = new EventLog(config.name());
        var listener = new GossipListener() {
            @Override
            public void joined(Member member) {
                events.add("joined " + member.name());
            }

            @Override
            public void updated(Member member) {
                events.add("updated " + member.name() + " " + member.meta().text());
            }

            @Override
            public void left(Member member) {
                events.add("left " + member.name());
            }

            @Override
            public void failed(Member member) {
                events.add("failed " + member.name());
            }

            @Override
            public void message(Bytes data) {
                events.add("message " + data.text());
            }
        };
        this.gossip = starter.start(config, listener);
    }

    Gossip gossip() {
        return gossip;
    }

    String name() {
        return gossip.config().name();
    }

    /** Returns the address as HOST:PORT. */
    String address() {
        return HostPort.text(gossip.local().address());
    }

    void await(String event) throws InterruptedException {
        await(event, TIMEOUT);
    }

    void await(String event, Duration patience) throws InterruptedException {
        events.await("\"" + event + "\"", patience, event::equals);
    }

    EventLog events() {
        return events;
    }

    @Override
    public void close() {
        gossip.close();
    }
}
