package io.dunlin.gossip.wire.internal;

import static io.dunlin.gossip.wire.internal.MessageCodec.MAX_UNSIGNED_32;
import static io.dunlin.gossip.wire.internal.MessageCodec.bytes;
import static io.dunlin.gossip.wire.internal.MessageCodec.unsigned32;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.PushPull;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the push/pull message, which carries a node's full state:
 * <pre>
 *   [6] {Nodes, UserStateLen, Join} | nodes × {Name, Addr, Port, Meta, Incarnation, [Run], State, Vsn} | raw user state
 * </pre>
 * Nodes, UserStateLen and State have signed types in Go.
 */
final class PushPullCodec {
    /**
     * The minimum encoded size of a node entry, in bytes; the smallest entry contains only an address. The decoder uses
     * this size to avoid preallocating more list entries than the received bytes could hold.
     */
    private static final int MIN_NODE_SIZE = 11;

    private static final int TYPICAL_NODE_SIZE = 128;
    private static final List<State> STATES = List.of(State.values());

    private PushPullCodec() {}

    static byte[] encode(PushPull state) {
        int nodes = state.nodes().size();
        int userState = state.userState().length();
        if (nodes > StreamCodec.MAX_NODES || userState > StreamCodec.MAX_USER_STATE) {
            throw new IllegalArgumentException("push/pull message is too large (" + nodes + " nodes, " + userState
                    + " bytes of user state): the limits are " + StreamCodec.MAX_NODES + " and "
                    + StreamCodec.MAX_USER_STATE);
        }
        MsgPackWriter out = new MsgPackWriter(64 + TYPICAL_NODE_SIZE * nodes + userState)
                .type(MessageType.PUSH_PULL)
                .map(3)
                .field(Field.JOIN)
                .bool(state.join())
                .field(Field.NODES)
                .signed(nodes)
                .field(Field.USER_STATE_LENGTH)
                .signed(userState);
        for (NodeState node : state.nodes()) {
            encode(out, node);
            if (out.length() > StreamCodec.MAX_CLEAR - userState) {
                throw new IllegalArgumentException("push/pull message exceeds " + StreamCodec.MAX_CLEAR + " bytes");
            }
        }
        return out.append(state.userState().array()).toBytes();
    }

    private static void encode(MsgPackWriter out, NodeState node) {
        out.map(7 + MessageCodec.runFields(node.address()))
                .field(Field.ADDR)
                .raw(MessageCodec.address(node.address()))
                .field(Field.INCARNATION)
                .unsigned(unsigned32(node.incarnation()))
                .field(Field.META);
        bytes(out, node.meta(), Message.MAX_META)
                .field(Field.NAME)
                .raw(MessageCodec.name(node.name()))
                .field(Field.PORT)
                .unsigned(node.address().getPort());
        MessageCodec.run(out, node.address())
                .field(Field.STATE)
                .signed(STATES.indexOf(node.state()))
                .field(Field.VERSIONS)
                .raw(bytes(node.versions()));
    }

    /**
     * Decodes a push/pull message.
     *
     * @param maxNodes the maximum number of nodes to accept, derived from the heap size
     */
    static PushPull decode(MsgPackReader in, int maxNodes) throws ProtocolException {
        Header header = header(in);
        if (header.nodes > maxNodes) {
            throw new ProtocolException(
                    Refused.TOO_LONG, header.nodes + " nodes exceed the memory-based limit of " + maxNodes);
        }
        var nodes = new ArrayList<NodeState>(Math.min(header.nodes, in.remaining() / MIN_NODE_SIZE));
        for (int i = 0; i < header.nodes; i++) {
            nodes.add(node(in));
        }
        byte[] userState = in.readBytes(header.userState);
        return new PushPull(header.join, List.copyOf(nodes), Bytes.wrap(userState));
    }

    static Header header(MsgPackReader in) throws ProtocolException {
        boolean join = false;
        int nodes = 0;
        int userState = 0;
        for (int fields = in.fields(); fields > 0; fields--) {
            switch (in.field()) {
                case JOIN -> join = in.bool();
                case NODES -> nodes = (int) in.unsigned(StreamCodec.MAX_NODES);
                case USER_STATE_LENGTH -> userState = (int) in.unsigned(StreamCodec.MAX_USER_STATE);
                case null, default -> in.skip();
            }
        }
        return new Header(join, nodes, userState);
    }

    private static NodeState node(MsgPackReader in) throws ProtocolException {
        String name = "";
        byte[] address = Bytes.EMPTY.array();
        int port = 0;
        byte[] meta = Bytes.EMPTY.array();
        long incarnation = 0;
        long run = 0;
        State state = State.ALIVE;
        Versions versions = MessageCodec.UNKNOWN_VERSIONS;
        for (int fields = in.fields(); fields > 0; fields--) {
            switch (in.field()) {
                case NAME -> name = in.readString(MessageCodec.MAX_NAME);
                case ADDR -> address = MessageCodec.address(in);
                case PORT -> port = MessageCodec.port(in);
                case META -> meta = in.raw(Message.MAX_META);
                case INCARNATION -> incarnation = in.unsigned(MAX_UNSIGNED_32);
                case RUN -> run = in.unsigned(Long.MAX_VALUE);
                case STATE -> state = STATES.get((int) in.unsigned(STATES.size() - 1));
                case VERSIONS -> versions = MessageCodec.versions(in);
                case null, default -> in.skip();
            }
        }
        return new NodeState(
                name,
                RunAddress.of(MessageCodec.required(address, port), run),
                Bytes.wrap(meta),
                incarnation,
                state,
                versions);
    }

    /** The header of a push/pull message, which gives the sizes of the parts that follow. */
    record Header(boolean join, int nodes, int userState) {}
}
