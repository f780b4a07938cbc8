package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A host under test, with a scripted peer whose segments the test writes. */
final class ScriptedPeer {
    static final int PORT = 80;
    static final int PEER_PORT = 5000;
    static final int PEER_FIRST = 1000;

    static final IpAddress HOST = IpAddress.parse("10.0.0.1");
    static final IpAddress PEER = IpAddress.parse("10.0.0.2");
    private static final FourTuple BACK = new FourTuple(PEER, PEER_PORT, HOST, PORT);

    final TcpStack tcp;
    private final Queue<Segment> sent = new ArrayDeque<>();
    private final SegmentWriter peer;
    private long now;
    private boolean isOutletFull;
    private boolean failsNext;

    /** The peer's timestamp value, or 0 if it does not use timestamps. */
    int timestamp;

    /** The edges of the peer's SACK block (RFC 2018). Equal edges mean that it sends none. */
    int sackLeft;

    int sackRight;

    /** The ECN field of the peer's packets; see {@link Ecn}. */
    int ecn = Ecn.NOT_ECT;

    /** Whether the peer offers window scaling. Its own windows are not shifted. */
    boolean scalesWindows;

    boolean offersSack = true;

    /** The timestamp that the peer echoes. */
    int echo;

    /** The bytes that replace all options of the peer's segments, or null for the usual options. */
    int @Nullable [] rawOptions;

    /** The host's first sequence number after its SYN, once {@link #establish} has run. */
    int own;

    ScriptedPeer() {
        this(BufferBudget.ofHeap());
    }

    ScriptedPeer(BufferBudget budget) {
        var outlet =
                new SingleOutlet((packet, bytes) -> {
                    if (failsNext) {
                        failsNext = false;
                        throw new OutOfMemoryError("simulated by the test");
                    }
                    var segment = new Segment();
                    assertThat(segment.read(Memory.of(packet.toArray(0, bytes)), 20, bytes - 20))
                            .isTrue();
                    // For outgoing segments, this records whether they are ECN-capable.
                    segment.isMarked = Ecn.of(packet, 0) == Ecn.ECT_0;
                    sent.add(segment);
                }) {
                    @Override
                    public int segments() {
                        return isOutletFull ? 0 : 1;
                    }
                };
        tcp = new TcpStack(List.of(HOST), 1500, new Random(1), outlet, budget);
        peer = new SegmentWriter(
                new SingleOutlet((packet, bytes) -> tcp.take(Memory.of(packet.toArray(0, bytes)), bytes, now)));
    }

    /** Sends a segment from the peer to the host. */
    ScriptedPeer take(int flags, int sequence, int acknowledgment, int window, int bytes) {
        return take(BACK, flags, sequence, acknowledgment, window, bytes);
    }

    ScriptedPeer take(FourTuple ends, int flags, int sequence, int acknowledgment, int window, int bytes) {
        SegmentWriter writer = peer.begin(ends).ecn(ecn);
        if (rawOptions == null) {
            writeOptions(writer, (flags & TcpHeader.FLAG_SYN) != 0);
        } else {
            Arrays.stream(rawOptions).forEach(writer::u8);
        }
        var data = new SendBuffer(1 << 16);
        data.write(new byte[bytes], 0, bytes);
        writer.send(ends, flags, sequence, acknowledgment, window, data, 0, bytes);
        return this;
    }

    private void writeOptions(SegmentWriter writer, boolean isSyn) {
        if (isSyn) {
            writer.u8(TcpHeader.OPTION_MSS).u8(4).u16(1460);
            if (offersSack) {
                writer.u8(SegmentOptions.SACK_PERMITTED).u8(2).u8(1).u8(1);
            }
            if (scalesWindows) {
                writer.u8(1).u8(SegmentOptions.WINDOW_SCALE).u8(3).u8(0);
            }
        }
        if (timestamp != 0) {
            writer.u8(1)
                    .u8(1)
                    .u8(SegmentOptions.TIMESTAMPS)
                    .u8(10)
                    .i32(timestamp)
                    .i32(echo);
        }
        if (sackLeft != sackRight) {
            writer.u8(1).u8(1).u8(SegmentOptions.SACK).u8(10).i32(sackLeft).i32(sackRight);
        }
    }

    /**
     * Sends the host an ICMP error which reports that a segment exceeded a path MTU of {@code mtu} bytes (RFC 1191).
     */
    ScriptedPeer tooBig(Segment lost, int mtu) {
        return icmp(lost, IcmpHeader.UNREACHABLE, IcmpHeader.FRAGMENTATION_NEEDED, mtu);
    }

    /** Sends the host an ICMP message that quotes one of its segments. */
    ScriptedPeer icmp(Segment lost, int type, int code, int rest) {
        var packet = Memory.of(new byte[100]);
        int quoted = IpHeader.write(packet, 28, 20, 60, IpProtocol.TCP, HOST, PEER);
        TcpHeader.write(packet, quoted, PORT, PEER_PORT, lost.sequence, 0, 0);
        int bytes = quoted + 8;
        int icmp = IpHeader.write(packet, 0, bytes - 20, 60, IpProtocol.ICMP, PEER, HOST);
        IcmpHeader.write(packet, icmp, type, code, rest);
        IcmpHeader.completeIpv4(packet, icmp, bytes - icmp);
        tcp.take(packet, bytes, now);
        return this;
    }

    /** Advances the time and runs the host's timers. */
    ScriptedPeer advanceTime(long millis) {
        long end = now + TimeUnit.MILLISECONDS.toNanos(millis);
        while (tcp.due() <= end) {
            now = Math.max(now, tcp.due());
            tcp.tick(now);
        }
        now = end;
        tcp.at(now);
        return this;
    }

    /** Runs the events while the host's output device accepts no data, and then lets the host send. */
    void withFullOutlet(Runnable events) {
        isOutletFull = true;
        events.run();
        isOutletFull = false;
        tcp.resume(now);
    }

    /** Lets the output device accept data again without telling the host, and run out of memory at the next segment. */
    void failNextSegment() {
        isOutletFull = false;
        failsNext = true;
    }

    /** Returns the next segment that the host sent. */
    Segment next() {
        Segment segment = sent.poll();
        return Objects.requireNonNull(segment, "no segment");
    }

    /** Returns the last segment that the host sent, and discards the earlier ones. */
    Segment last() {
        while (sent.size() > 1) {
            sent.remove();
        }
        return next();
    }

    /** Returns and forgets all segments that the host sent. */
    List<Segment> all() {
        var all = List.copyOf(sent);
        sent.clear();
        return all;
    }

    /** Lets time pass without any answer, and returns the milliseconds after which the host sent something. */
    List<Long> sendTimes(long millis) {
        long start = now;
        long end = start + TimeUnit.MILLISECONDS.toNanos(millis);
        var times = new ArrayList<Long>();
        sent.clear();
        while (tcp.due() <= end) {
            now = Math.max(now, tcp.due());
            tcp.tick(now);
            if (!all().isEmpty()) {
                times.add(TimeUnit.NANOSECONDS.toMillis(now - start));
            }
        }
        now = end;
        tcp.at(now);
        return times;
    }

    /** Advances the time at once, and only then runs the timers, as after a pause of the JVM. */
    ScriptedPeer pause(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
        tcp.tick(now);
        return this;
    }

    /** Advances the time without running the timers, as if the worker were the first thread to resume. */
    void pauseUntilInput(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    int waiting() {
        return sent.size();
    }

    void assertSilent() {
        assertThat(sent).isEmpty();
    }

    /** Starts a connection from the host to the peer. */
    TcpConnection dial() {
        return Objects.requireNonNull(tcp.connect(PEER, PEER_PORT, PORT, () -> {}));
    }

    /** Sends an empty segment that acknowledges the host's first bytes, and has the largest unscaled window. */
    ScriptedPeer acknowledge(int bytes) {
        return take(TcpHeader.FLAG_ACK, PEER_FIRST + 1, own + bytes, 0xffff, 0);
    }

    /** Returns a connection that the peer has opened, with an unscaled window. */
    TcpConnection establish(int window) {
        return establish(window, 0);
    }

    /** Returns a connection like {@link #establish(int)}, whose handshake has taken the given round-trip time. */
    TcpConnection establish(int window, int roundTripMillis) {
        TcpListener listener = Objects.requireNonNull(tcp.listen(null, PORT, 5, () -> {}));
        take(TcpHeader.FLAG_SYN, PEER_FIRST, 0, window, 0);
        Segment answer = next();
        own = answer.sequence + 1;
        advanceTime(roundTripMillis).take(TcpHeader.FLAG_ACK, PEER_FIRST + 1, own, window, 0);
        assertSilent();
        return Objects.requireNonNull(listener.accept());
    }
}
