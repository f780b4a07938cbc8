package io.dunlin.ipsec.endpoint;

import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.endpoint.EspEndpoint.Message;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.AssociationTable;
import io.dunlin.ipsec.rotation.internal.BootId;
import io.dunlin.ipsec.rotation.internal.GenerationWatch;
import io.dunlin.ipsec.rotation.internal.KeyId;
import io.dunlin.ipsec.rotation.internal.KeyRing;
import io.dunlin.ipsec.rotation.internal.LeaderRule;
import io.dunlin.ipsec.rotation.internal.Member;
import io.dunlin.ipsec.rotation.internal.Outlet;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.Rotation;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of an {@link EspEndpoint}, without its thread, clocks and transport. Not thread-safe.
 *
 * <p>It gives a {@link Rotation} what gossip gives it in a node: an encrypted channel, and the live members. Peers send
 * each other empty control messages as heartbeats, and a rotation does not wait for one that was silent for a grace period.
 */
final class EndpointProtocol implements AutoCloseable {
    private static final int HEARTBEATS_PER_GRACE = 6;
    private static final int TICKS_PER_RETRY = 4;

    /** Further control messages to a peer are dropped while the transport blocks, and are retransmitted like lost ones. */
    static final int MAX_QUEUED_PER_PEER = 32;

    /** The single byte of a heartbeat to a silent peer, which responds at once, because the sender may have restarted. */
    private static final byte HELLO = 0;

    private final String name;
    private final RotationConfig config;
    private final SecureRandom random;
    private final ControlCipher control;
    private final PacketCiphers packets;
    private final Rotation rotation;
    private final LongSupplier vmGeneration;
    private final GenerationWatch generation;
    private final Map<String, List<Message>> outbox = new TreeMap<>();

    /** The time of the next heartbeat to each peer. */
    private final Map<String, Long> heartbeats = new TreeMap<>();

    /** The time of the latest control message from each live peer. */
    private final Map<String, Long> heard = new HashMap<>();

    private long nowNanos;
    private long wallMillis;
    private @Nullable Long tickedNanos;
    private long rejected;

    EndpointProtocol(
            String name,
            byte[] secret,
            RotationConfig config,
            AeadEngine engine,
            SecureRandom random,
            LongSupplier vmGeneration) {
        this.name = name;
        this.config = config;
        this.random = random;
        this.vmGeneration = vmGeneration;
        this.generation = new GenerationWatch(config.pause());
        this.control = new ControlCipher(name, secret, random);
        this.packets = new PacketCiphers(engine, config.mtu());
        this.rotation = new Rotation(
                name,
                BootId.random(random),
                KeyRing.EMPTY,
                config,
                LeaderRule.LONGEST_LIVED,
                random,
                new Effects(),
                PeerAuthenticator.NONE);
    }

    /** Returns the longest time that may pass between calls of {@link #advance}. */
    long tickNanos() {
        return config.retry().toNanos() / TICKS_PER_RETRY;
    }

    /** Sets the time, and does what is due. This must precede each other call, so that no packet follows a pause unchecked. */
    void advance(long nanos, long millis) {
        nowNanos = nanos;
        wallMillis = millis;
        if (generation.isSetBack(nanos, millis, vmGeneration.getAsLong()) || rotation.isSetBack()) {
            rotation.restart(BootId.random(random), nanos);
        }
        if (tickedNanos == null || nanos - tickedNanos >= tickNanos()) {
            tick();
        }
    }

    private void tick() {
        tickedNanos = nowNanos;
        long grace = config.grace().toNanos();
        if (heard.values().removeIf(nanos -> nowNanos - nanos > grace)) {
            updateMembers();
        }
        for (var heartbeat : heartbeats.entrySet()) {
            String peer = heartbeat.getKey();
            if (nowNanos - heartbeat.getValue() >= 0) {
                sendHeartbeat(peer);
                heartbeat.setValue(nowNanos
                        + (isAlive(peer)
                                ? grace / HEARTBEATS_PER_GRACE
                                : config.retry().toNanos()));
            }
        }
        rotation.tick(nowNanos, wallMillis);
    }

    void setPeers(Set<String> names) {
        names.forEach(ControlCipher::checkName);
        heartbeats.keySet().stream().filter(peer -> !names.contains(peer)).forEach(rotation::forget);
        heartbeats.keySet().retainAll(names);
        heard.keySet().retainAll(names);
        outbox.keySet().retainAll(names);
        names.forEach(peer -> heartbeats.putIfAbsent(peer, nowNanos));
        heartbeats.remove(name);
        updateMembers();
        tick();
    }

    /** All members have the same age, so the one with the lowest name leads. */
    private void updateMembers() {
        var members = new ArrayList<>(List.of(new Member(name, 0)));
        heard.keySet().forEach(peer -> members.add(new Member(peer, 0)));
        rotation.members(members);
    }

    /** Returns the packet for a payload, or null if there is no usable key for the peer. */
    byte @Nullable [] encrypt(String peer, byte[] payload) {
        return packets.encrypt(peer, payload);
    }

    /** Returns the application's message in a datagram, or null if it is a control message or is rejected. */
    @Nullable
    Message receive(byte[] datagram) {
        boolean isControl = ControlCipher.isControl(datagram);
        Message message = isControl ? control.decrypt(datagram) : packets.decrypt(datagram);
        if (message == null || !isPeer(message.peer())) {
            rejected++;
            return null;
        }
        if (isControl) {
            receiveControl(message.peer(), message.payload());
            return null;
        }
        return message;
    }

    private void receiveControl(String peer, byte[] message) {
        boolean isNew = heard.put(peer, nowNanos) == null;
        if (isNew) {
            updateMembers();
            // Other peers may never start. If they have another first key, one more rotation reconciles the two.
            rotation.knowsAllMembers();
        }
        if (message.length == 1 && message[0] == HELLO) {
            sendHeartbeat(peer);
        } else if (message.length > 0) {
            rotation.receive(peer, message, nowNanos);
            rotation.settle(nowNanos);
            Arrays.fill(message, (byte) 0);
        }
        if (isNew || rotation.ring().isEmpty()) {
            tick();
        }
    }

    private void sendHeartbeat(String peer) {
        if (!outbox.containsKey(peer)) {
            sendControl(peer, isAlive(peer) ? new byte[0] : new byte[] {HELLO});
        }
    }

    private void sendControl(String peer, byte[] message) {
        byte[] datagram = control.encrypt(peer, message);
        List<Message> queue = outbox.computeIfAbsent(peer, _ -> new ArrayList<>());
        if (queue.size() < MAX_QUEUED_PER_PEER) {
            queue.add(new Message(peer, datagram));
        }
    }

    boolean hasOutput() {
        return !outbox.isEmpty();
    }

    /** Removes and returns the control datagrams to send, each with its recipient. */
    List<Message> drainOutbox() {
        List<Message> datagrams = outbox.values().stream().flatMap(List::stream).toList();
        outbox.clear();
        return datagrams;
    }

    void rotate() {
        rotation.rotate();
    }

    boolean isPeer(String peer) {
        return heartbeats.containsKey(peer);
    }

    boolean isAlive(String peer) {
        return heard.containsKey(peer);
    }

    boolean hasKey(String peer) {
        return rotation.table().outbound().containsKey(peer);
    }

    long epoch() {
        KeyId current = rotation.ring().current();
        return current == null ? 0 : current.epoch();
    }

    long rejected() {
        return rejected + rotation.malformed();
    }

    @Override
    public void close() {
        rotation.close();
        control.close();
    }

    private final class Effects implements Outlet {
        @Override
        public void send(String to, byte[] message) {
            sendControl(to, message);
        }

        @Override
        public void store(KeyRing ring) {
            // The secret is all that an endpoint needs after a restart.
        }

        @Override
        public void publish(AssociationTable table) {
            packets.adopt(table);
        }
    }
}
