package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.GRACE;
import static io.dunlin.ipsec.rotation.internal.TestKeys.OWN_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.PEER_BOOT;
import static io.dunlin.ipsec.rotation.internal.TestKeys.RETRY;
import static io.dunlin.ipsec.rotation.internal.TestKeys.offersOf;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringKey;
import static java.util.Objects.requireNonNull;

import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.exchange.Fragments;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Grant;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** One state machine whose output is recorded. The test plays its peers, and decides when it ticks. */
final class ScriptedNode implements Outlet {
    static final int PACKET_LIMIT = 100;

    private static final RotationConfig DEFAULT = RotationConfig.DEFAULT;
    private static final RotationConfig CONFIG = new RotationConfig(
            16,
            DEFAULT.interval(),
            PACKET_LIMIT,
            DEFAULT.bytes(),
            DEFAULT.mtu(),
            DEFAULT.grace(),
            DEFAULT.retry(),
            DEFAULT.pause());

    final Rotation rotation;
    final List<TestCluster.Message> outbox = new ArrayList<>();
    AssociationTable published = AssociationTable.EMPTY;
    KeyRing stored = KeyRing.EMPTY;
    long nowNanos = 1_000 * GRACE;
    long wallMillis = TestCluster.START;

    private final String name;
    private long peerSequence;

    /** Creates the node "a" without certificates, and runs its first tick. */
    ScriptedNode(KeyRing ring, String... peers) {
        this("a", OWN_BOOT, ring, PeerAuthenticator.NONE);
        setLiving(peers);
        tick();
    }

    ScriptedNode(String name, BootId boot, KeyRing ring, PeerAuthenticator authenticator) {
        this.name = name;
        rotation =
                TestRotations.create(name, boot, ring, CONFIG, new SplittableRandom(boot.low()), this, authenticator);
    }

    /** Sets the live peers. The member with the smallest name is the leader. */
    void setLiving(String... peers) {
        rotation.members(Stream.concat(Stream.of(name), Stream.of(peers))
                .map(each -> new Member(each, 0))
                .toList());
    }

    void tick() {
        rotation.tick(nowNanos, wallMillis);
    }

    /** Ticks now, and then once per second. The wall clock stands still. */
    void run(long nanos) {
        tick();
        for (long passed = 0; passed < nanos; passed += RETRY) {
            nowNanos += RETRY;
            tick();
        }
    }

    /** Delivers a message from a peer, whose key exchanges count as completed. */
    void receive(String from, RotationMessage message) {
        keys().forEach(key -> TestKeys.completeExchanges(rotation.pairKeys(), from, key));
        if (message instanceof Grant grant) {
            TestKeys.completeExchanges(rotation.pairKeys(), from, grant.key().id());
        }
        rotation.receive(from, RotationCodec.encode(message), nowNanos);
    }

    void settle() {
        rotation.settle(nowNanos);
    }

    /** Lets a peer acknowledge the last status, offer the given keys and send with the first. Does not settle. */
    void hear(String peer, KeyId... keys) {
        Status last = lastStatus(peer);
        KeyId newest = keys.length == 0 ? null : keys[keys.length - 1];
        KeyId sending = keys.length == 0 ? null : keys[0];
        receive(
                peer,
                new Status(
                        PEER_BOOT,
                        last.from(),
                        ++peerSequence,
                        last.number(),
                        false,
                        false,
                        newest,
                        sending,
                        offersOf(keys)));
    }

    /** Lets a peer {@linkplain #hear report its keys}, and acknowledge the node's reply. */
    void agree(String peer, KeyId... keys) {
        for (int i = 0; i < 2; i++) {
            hear(peer, keys);
            settle();
        }
    }

    void grant(String peer, KeyId key) {
        receive(peer, new Grant(ringKey(key), wallMillis + TestCluster.HOUR));
    }

    /** Returns all messages of one type that the node has sent to a peer. */
    <T extends RotationMessage> List<T> sent(String peer, Class<T> type) {
        return outbox.stream()
                .filter(message -> message.to().equals(peer) && !Fragments.isFragment(message.bytes()))
                .map(ScriptedNode::decode)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private static RotationMessage decode(TestCluster.Message message) {
        try {
            return RotationCodec.decode(message.bytes().clone());
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    Status lastStatus(String peer) {
        return sent(peer, Status.class).getLast();
    }

    OutboundSa outbound(String peer) {
        return requireNonNull(published.outbound().get(peer));
    }

    List<KeyId> keys() {
        return rotation.ring().keys().stream().map(RingKey::id).toList();
    }

    @Override
    public void send(String to, byte[] message) {
        outbox.add(new TestCluster.Message(name, to, message));
    }

    @Override
    public void store(KeyRing ring) {
        stored = ring;
    }

    @Override
    public void publish(AssociationTable table) {
        published = table;
    }
}
