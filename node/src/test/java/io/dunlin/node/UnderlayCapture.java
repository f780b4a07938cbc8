package io.dunlin.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Scans all traffic on the lab's bridge with tcpdump. Only a few ESP packets are retained, for replay. */
final class UnderlayCapture {
    private static final int ETHERNET = 14;
    private static final int IPV4 = 20;
    private static final int UDP = 8;
    private static final int DATA_PATH_PORT = 4789;
    private static final int KEPT = 500;
    /** The first bytes of an unencrypted VXLAN packet, as used by data-path probes. */
    private static final int VXLAN_FLAGS = 0x08000000;

    /**
     * The maximum length of a retained packet. It excludes packets that the kernel coalesced, which are at least twice
     * as long.
     */
    private static final int MAX_KEPT_LENGTH = 200;

    private final FrameCapture capture;
    private final Path report;
    private final Map<String, byte[]> forbidden;

    // guarded by this
    private final Map<String, Integer> found = new HashMap<>();
    private final Set<Integer> spis = new HashSet<>();
    private final Map<String, Deque<byte[]>> kept = new HashMap<>();
    private long frames;
    private long bytes;

    /**
     * Starts the capture and waits until tcpdump is listening.
     *
     * @param report the file for tcpdump's diagnostics
     * @param forbidden the byte patterns to search for, by name
     */
    UnderlayCapture(NamespaceLab lab, Path report, Map<String, byte[]> forbidden) throws IOException {
        this.report = report;
        this.forbidden = forbidden;
        capture = new FrameCapture(lab, "-B 65536 2>" + report, this::inspect);
    }

    static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    private synchronized void inspect(byte[] frame) {
        frames++;
        bytes += frame.length;
        forbidden.forEach((name, pattern) -> {
            if (contains(frame, pattern)) {
                found.merge(name, 1, Integer::sum);
            }
        });
        var packet = ByteBuffer.wrap(frame);
        if (frame.length > ETHERNET + IPV4 + UDP + 4
                && packet.getShort(12) == 0x0800
                && packet.get(ETHERNET + 9) == 17
                && (packet.getShort(ETHERNET + IPV4 + 2) & 0xffff) == DATA_PATH_PORT
                && packet.getInt(ETHERNET + IPV4 + UDP) != VXLAN_FLAGS) {
            int payload = ETHERNET + IPV4 + UDP;
            spis.add(packet.getInt(payload));
            if (frame.length <= MAX_KEPT_LENGTH) {
                String pair = "%d>%d".formatted(frame[ETHERNET + 15], frame[ETHERNET + 19]);
                Deque<byte[]> last = kept.computeIfAbsent(pair, _ -> new ArrayDeque<>());
                if (last.size() == KEPT) {
                    last.remove();
                }
                last.add(Arrays.copyOfRange(frame, payload, frame.length));
            }
        }
    }

    private static boolean contains(byte[] frame, byte[] pattern) {
        for (int at = 0; at <= frame.length - pattern.length; at++) {
            if (frame[at] == pattern[0] && Arrays.equals(frame, at, at + pattern.length, pattern, 0, pattern.length)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the latest ESP packets between two hosts that carry one 64-byte packet each. Hosts are identified by the
     * last byte of their address.
     */
    synchronized List<byte[]> last(int from, int to) {
        return List.copyOf(kept.getOrDefault(from + ">" + to, new ArrayDeque<>()));
    }

    /** Returns the number of matching frames for each forbidden pattern. */
    synchronized Map<String, Integer> found() {
        return Map.copyOf(found);
    }

    /** Returns the number of distinct SPIs seen. There is one per key and direction. */
    synchronized int spis() {
        return spis.size();
    }

    synchronized long frames() {
        return frames;
    }

    synchronized long bytes() {
        return bytes;
    }

    /** Stops the capture and returns tcpdump's report, which includes its drop count. */
    String stop() throws IOException, InterruptedException {
        capture.stop();
        return Files.readString(report);
    }
}
