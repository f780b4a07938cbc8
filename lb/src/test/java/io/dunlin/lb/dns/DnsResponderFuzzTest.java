package io.dunlin.lb.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.lb.dns.internal.DnsHeader;
import java.io.IOException;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;

/**
 * Fuzzes queries to networks with and without upstream servers. Only queries are answered, and each response fits its
 * buffer, has the query's ID and the QR flag, and can be parsed by another implementation.
 */
class DnsResponderFuzzTest {
    private static final int ROOM = 1232;

    private final TestDnsClient backend = new TestDnsClient(Zones.backend());
    private final TestDnsClient internal = new TestDnsClient(Zones.internal());

    @FuzzTest
    void answersWhatCanBeAnswered(byte[] data) throws IOException {
        if (data.length < DnsHeader.LENGTH || (data[2] & 0x80) != 0) {
            assertThat(backend.outcome(data)).isEqualTo(DnsResponder.NO_ANSWER);
            return;
        }
        if (data.length <= 65_535) {
            check(data, internal.bytes(data, ROOM));
            if (backend.outcome(data) != DnsResponder.ASK_UPSTREAM) {
                check(data, backend.bytes(data, ROOM));
            }
        }
    }

    private static void check(byte[] query, byte[] answer) throws IOException {
        assertThat(answer.length).isLessThanOrEqualTo(ROOM);
        assertThat(answer[0]).isEqualTo(query[0]);
        assertThat(answer[1]).isEqualTo(query[1]);
        assertThat(new Message(answer).getHeader().getFlag(Flags.QR)).isTrue();
    }
}
