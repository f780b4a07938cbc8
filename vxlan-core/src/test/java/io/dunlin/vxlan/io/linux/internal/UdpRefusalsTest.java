package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Checks that when the kernel rejects a message, only the offending datagrams are dropped and the others arrive exactly
 * once.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class UdpRefusalsTest extends OffloadSockets {
    /** The path MTU is below the segment size, so the kernel rejects the whole message. */
    @Test
    void oversizedDatagramsAreDroppedAndTheRestArriveOnce() throws Exception {
        try (var namespace = TestNamespace.create()) {
            namespace.ip("link", "set", "lo", "mtu", "1500");
            try (var small = namespace.namespace().call(() -> LinuxUdpSocket.open(ONE, 4789));
                    var receiver = namespace.namespace().call(() -> LinuxUdpSocket.open(TWO, 4789, 1, false))) {
                int before = append(TWO, 0, 900);
                append(TWO, 0, 900);
                int first = append(TWO, 0, 1473);
                append(TWO, 0, 1473);
                int shorter = append(TWO, 0, 1472);
                int behind = append(TWO, 0, 700);
                int cut = appendSegmented(TWO, 0, 104, 1369, 10 * 1369); // 1,473 bytes each
                int last = append(TWO, 0, 600);
                small.send(sent, 0, sent.count());

                assertThat(sent.dropReason(first)).isEqualTo(DropReason.UNDERLAY_TOO_BIG);
                assertThat(sent.dropReason(first + 1)).isEqualTo(DropReason.UNDERLAY_TOO_BIG);
                assertThat(sent.dropReason(cut)).isEqualTo(DropReason.UNDERLAY_TOO_BIG);
                for (int good : new int[] {before, before + 1, shorter, behind, last}) {
                    assertThat(sent.isDropped(good)).isFalse();
                }
                assertThat(arrived(receiver, 5))
                        .containsExactly(
                                expected.get(0), expected.get(1), expected.get(4), expected.get(5), expected.getLast());
                assertThat(receiver.receive(received)).isZero();
                assertThat(small.kind()).contains("UDP_SEGMENT,");
            }
        }
    }

    /** Only the last of the contiguous segments fits the MTU. */
    @Test
    void oversizedContiguousSegmentsAreDroppedAndTheRestArriveOnce() throws Exception {
        try (var namespace = TestNamespace.create()) {
            namespace.ip("link", "set", "lo", "mtu", "1500");
            try (var small = namespace.namespace().call(() -> LinuxUdpSocket.open(ONE, 4789));
                    var receiver = namespace.namespace().call(() -> LinuxUdpSocket.open(TWO, 4789, 1, false))) {
                int before = append(TWO, 0, 900);
                int tooBig = appendContiguous(TWO, 0, 1473, 10 * 1473 + 500);
                byte[] ending = expected.getLast();
                int behind = append(TWO, 0, 700);
                small.send(sent, 0, sent.count());

                assertThat(sent.dropReason(tooBig)).isEqualTo(DropReason.UNDERLAY_TOO_BIG);
                assertThat(sent.isDropped(before)).isFalse();
                assertThat(sent.isDropped(behind)).isFalse();
                assertThat(arrived(receiver, 3)).containsExactly(expected.getFirst(), ending, expected.getLast());
                assertThat(receiver.receive(received)).isZero();
            }
        }
    }

    /** By default the kernel reports success for a datagram that a full queue dropped. */
    @Test
    void dropsAtAFullQueueAreCounted() throws Exception {
        try (var namespace = TestNamespace.create();
                var socket = namespace.namespace().call(() -> LinuxUdpSocket.open(ONE, 4789, 1, false))) {
            namespace.stall("lo", 20_000);
            for (int i = 0; i < 200; i++) {
                append(TWO, 0, 1400);
            }
            socket.send(sent, 0, sent.count());
            assertThat(sent.dropReason(0)).as("passes at once").isNull();
            assertThat(sent.dropReason(199)).isEqualTo(DropReason.UNDERLAY_FULL);
        }
    }

    /** An ICMP error makes the next send call fail, whatever its destination. */
    @Test
    void anIcmpErrorFromOnePeerDoesNotLoseTheNextDatagram() throws Exception {
        for (int i = 0; i < 20; i++) {
            append(IpAddress.parse("127.0.21.99"), 0, 100); // no socket is bound to this address
            sender.send(sent, 2 * i, 2 * i + 1);
            append(TWO, 0, 100);
            sender.send(sent, 2 * i + 1, 2 * i + 2);
            assertThat(sent.dropReason(2 * i + 1)).isNull();
        }
        assertThat(arrived(groSocket, 20)).hasSize(20);
    }

    @Test
    void unroutableDatagramsAreDroppedAndTheRestArrive() throws Exception {
        try (var namespace = TestNamespace.create();
                var lonely = namespace.namespace().call(() -> LinuxUdpSocket.open(ONE, 4789, 1, true));
                var receiver = namespace.namespace().call(() -> LinuxUdpSocket.open(TWO, 4789))) {
            var nowhere = IpAddress.parse("192.0.2.1");
            append(nowhere, 0, 500);
            append(nowhere, 0, 500);
            int cut = appendSegmented(nowhere, 0, 104, 500, 5000);
            int good = appendSegmented(TWO, 0, 104, 500, 5000);
            lonely.send(sent, 0, sent.count());
            assertThat(sent.dropReason(0)).isEqualTo(DropReason.UNDERLAY_UNREACHABLE);
            assertThat(sent.dropReason(1)).isEqualTo(DropReason.UNDERLAY_UNREACHABLE);
            assertThat(sent.dropReason(cut)).isEqualTo(DropReason.UNDERLAY_UNREACHABLE);
            assertThat(sent.isDropped(good)).isFalse();
            assertThat(arrived(receiver, 10)).containsExactlyElementsOf(expected.subList(12, 22));
        }
    }
}
