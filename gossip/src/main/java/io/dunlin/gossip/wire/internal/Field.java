package io.dunlin.gossip.wire.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The field names of memberlist's messages, as they appear on the wire. */
enum Field {
    ADDR("Addr"),
    ALGO("Algo"),
    BUF("Buf"),
    ERROR("Error"),
    FROM("From"),
    INCARNATION("Incarnation"),
    JOIN("Join"),
    META("Meta"),
    NACK("Nack"),
    NAME("Name"),
    NODE("Node"),
    NODES("Nodes"),
    PAYLOAD("Payload"),
    PORT("Port"),
    /** Not a field of memberlist: see {@link RunAddress}. */
    RUN("Run"),
    SEQUENCE("SeqNo"),
    SOURCE_ADDR("SourceAddr"),
    SOURCE_NODE("SourceNode"),
    SOURCE_PORT("SourcePort"),
    STATE("State"),
    TARGET("Target"),
    USER_MESSAGE_LENGTH("UserMsgLen"),
    USER_STATE_LENGTH("UserStateLen"),
    VERSIONS("Vsn");

    /**
     * An open-addressing hash table for looking up fields by name, with {@link #slot} as the hash function. Its size is
     * a power of two. The load factor is low, so most lookups need only one probe.
     */
    private static final @Nullable Field[] SLOTS = new Field[128];

    static {
        for (Field field : values()) {
            int slot = slot(field.name, 0, field.name.length);
            while (SLOTS[slot] != null) {
                slot = slot + 1 & SLOTS.length - 1;
            }
            SLOTS[slot] = field;
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // the array is never modified
    private final byte[] name;

    @SuppressWarnings("ImmutableEnumChecker")
    private final byte[] encoded;

    Field(String name) {
        this.name = name.getBytes(US_ASCII);
        this.encoded = new byte[1 + name.length()];
        encoded[0] = (byte) (0xa0 | name.length());
        System.arraycopy(this.name, 0, encoded, 1, this.name.length);
    }

    /** Returns the name encoded as a MessagePack raw string. The array must not be modified. */
    byte[] encoded() {
        return encoded;
    }

    /** Returns the field with the given name, or null if there is no such field. */
    static @Nullable Field named(byte[] bytes, int from, int to) {
        if (from == to) {
            return null;
        }
        int slot = slot(bytes, from, to);
        while (true) {
            Field field = SLOTS[slot];
            if (field == null || Arrays.equals(field.name, 0, field.name.length, bytes, from, to)) {
                return field;
            }
            slot = slot + 1 & SLOTS.length - 1;
        }
    }

    private static int slot(byte[] bytes, int from, int to) {
        return ((to - from) * 5 + bytes[from] * 3 + bytes[to - 1] * 7) & SLOTS.length - 1;
    }
}
