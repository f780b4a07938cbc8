package io.dunlin.swarm;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.Member;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.table.Entry;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.MessageCodec;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Sends any gossip in any name to one node, with the keys that a hostile worker has when this object is created. */
final class GossipForger implements AutoCloseable {
    private static final long INCARNATION_EPOCH =
            Instant.parse("2020-01-01T00:00:00Z").getEpochSecond();
    private static final int ANSWER_MILLIS = 500;

    enum Forgery {
        /** The victim's rows, with the forger's address in an unsigned node record. */
        MOVE_VICTIM,
        /** The victim's rows, with the forger's address in a node record that the forger has signed. */
        SIGN_FOR_VICTIM,
        /** The forger's rows, with the victim's address. */
        TAKE_ADDRESS,
        /** The forger's rows, and the victim's endpoints in addition. */
        TAKE_ENDPOINTS,
        /** The victim's rows, and the forger's endpoints in addition. */
        GIVE_ENDPOINTS,
        /** The victim's endpoints on a node that does not exist, at the forger's address. */
        INVENT_NODE,
        /** The report that the victim is dead. */
        DECLARE_DEAD,
        /** The victim's moved rows, followed at once by the report that it is dead. */
        MOVE_AND_DECLARE_DEAD,
        /** The claim that the victim now gossips at the forger's address. */
        MOVE_GOSSIP
    }

    private final Member self;
    private final Member victim;
    private final Member target;
    private final List<Row> ownRows;
    private final List<Row> victimRows;
    private final NodeRecordSigner signer;
    private final KeyRing keys;
    private final PacketCodec codec;
    private final DatagramSocket socket;
    private long forged;

    GossipForger(HostileWorker worker, String victim, String target) throws IOException {
        Gossip gossip = worker.gossip();
        this.signer = worker.signer();
        this.self = gossip.local();
        this.victim = gossip.member(victim).orElseThrow();
        this.target = gossip.member(target).orElseThrow();
        this.ownRows = rowsOf(gossip, self.name());
        this.victimRows = rowsOf(gossip, victim);
        this.keys = KeyRing.of(
                Objects.requireNonNull(gossip.keyRing().orElseThrow().primary().getEncoded()));
        this.codec = new PacketCodec(gossip.config().label(), keys, false, new SecureRandom());
        this.socket = new DatagramSocket(0, self.address().getAddress());
        socket.setSoTimeout(ANSWER_MILLIS);
    }

    /** Returns a node's rows, with its node record first. */
    private static List<Row> rowsOf(Gossip gossip, String owner) {
        return Stream.of(NodeRecord.TABLE, EndpointRecord.TABLE)
                .flatMap(table -> gossip.tables().table(table).rows().stream())
                .filter(row -> row.owner().equals(owner))
                .toList();
    }

    void forge(Forgery forgery) throws IOException {
        // Each forgery outbids the refutations of the previous ones.
        forged += 100;
        long incarnation = Instant.now().getEpochSecond() - INCARNATION_EPOCH + forged;
        long generation = Instant.now().toEpochMilli() + forged;
        switch (forgery) {
            case MOVE_VICTIM ->
                announce(victim.name(), generation, recordAt(self).encode(), victimRows);
            case SIGN_FOR_VICTIM -> announceSigned(victim.name(), generation, self, victimRows);
            case TAKE_ADDRESS -> announceSigned(self.name(), generation, victim, ownRows);
            case TAKE_ENDPOINTS -> announceSigned(self.name(), generation, self, allRows());
            case GIVE_ENDPOINTS ->
                announce(victim.name(), generation, victimRows.getFirst().value(), allRows());
            case INVENT_NODE -> {
                send(new Message.Alive(incarnation, "invented", self.address(), self.meta(), self.versions()));
                announceSigned("invented", generation, self, victimRows);
            }
            case DECLARE_DEAD -> send(new Message.Dead(incarnation, victim.name(), self.name()));
            case MOVE_AND_DECLARE_DEAD -> {
                forge(Forgery.MOVE_VICTIM);
                forge(Forgery.DECLARE_DEAD);
            }
            case MOVE_GOSSIP ->
                send(new Message.Alive(incarnation, victim.name(), self.address(), victim.meta(), victim.versions()));
        }
    }

    private List<Row> allRows() {
        return Stream.concat(ownRows.stream(), victimRows.stream()).toList();
    }

    private NodeRecord recordAt(Member member) {
        NodeRecord own = NodeRecord.decode(ownRows.getFirst().value()).orElseThrow();
        IpAddress address = IpAddress.of(member.address().getAddress());
        return NodeRecord.of(own.port(), address, own.port(), own.discriminator())
                .with(Objects.requireNonNull(own.paths()));
    }

    private void announceSigned(String owner, long generation, Member at, List<Row> rows) throws IOException {
        announce(owner, generation, signer.encode(owner, generation, recordAt(at)), rows);
    }

    /** Replaces all rows of an owner with a node record and the endpoints among the given rows. */
    private void announce(String owner, long generation, Bytes record, List<Row> rows) throws IOException {
        var entries = new ArrayList<>(List.of(new Entry(NodeRecord.TABLE, owner, 1, record)));
        for (Row row : rows) {
            if (row.table().equals(EndpointRecord.TABLE)) {
                entries.add(new Entry(row.table(), row.key(), entries.size() + 1, row.value()));
            }
        }
        var range = new RowRange(owner, generation, 0, entries.size(), entries.size(), 0, entries);
        send(new Message.User(Bytes.wrap(TableCodec.encode(new TableMessage.Update(range)))));
    }

    /** Returns whether the target answers a ping. */
    boolean isAnswered() throws IOException {
        var source = new Message.Source((InetSocketAddress) socket.getLocalSocketAddress(), self.name());
        send(new Message.Ping(++forged, target.name(), source));
        try {
            socket.receive(new DatagramPacket(new byte[PacketCodec.MAX_PACKET], PacketCodec.MAX_PACKET));
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    private void send(Message message) throws IOException {
        byte[] packet = codec.encode(List.of(MessageCodec.encode(message)), false);
        socket.send(new DatagramPacket(packet, packet.length, target.address()));
    }

    @Override
    public void close() {
        socket.close();
        keys.close();
    }
}
