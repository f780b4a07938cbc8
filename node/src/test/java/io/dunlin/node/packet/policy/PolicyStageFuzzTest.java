package io.dunlin.node.packet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import java.util.Arrays;

/**
 * Sends arbitrary payloads to an endpoint whose rules allow nothing from their source. Every packet must be denied,
 * nothing may throw, and each refusal must be a valid packet.
 *
 * <p>An input is a mode byte, an IP protocol number, and the payload. Bit 0 of the mode selects IPv6. Bit 1 makes the
 * rest a packet of the endpoint, which an ICMP error quotes.
 */
class PolicyStageFuzzTest {
    private static final int MAX_INPUT = 600;
    private static final StageFixture NODE = new StageFixture("nobody");

    @FuzzTest
    void nothingPassesWithoutARule(byte[] input) {
        if (input.length < 2 || input.length > MAX_INPUT) {
            return;
        }
        boolean isIpv6 = (input[0] & 1) != 0;
        Transport payload = Transport.raw(input[1] & 0xff, Arrays.copyOfRange(input, 2, input.length));
        if ((input[0] & 2) != 0) {
            byte[] quoted = packet(isIpv6, 3, 2, payload);
            payload = isIpv6 ? Transport.icmpv6(1, 4, 0, quoted) : Transport.icmp(3, 3, 0, quoted);
        }
        byte[] packet = packet(isIpv6, 2, 3, payload);
        if (NODE.load(packet)) {
            NODE.now += 1_000_000;
            assertThat(NODE.check(packet)).isEqualTo(Verdict.DENIED);
            for (int i = 1; i < NODE.batch.count(); i++) {
                assertThat(NODE.batch.dropReason(i)).isNull();
            }
        }
    }

    private static byte[] packet(boolean isIpv6, int from, int to, Transport payload) {
        return isIpv6
                ? Ipv6Packet.of("fd00::" + from, "fd00::" + to)
                        .carrying(payload)
                        .bytes()
                : Ipv4Packet.of("10.0.0." + from, "10.0.0." + to)
                        .carrying(payload)
                        .bytes();
    }
}
