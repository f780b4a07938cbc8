package io.dunlin.lb.dns.upstream.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.internal.Question;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Fuzzes both the workload's query and the server's response, with matching and non-matching IDs. An accepted response
 * has the query's ID and question, can be truncated to any size, and is safe to cache.
 */
class UpstreamAnswerFuzzTest {
    private static final InetSocketAddress SERVER =
            new InetSocketAddress(IpAddress.parse("192.0.2.1").toInetAddress(), 53);
    private static final int ID = 2;

    @FuzzTest
    void takesAnswersAlone(byte[] data) {
        int split = data.length == 0 ? 0 : data[0] & 0xff;
        byte[] query = Arrays.copyOfRange(data, Math.min(1, data.length), Math.min(1 + split, data.length));
        byte[] answer = Arrays.copyOfRange(data, Math.min(1 + split, data.length), data.length);
        Memory room = Memory.of(Arrays.copyOf(query, Math.max(query.length, 512)));
        if (query.length < 12 || new DnsResponder().fail(room, 0, query.length) == DnsResponder.NO_ANSWER) {
            return; // Such messages are never forwarded.
        }
        var servers = new FakeServers();
        servers.put(SERVER, sent -> {
            byte[] right = answer.clone();
            System.arraycopy(sent, 0, right, 0, Math.min(ID, right.length));
            return List.of(answer, right);
        });
        var config = UpstreamConfig.of(List.of()).servers(List.of(SERVER));
        var upstreams = new Upstreams(() -> config, _ -> false, servers, new Random(1), () -> servers.nowNanos);
        byte[] found = new SearchDomains(upstreams, () -> List.of("corp.test")).resolve(query, false, Long.MAX_VALUE);
        assertThat(found == null || Question.isAnswered(query, found)).isTrue();
        byte[] taken = upstreams.ask(query, false);
        if (taken != null) {
            assertThat(Question.isAnswered(query, taken)).isTrue();
            CachedAnswer kept = CachedAnswer.of(taken, 0);
            if (kept != null) {
                assertThat(Question.isAnswered(query, kept.answer(query, false, 1)))
                        .isTrue();
            }
            int cut = Question.truncate(Memory.of(taken), 0, taken.length, taken.length - 1);
            assertThat(Question.isAnswered(query, Arrays.copyOf(taken, cut))).isTrue();
        }
    }
}
