package io.dunlin.gossip;

import static io.dunlin.gossip.transport.TestAddresses.literal;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.loop.LoopClock;
import io.dunlin.gossip.sockets.SocketTransport;
import io.dunlin.gossip.sockets.TransportCounters;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message.Versions;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A member assembled as {@link Gossip} does it, but with extension points that {@link Gossip} does not offer: a wrapped
 * transport, custom versions, and a layer with its own state. Records events such as "joined NAME" and "state TEXT".
 */
final class BareMember implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final EventLog events;
    private final GossipThreads threads;
    private final EventLoop loop;
    private final @Nullable RotatingKeys keys;
    private final Protocol protocol;
    private final InetSocketAddress address;

    BareMember(String name, Versions versions, String state, @Nullable KeyRing ring, UnaryOperator<Transport> between)
            throws Exception {
        this.name = name;
        this.events = new EventLog(name);
        this.threads = GossipThreads.of(name, Supervisor.standalone());
        this.loop = threads.next().loop();
        ProtocolConfig usual = ProtocolConfig.of(name, JavaMember.profile());
        var config = new ProtocolConfig(
                name,
                null,
                Bytes.EMPTY,
                usual.profile(),
                versions,
                usual.maxPacket(),
                usual.reclaimAfter(),
                usual.lifeguard(),
                usual.interner(),
                usual.maxHeap());
        var clock = new LoopClock(loop, System::currentTimeMillis);
        var transport = between.apply(new SocketTransport(
                loop,
                new InetSocketAddress(literal("127.0.0.1"), 0),
                usual.profile().streamTimeout(),
                new TransportCounters(),
                Runtime.getRuntime().maxMemory()));
        var random = new SecureRandom();
        this.keys = ring == null ? null : new RotatingKeys(ring);
        var seen = new Seen(state);
        this.protocol = new Protocol(
                config,
                clock,
                transport,
                random,
                new PacketCodec("", keys, true, random),
                new StreamCodec("", keys, true, random),
                keys,
                seen,
                seen,
                ProtocolHooks.NONE);
        this.address = loop.submit(protocol::start).get();
    }

    private final class Seen implements Layer, Observer {
        private final byte[] state;

        Seen(String state) {
            this.state = state.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public void start(Membership membership) {}

        @Override
        public void message(byte[] data) {
            events.add("message " + Bytes.wrap(data).text());
        }

        @Override
        public void gossip(@Nullable String to, int overhead, int space, Consumer<byte[]> out) {}

        @Override
        public byte[] localState(boolean join, List<Member> to) {
            return state;
        }

        @Override
        public void remoteState(byte[] remote, boolean join, @Nullable InetSocketAddress from) {
            events.add("state " + Bytes.wrap(remote).text());
        }

        @Override
        public void joined(Member member) {
            events.add("joined " + member.name());
        }

        @Override
        public void updated(Member member) {}

        @Override
        public void suspected(Member member) {
            events.add("suspected " + member.name());
        }

        @Override
        public void departed(Member member) {
            events.add(member.state() + " " + member.name());
        }
    }

    /** Returns the address as HOST:PORT. */
    String address() {
        return HostPort.text(address);
    }

    Protocol.JoinResult join(String seed) throws Exception {
        var result = new CompletableFuture<Protocol.JoinResult>();
        loop.execute(() -> protocol.join(List.of(HostPort.parse(seed, 0).address()), result::complete));
        return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Rotates the keys as {@link Gossip#rotateKeys} does. Requires a key ring. */
    void rotateKeys(List<byte[]> newestFirst) {
        Objects.requireNonNull(keys).rotate(newestFirst);
        loop.execute(protocol::announceKeys);
    }

    void await(String event) throws InterruptedException {
        events.await("\"" + event + "\"", TIMEOUT, event::equals);
    }

    EventLog events() {
        return events;
    }

    List<Member> members() {
        return protocol.members();
    }

    String name() {
        return name;
    }

    @Override
    public void close() {
        loop.execute(protocol::stop);
        threads.close();
    }
}
