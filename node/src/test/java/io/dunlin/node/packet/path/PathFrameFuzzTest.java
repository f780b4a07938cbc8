package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.vxlan.packet.Counter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Feeds a relay batches of arbitrary datagrams from a member, a link and a stranger. Nothing may throw, each datagram
 * has exactly one outcome, nothing reaches a workload or returns to its sender, and only a member's packets are relayed.
 *
 * <p>An input is a sequence of datagrams, each a mode byte (see {@link #offer}), a length byte, and the data.
 */
class PathFrameFuzzTest {
    private static final FourMembers MEMBERS = new FourMembers().relayed();
    private static final int MAX_DATAGRAMS = 200;

    @FuzzTest
    void eachDatagramHasOneOutcome(byte[] input) throws IOException {
        Member relay = MEMBERS.relay;
        long before = outcomes();
        int datagrams = 0;
        int fromMember = 0;
        for (var in = ByteBuffer.wrap(input); in.remaining() >= 2 && datagrams < MAX_DATAGRAMS; datagrams++) {
            int how = in.get();
            var bytes = new byte[Math.min(in.get() & 0xff, in.remaining())];
            in.get(bytes);
            fromMember += offer(how, bytes) ? 1 : 0;
        }
        relay.node.now += 1_000_000;
        assertThat(relay.arrived()).isEmpty();
        assertThat(outcomes()).isEqualTo(before + datagrams);
        assertThat(MEMBERS.west.takeRaw()).isEmpty();
        assertThat(MEMBERS.fourth.takeRaw()).isEmpty();
        List<byte[]> relayed = MEMBERS.east.takeRaw();
        assertThat(relayed).hasSizeLessThanOrEqualTo(fromMember);
        for (byte[] datagram : relayed) {
            assertThat(Arrays.copyOf(datagram, 16))
                    .isEqualTo(Member.relayed(0x40, Member.ticket(2, 3), 3, new byte[0]));
            assertThat(datagram[16] < 0 || datagram[16] == 0x50).isTrue();
        }
        relay.frames.clear();
        relay.tokens.clear();
    }

    /**
     * Sends a datagram to the relay, and returns whether west sent it. In {@code how}, bit 0 selects a link, bit 1 the
     * stranger, and bit 2 a relay header with west's ticket, whose type and destination are bits 3 to 4 and 5 to 6.
     */
    private static boolean offer(int how, byte[] bytes) {
        Member sender = (how & 2) == 0 ? MEMBERS.west : MEMBERS.fourth;
        byte[] datagram = (how & 4) == 0
                ? bytes
                : Member.relayed(0x40 + (how >> 3 & 3), Member.ticket(1, 2), 1 + (how >> 5 & 3), bytes);
        if ((how & 1) == 0) {
            sender.sendRaw(MEMBERS.relay, datagram);
        } else {
            MEMBERS.relay.offerFromLink(sender.id, datagram);
        }
        return (how & 2) == 0;
    }

    private static long outcomes() {
        PathFixture node = MEMBERS.relay.node;
        return node.count(Counter.RELAYED_PACKETS)
                + node.count(Counter.CONTROL_FRAMES_RECEIVED)
                + node.counters.drops().values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
    }
}
