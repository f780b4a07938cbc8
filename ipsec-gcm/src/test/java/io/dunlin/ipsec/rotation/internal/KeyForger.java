package io.dunlin.ipsec.rotation.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.ipsec.rotation.RotationConfig;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The key messages of a hostile worker. It reads every key message and sends any under any name, but can sign only as
 * itself. It writes the wire formats by hand and uses only the exported API, so it also checks those formats.
 */
final class KeyForger implements AutoCloseable {
    private static final byte PLAIN = 1;
    private static final byte FRAGMENT = 2;
    private static final byte AUTHENTICATED = 3;
    private static final int SHARE = 32;
    private static final int TAG = 16;
    private static final int SIGNED_HEADER = 2 + SHARE + Long.BYTES + 1;
    private static final int MAX_RECORDED = 512;

    enum Tactic {
        /** Runs the real protocol under the names of the other nodes. */
        IMPERSONATE,
        /** Sends recorded messages again, some of them damaged, reflected or to another node. */
        REPLAY,
        /** Sends statuses, acknowledgments, grants and fragments under the names of the other nodes. */
        FORGE,
        /** Acknowledges statuses that were never sent. */
        FALSE_ACKNOWLEDGMENT,
        /** Announces and grants a key with the highest epoch. */
        HIGHEST_EPOCH,
        /** Grants each node different bytes under one key ID. */
        SPLIT_KEY,
        /** Grants each node a different, ever newer key. */
        FLOOD,
        /** Announces a newer key that it never grants, and acknowledges and offers nothing. */
        STALL;

        /** Returns whether the worker lies under its own name. Its genuine key messages must then be dropped. */
        boolean replacesOwnMessages() {
            return compareTo(FALSE_ACKNOWLEDGMENT) >= 0;
        }
    }

    /** Delivers a key message. */
    interface Wire {
        void send(String from, String to, byte[] message);
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record Recorded(String from, String to, byte[] bytes) {}

    /** The start of a status. */
    private record Seen(BootId boot, long number, @Nullable KeyId newest) {}

    private final String name;
    private final List<String> victims;
    private final PeerAuthenticator authenticator;
    private final SecureRandom random;
    private final Wire wire;
    private final KeyPair keyPair;
    private final Map<List<String>, Seen> statuses = new HashMap<>();
    private final Map<String, byte[]> shares = new HashMap<>();
    private final Map<String, KeyId> announced = new HashMap<>();
    private final List<Recorded> recorded = new ArrayList<>();
    private final List<Impersonation> impersonations = new ArrayList<>();
    private final List<KeyId> granted = new ArrayList<>();
    private long number = 1_000_000;

    /** @param authenticator the worker's own */
    KeyForger(String name, List<String> victims, PeerAuthenticator authenticator, SecureRandom random, Wire wire)
            throws GeneralSecurityException {
        this.name = name;
        this.victims = victims;
        this.authenticator = authenticator;
        this.random = random;
        this.wire = wire;
        var generator = KeyPairGenerator.getInstance("X25519");
        generator.initialize(NamedParameterSpec.X25519, random);
        this.keyPair = generator.generateKeyPair();
    }

    /** Reads a genuine message between any two nodes. It may send, so the wire must queue its messages. */
    void observe(String from, String to, byte[] message, long nowNanos) throws GeneralSecurityException {
        recorded.add(new Recorded(from, to, message));
        if (recorded.size() > MAX_RECORDED) {
            recorded.remove(random.nextInt(recorded.size()));
        }
        if (message[0] == AUTHENTICATED && message[1] == 1) {
            shares.put(from, Arrays.copyOfRange(message, 2, 2 + SHARE));
        }
        byte[] content = content(message);
        KeyId promised = announced.get(from);
        if (content[0] == PLAIN && content[1] == 1) {
            statuses.put(List.of(from, to), readStatus(content));
        } else if (content[0] == PLAIN && content[1] == 2 && to.equals(name) && promised != null) {
            send(name, from, grant(promised));
        }
        for (Impersonation each : impersonations) {
            if (each.claimed.equals(to)) {
                each.rotation.receive(from, message, nowNanos);
            }
        }
    }

    /** Returns a genuine message without its proof or tag. */
    static byte[] content(byte[] message) {
        if (message[0] != AUTHENTICATED) {
            return message;
        }
        return message[1] == 1
                ? Arrays.copyOfRange(message, SIGNED_HEADER, SIGNED_HEADER + (message[SIGNED_HEADER - 1] & 0xff))
                : Arrays.copyOfRange(message, 2, message.length - TAG);
    }

    /** Makes one round of attacks. Call it about once per second. */
    void act(Tactic tactic, long nowNanos, long wallMillis) throws GeneralSecurityException {
        announced.clear();
        switch (tactic) {
            case IMPERSONATE -> impersonate(nowNanos, wallMillis);
            case REPLAY -> replay();
            case FORGE -> forge();
            default -> lie(tactic);
        }
    }

    /** Returns the associations that the worker has obtained under the names of other nodes. */
    List<AssociationTable> stolen() {
        return impersonations.stream().map(each -> each.rotation.table()).toList();
    }

    /** Returns the IDs of the keys that the worker has invented and sent. */
    List<KeyId> granted() {
        return granted;
    }

    private void impersonate(long nowNanos, long wallMillis) {
        if (impersonations.isEmpty()) {
            victims.forEach(claimed -> impersonations.add(new Impersonation(claimed)));
        }
        for (Impersonation each : impersonations) {
            each.rotation.settle(nowNanos);
            each.rotation.tick(nowNanos, wallMillis);
        }
    }

    private void replay() {
        for (int i = 0; i < 16 && !recorded.isEmpty(); i++) {
            Recorded old = recorded.get(random.nextInt(recorded.size()));
            byte[] bytes = old.bytes().clone();
            switch (random.nextInt(5)) {
                case 0 -> wire.send(old.to(), old.from(), bytes);
                case 1 -> wire.send(old.from(), victims.get(random.nextInt(victims.size())), bytes);
                case 2 -> {
                    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                    wire.send(old.from(), old.to(), bytes);
                }
                default -> wire.send(old.from(), old.to(), bytes);
            }
        }
    }

    private void forge() throws GeneralSecurityException {
        String from = victims.get(random.nextInt(victims.size()));
        for (String to : victims) {
            Seen sender = statuses.get(List.of(from, to));
            Seen receiver = statuses.get(List.of(to, from));
            if (sender != null && receiver != null) {
                KeyId next = after(receiver.newest(), 1 + random.nextInt(3), random.nextLong());
                long seen = receiver.number() + random.nextInt(2) * 100L;
                send(from, to, status(sender.boot(), receiver.boot(), sender.number() + 1, seen, next));
                send(from, to, grant(next));
                send(from, to, new byte[] {FRAGMENT, 0, 2, 1, 2, 3, 4, 5});
            }
        }
    }

    private void lie(Tactic tactic) throws GeneralSecurityException {
        for (String to : victims) {
            Seen own = statuses.get(List.of(name, to));
            Seen victim = statuses.get(List.of(to, name));
            if (own == null || victim == null) {
                continue;
            }
            KeyId newest = switch (tactic) {
                case HIGHEST_EPOCH -> new KeyId(1L << 48, -1);
                case SPLIT_KEY, STALL -> after(victim.newest(), 1, -1);
                case FLOOD -> after(victim.newest(), 1 + random.nextInt(5), random.nextLong());
                default -> victim.newest();
            };
            long seen = switch (tactic) {
                case FALSE_ACKNOWLEDGMENT -> random.nextInt(8) == 0 ? Long.MAX_VALUE : victim.number() + 100;
                case STALL -> 0;
                default -> victim.number();
            };
            send(name, to, status(own.boot(), victim.boot(), ++number, seen, newest));
            if (newest != null && tactic != Tactic.STALL && tactic != Tactic.FALSE_ACKNOWLEDGMENT) {
                announced.put(to, newest);
                send(name, to, grant(newest));
            }
        }
    }

    private static KeyId after(@Nullable KeyId key, int epochs, long tag) {
        return new KeyId(Math.min(1L << 48, (key == null ? 0 : key.epoch()) + epochs), tag);
    }

    private static Seen readStatus(byte[] status) {
        var in = ByteBuffer.wrap(status).position(2);
        int flags = in.get();
        var boot = new BootId(in.getLong(), in.getLong());
        in.position(in.position() + ((flags & 4) == 0 ? 0 : 16));
        long number = in.getLong();
        in.position(in.position() + Long.BYTES);
        return new Seen(boot, number, (flags & 8) == 0 ? null : new KeyId(in.getLong(), in.getLong()));
    }

    private static byte[] status(BootId from, BootId to, long number, long seen, @Nullable KeyId newest) {
        var out = ByteBuffer.allocate(newest == null ? 52 : 68);
        out.put(PLAIN).put((byte) 1).put((byte) (newest == null ? 5 : 13));
        out.putLong(from.high()).putLong(from.low()).putLong(to.high()).putLong(to.low());
        out.putLong(number).putLong(seen);
        if (newest != null) {
            out.putLong(newest.epoch()).putLong(newest.tag());
        }
        return out.array();
    }

    private byte[] grant(KeyId id) {
        var key = new byte[random.nextBoolean() ? 16 : 32];
        random.nextBytes(key);
        granted.add(id);
        return ByteBuffer.allocate(27 + key.length)
                .put(PLAIN)
                .put((byte) 3)
                .putLong(Long.MAX_VALUE)
                .putLong(id.epoch())
                .putLong(id.tag())
                .put((byte) key.length)
                .put(key)
                .array();
    }

    /** Sends a message in the plain format, and authenticated with the worker's own credentials. */
    private void send(String from, String to, byte[] message) throws GeneralSecurityException {
        wire.send(from, to, message);
        byte[] theirs = shares.get(to);
        if (message[0] == PLAIN && message[1] == 1) {
            byte[] encoded = keyPair.getPublic().getEncoded();
            byte[] signed = ByteBuffer.allocate(SIGNED_HEADER + message.length)
                    .put(AUTHENTICATED)
                    .put((byte) 1)
                    .put(encoded, encoded.length - SHARE, SHARE)
                    .put(theirs == null ? new byte[SHARE] : theirs, 0, Long.BYTES)
                    .put((byte) message.length)
                    .put(message)
                    .array();
            wire.send(from, to, concat(signed, authenticator.sign(digest(from, to, signed))));
        } else if (theirs != null) {
            var agreement = KeyAgreement.getInstance("X25519");
            agreement.init(keyPair.getPrivate());
            var spec = new X509EncodedKeySpec(concat(HexFormat.of().parseHex("302a300506032b656e032100"), theirs));
            agreement.doPhase(KeyFactory.getInstance("X25519").generatePublic(spec), true);
            byte[] key = hmac("dunlin message key 1".getBytes(UTF_8), agreement.generateSecret());
            byte[] tagged = concat(new byte[] {AUTHENTICATED, 2}, message);
            wire.send(from, to, concat(tagged, Arrays.copyOf(hmac(key, digest(from, to, tagged)), TAG)));
        }
    }

    private static byte[] digest(String from, String to, byte[] bytes) throws GeneralSecurityException {
        var digest = MessageDigest.getInstance("SHA-256");
        digest.update("dunlin key message 1".getBytes(UTF_8));
        for (String each : List.of(from, to)) {
            byte[] name = each.getBytes(UTF_8);
            digest.update(concat(
                    ByteBuffer.allocate(Integer.BYTES).putInt(name.length).array(), name));
        }
        return digest.digest(bytes);
    }

    private static byte[] hmac(byte[] key, byte[] data) throws GeneralSecurityException {
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(data);
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    @Override
    public void close() {
        impersonations.forEach(each -> each.rotation.close());
    }

    private final class Impersonation implements Outlet {
        final String claimed;
        final Rotation rotation;

        Impersonation(String claimed) {
            this.claimed = claimed;
            this.rotation = new Rotation(
                    claimed,
                    BootId.random(random),
                    KeyRing.EMPTY,
                    RotationConfig.DEFAULT,
                    LeaderRule.LONGEST_LIVED,
                    random,
                    this,
                    authenticator);
            rotation.members(victims.stream().map(each -> new Member(each, 0)).toList());
        }

        @Override
        public void send(String to, byte[] message) {
            wire.send(claimed, to, message);
        }

        @Override
        public void store(KeyRing ring) {}

        @Override
        public void publish(AssociationTable table) {}
    }
}
