package io.dunlin.compatibility.vectors;

import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.AssociationTable;
import io.dunlin.ipsec.rotation.internal.BootId;
import io.dunlin.ipsec.rotation.internal.KeyRing;
import io.dunlin.ipsec.rotation.internal.LeaderRule;
import io.dunlin.ipsec.rotation.internal.Member;
import io.dunlin.ipsec.rotation.internal.Outlet;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.PeerIdentity;
import io.dunlin.ipsec.rotation.internal.Rotation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A vector's responder, which is a real {@link Rotation}. It records what it sends, signs and verifies. */
final class Responder implements Outlet, PeerAuthenticator, AutoCloseable {
    final List<byte[]> sent = new ArrayList<>();
    final List<byte[]> signed = new ArrayList<>();
    final List<byte[]> verified = new ArrayList<>();
    final Rotation rotation;

    private final TestVector vector;
    private final boolean isInSwarm;

    Responder(TestVector vector) {
        this(vector, false);
    }

    Responder(TestVector vector, boolean isInSwarm) {
        this.isInSwarm = isInSwarm;
        this.vector = vector;
        var boot = ByteBuffer.wrap(vector.bytes("responder_boot"));
        this.rotation = new Rotation(
                vector.text("responder"),
                new BootId(boot.getLong(), boot.getLong()),
                KeyRing.EMPTY,
                RotationConfig.DEFAULT,
                LeaderRule.LONGEST_LIVED,
                vector.random("responder_private", "mlkem_randomness"),
                this,
                this);
        rotation.members(List.of(new Member(vector.text("initiator"), 0), new Member(vector.text("responder"), 1)));
    }

    /** Delivers a message from the initiator. */
    void receive(byte[] message) {
        rotation.receive(vector.text("initiator"), message, 0);
        rotation.settle(0);
    }

    /** Announces and grants the vector's cluster key. */
    void receiveClusterKey() {
        byte[] key = vector.bytes("cluster_key");
        byte[] id = ByteBuffer.allocate(16)
                .putLong(vector.number("epoch"))
                .putLong(vector.number("key_tag"))
                .array();
        receive(ByteBuffer.allocate(52)
                .put(new byte[] {1, 1, 8})
                .put(vector.bytes("initiator_boot"))
                .putLong(1)
                .putLong(0)
                .put(id)
                .array());
        receive(ByteBuffer.allocate(27 + key.length)
                .put(new byte[] {1, 3})
                .putLong(vector.number("next_rotation"))
                .put(id)
                .put((byte) key.length)
                .put(key)
                .array());
    }

    /** Returns the key with which this node decrypts the initiator's packets. */
    SaKey inboundKey() throws ReflectiveOperationException {
        return (SaKey) Internals.call(
                List.copyOf(rotation.table().inbound().values()).getFirst().sa(), "key");
    }

    @Override
    public void send(String to, byte[] message) {
        sent.add(message);
    }

    @Override
    public void store(KeyRing ring) {}

    @Override
    public void publish(AssociationTable table) {}

    @Override
    public PeerIdentity identity(String peer) {
        return isInSwarm ? PeerIdentity.of(peer) : PeerIdentity.ANONYMOUS;
    }

    @Override
    public long revision() {
        return 0;
    }

    @Override
    public byte[] sign(byte[] transcript) {
        signed.add(transcript);
        return new byte[0];
    }

    @Override
    public boolean verify(String signer, byte[] transcript, byte[] proof) {
        verified.add(transcript);
        return true;
    }

    @Override
    public void close() {
        rotation.close();
    }
}
