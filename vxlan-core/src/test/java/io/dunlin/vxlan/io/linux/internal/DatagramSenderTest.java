package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.io.internal.KernelRelease;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Simulates a kernel that rejects UDP_SEGMENT for one peer, as it does when the host applies IPsec to that route. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class DatagramSenderTest {
    private static final int MESSAGE = 64;
    private static final IpAddress PEER = IpAddress.parse("192.0.2.1");
    private static final IpAddress PLAIN = IpAddress.parse("192.0.2.2");

    private final PacketBatch batch = new PacketBatch(64, 2000);
    private final DatagramSender sender =
            new DatagramSender(SocketCalls.AF_INET, 4789, true, new KernelRelease("6.1"), this::kernel);
    /** For each accepted message, the last byte of its address and its number of datagrams. */
    private final List<String> accepted = new ArrayList<>();

    private int refused;

    @AfterEach
    void close() {
        batch.close();
    }

    @SuppressWarnings("restricted")
    private int kernel(CallState state, int socket, long messages, int count, int flags) {
        MemorySegment all = MemorySegment.ofAddress(messages).reinterpret((long) count * MESSAGE);
        for (int i = 0; i < count; i++) {
            MemorySegment name = MemorySegment.ofAddress(all.get(ValueLayout.JAVA_LONG, (long) i * MESSAGE))
                    .reinterpret(8);
            int peer = name.get(ValueLayout.JAVA_BYTE, 7);
            long pieces = all.get(ValueLayout.JAVA_LONG, (long) i * MESSAGE + 24);
            if (peer == 2 && pieces > 1) {
                refused += i == 0 ? 1 : 0; // the kernel reports an errno only for the first message
                return i == 0 ? -Errno.EIO : i;
            }
            accepted.add(peer + ": " + pieces);
        }
        return count;
    }

    private void send(IpAddress... peers) {
        accepted.clear();
        batch.clear();
        sender.begin(7);
        for (IpAddress peer : peers) {
            for (int i = 0; i < 3; i++) {
                int index = batch.append(100);
                batch.setPeer(index, peer.high(), peer.low());
                sender.add(batch, index);
            }
        }
        sender.flush(batch);
        for (int i = 0; i < batch.count(); i++) {
            assertThat(batch.isDropped(i)).isFalse();
        }
    }

    @Test
    void aGsoErrorForOnePeerDoesNotAffectOthers() {
        send(PEER, PLAIN, PEER);
        assertThat(accepted).containsExactly("1: 3", "2: 1", "2: 1", "2: 1", "1: 3");
        int refusedOnce = refused;
        send(PEER, PLAIN, PEER);
        assertThat(accepted).containsExactly("1: 3", "2: 1", "2: 1", "2: 1", "1: 3");
        assertThat(refused).isEqualTo(refusedOnce);
    }

    /** Returns a sender whose kernel records the length of each message's iovecs, and fails the first calls. */
    @SuppressWarnings("restricted")
    private DatagramSender recordingSender(int failures, int errno) {
        return new DatagramSender(
                SocketCalls.AF_INET, 4789, true, new KernelRelease("6.1"), (_, _, messages, count, _) -> {
                    if (refused++ < failures) {
                        return -errno;
                    }
                    MemorySegment all = MemorySegment.ofAddress(messages).reinterpret((long) count * MESSAGE);
                    for (long at = 0; at < all.byteSize(); at += MESSAGE) {
                        long[] iovecs = MemorySegment.ofAddress(all.get(ValueLayout.JAVA_LONG, at + 16))
                                .reinterpret(16 * all.get(ValueLayout.JAVA_LONG, at + 24))
                                .toArray(ValueLayout.JAVA_LONG);
                        accepted.add(IntStream.range(0, iovecs.length / 2)
                                .mapToObj(i -> Long.toString(iovecs[2 * i + 1]))
                                .collect(Collectors.joining("+")));
                    }
                    return count;
                });
    }

    /** Forwards a GRO buffer of five datagrams, except for the third. */
    private void forwardGroBuffer(DatagramSender forwarder) {
        batch.append(450, 100);
        forwarder.begin(7);
        for (int index : new int[] {0, 1, 3, 4}) {
            forwarder.add(batch, index);
        }
        forwarder.flush(batch);
    }

    @Test
    void adjacentDatagramsOfAGroBufferShareAnIovec() {
        forwardGroBuffer(recordingSender(0, 0));
        assertThat(accepted).containsExactly("200+150");
    }

    @Test
    void datagramsThatShareAnIovecAreSentIndividuallyWithoutGso() {
        forwardGroBuffer(recordingSender(1, Errno.EIO));
        assertThat(accepted).containsExactly("100", "100", "100", "50");
    }

    @Test
    void datagramsThatShareAnIovecAreAllDropped() {
        forwardGroBuffer(recordingSender(1, Errno.ENETUNREACH));
        assertThat(IntStream.range(0, 5).filter(batch::isDropped)).containsExactly(0, 1, 3, 4);
    }

    @Test
    void packetsThatExceedOneMessageFillEachMessage() {
        DatagramSender filling = recordingSender(0, 0);
        try (var large = new PacketBatch(2, 65_535, 256, 1 << 20)) {
            filling.begin(7);
            for (int i = 0; i < 2; i++) {
                large.setSegmentSize(large.append(40 + 45 * 1400), 1400);
                large.cut(i, 40, 40);
                large.laySideBySide(i, 1472, 1472);
                filling.add(large, i);
            }
            filling.flush(large);
        }
        assertThat(accepted).containsExactly("" + 44 * 1472, "1472+" + 43 * 1472, "" + 2 * 1472);
    }

    @Test
    void gsoIsRetriedLater() {
        send(PLAIN);
        int refusedOnce = refused;
        for (int i = 0; i < 50_000; i++) {
            send(PLAIN);
        }
        assertThat(refused).isEqualTo(refusedOnce + 1);
    }
}
