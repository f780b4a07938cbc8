package io.dunlin.node;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.StreamCodec;
import io.dunlin.testkit.NamespaceLab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Captures all gossip on the lab's bridge with tcpdump, for later decryption: UDP packets, and both directions of each
 * TCP stream.
 */
final class GossipCapture {
    private static final int ETHERNET = 14;
    private static final int UDP = 17;
    private static final int UDP_HEADER = 8;
    private static final byte FIRST_BYTE_OF_LINK = (byte) 0xD1;

    private final FrameCapture frames;

    // guarded by this
    private final List<byte[]> packets = new ArrayList<>();
    private final Map<Integer, TreeMap<Integer, byte[]>> streams = new LinkedHashMap<>();
    private final Set<Integer> ignored = new HashSet<>();

    /** Starts the capture and waits until tcpdump is listening. */
    GossipCapture(NamespaceLab lab, int port) throws IOException {
        frames = new FrameCapture(lab, "ip and port " + port + " 2>/dev/null", this::keep);
    }

    private synchronized void keep(byte[] bytes) {
        var frame = ByteBuffer.wrap(bytes);
        int transport = ETHERNET + 4 * (frame.get(ETHERNET) & 0xf);
        int stop = ETHERNET + frame.getShort(ETHERNET + 2);
        if (frame.get(ETHERNET + 9) == UDP) {
            packets.add(Arrays.copyOfRange(bytes, transport + UDP_HEADER, stop));
            return;
        }
        int data = transport + 4 * (frame.get(transport + 12) >> 4 & 0xf);
        if (data < stop && !ignored.contains(frame.getInt(transport))) {
            streams.computeIfAbsent(frame.getInt(transport), _ -> new TreeMap<>()) // keyed by both ports
                    .put(frame.getInt(transport + 4), Arrays.copyOfRange(bytes, data, stop));
        }
    }

    synchronized int size() {
        return packets.size() + streams.size();
    }

    /** Returns the pairs of ports that identify the two directions of each link that has been opened. */
    synchronized List<Integer> links() {
        return streams.entrySet().stream()
                .filter(stream -> stream.getValue().firstEntry().getValue()[0] == FIRST_BYTE_OF_LINK)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Discards what has been captured of some streams, and all that follows on them. */
    synchronized void ignore(List<Integer> portPairs) {
        ignored.addAll(portPairs);
        streams.keySet().removeAll(ignored);
    }

    /** A count of packets and streams. Each direction of a stream counts separately. */
    record Counts(int packets, int streams) {}

    synchronized Counts all() {
        return new Counts(packets.size(), streams.size());
    }

    /** Counts the packets and streams that can be decrypted with these keys. */
    synchronized Counts decryptableBy(KeyRing ring) {
        var random = new SplittableRandom(1);
        var packetCodec = new PacketCodec("", ring, false, random);
        var streamCodec = new StreamCodec("", ring, false, random);
        int packetsOpened = 0;
        for (byte[] packet : packets) {
            packetsOpened += packetCodec.decode(packet, (message, key) -> {}) == null ? 1 : 0;
        }
        int streamsOpened = 0;
        for (TreeMap<Integer, byte[]> segments : streams.values()) {
            var whole = new ByteArrayOutputStream();
            segments.values().forEach(whole::writeBytes);
            try {
                streamCodec.decodeReply(whole.toByteArray());
                streamsOpened++;
            } catch (ProtocolException e) {
                // encrypted with another key
            }
        }
        return new Counts(packetsOpened, streamsOpened);
    }

    void stop() throws InterruptedException {
        frames.stop();
    }
}
