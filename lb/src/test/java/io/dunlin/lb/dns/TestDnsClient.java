package io.dunlin.lb.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;

/** A test client for a responder. Its messages are encoded and decoded by an independent implementation, dnsjava. */
public final class TestDnsClient {
    public static final int ID = 0x1234;
    /** The number of guard bytes on each side of a message. */
    private static final int MARGIN = 64;

    private static final byte UNTOUCHED = (byte) 0xa5;

    private final DnsResponder responder = new DnsResponder();
    private final Zone zone;

    public TestDnsClient(Zone zone) {
        this.zone = zone;
    }

    public static Message query(String name, int type) {
        try {
            Message query = Message.newQuery(Record.newRecord(Name.fromString(name + "."), type, DClass.IN));
            query.getHeader().setID(ID);
            return query;
        } catch (TextParseException e) {
            throw new IllegalArgumentException(name, e);
        }
    }

    public static Message edns(Message query, int version, int size, int flags) {
        query.addRecord(new OPTRecord(size, 0, version, flags), Section.ADDITIONAL);
        return query;
    }

    /** Sends a query and returns the response, which must exist. */
    public Message ask(Message query) {
        return ask(query.toWire());
    }

    public Message ask(String name, int type) {
        return ask(query(name, type));
    }

    public Message ask(byte[] query) {
        try {
            return new Message(bytes(query, 1232));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Message askStream(Message query) {
        try {
            byte[] bytes = query.toWire();
            var memory = Memory.of(Arrays.copyOf(bytes, 65_535));
            return new Message(memory.toArray(0, responder.answerStream(memory, 0, bytes.length, 65_535, zone)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public byte[] bytes(byte[] query, int capacity) {
        Memory memory = placed(query, capacity);
        int length = responder.answerDatagram(memory, MARGIN, query.length, capacity, zone);
        if (length < 0) {
            throw new AssertionError("no answer: " + length);
        }
        checkMargins(memory, query.length, capacity);
        return memory.toArray(MARGIN, length);
    }

    /** Sends a query and returns the responder's raw result. */
    int outcome(byte[] query) {
        Memory memory = placed(query, 512);
        int outcome = responder.answerDatagram(memory, MARGIN, query.length, 512, zone);
        checkMargins(memory, query.length, 512);
        if (outcome < 0 && !Arrays.equals(memory.toArray(MARGIN, query.length), query)) {
            throw new AssertionError("a query that is not answered was changed");
        }
        return outcome;
    }

    int outcome(Message query) {
        return outcome(query.toWire());
    }

    /** Places a query in a buffer of exactly the given capacity, between guard bytes. */
    private static Memory placed(byte[] query, int capacity) {
        var bytes = new byte[MARGIN + Math.max(capacity, query.length) + MARGIN];
        Arrays.fill(bytes, UNTOUCHED);
        System.arraycopy(query, 0, bytes, MARGIN, query.length);
        return Memory.of(bytes);
    }

    private static void checkMargins(Memory memory, int length, int capacity) {
        for (int i = 0; i < MARGIN; i++) {
            if (memory.u8(i) != (UNTOUCHED & 0xff)
                    || memory.u8(MARGIN + Math.max(capacity, length) + i) != (UNTOUCHED & 0xff)) {
                throw new AssertionError("wrote beyond the room there is");
            }
        }
    }

    /**
     * Returns the answer records of a successful response as text: addresses plainly, and other records in dnsjava's
     * format.
     */
    static List<String> texts(Message answer) {
        assertThat(answer.getRcode()).isEqualTo(Rcode.NOERROR);
        return answer.getSection(Section.ANSWER).stream()
                .map(record -> switch (record) {
                    case ARecord a -> a.getAddress().getHostAddress();
                    case AAAARecord aaaa -> aaaa.getAddress().getHostAddress();
                    default -> record.toString();
                })
                .toList();
    }
}
