package io.dunlin.node.packet.capture;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A parsed pcapng file. The parser shares no code with the writer, and fails on a malformed block.
 *
 * @param dropped the final drop count of each interface
 */
public record Pcapng(List<String> interfaces, List<Packet> packets, Map<String, Long> dropped) {
    /**
     * A captured packet.
     *
     * @param place the interface and the direction, such as {@code web out}
     * @param hex the captured bytes
     */
    public record Packet(String place, long nanos, String hex, int length, long droppedBefore) {}

    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    public static Pcapng parse(byte[] bytes) {
        var file = new Pcapng(new ArrayList<>(), new ArrayList<>(), new HashMap<>());
        ByteBuffer all = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        assertThat(all.getInt(0)).isEqualTo(0x0a0d0d0a);
        for (int at = 0; at < bytes.length; at += all.getInt(at + 4)) {
            int length = all.getInt(at + 4);
            assertThat(length % 4).isZero();
            assertThat(all.getInt(at + length - 4)).isEqualTo(length);
            file.add(all.getInt(at), all.slice(at + 8, length - 12).order(LITTLE_ENDIAN));
        }
        return file;
    }

    public List<String> places() {
        return packets.stream().map(Packet::place).toList();
    }

    public List<String> contents() {
        return packets.stream().map(Packet::hex).toList();
    }

    private void add(int type, ByteBuffer body) {
        switch (type) {
            case 1 -> interfaces.add(UTF_8.decode(option(body, 8, 2)).toString());
            case 5 ->
                dropped.put(interfaces.get(body.getInt(0)), option(body, 12, 5).getLong());
            case 6 -> {
                byte[] data = new byte[body.getInt(12)];
                body.get(20, data);
                int options = 20 + padded(data.length);
                packets.add(new Packet(
                        interfaces.get(body.getInt(0))
                                + (option(body, options, 2).getInt() == 1 ? " in" : " out"),
                        (long) body.getInt(4) << 32 | Integer.toUnsignedLong(body.getInt(8)),
                        hex(data),
                        body.getInt(16),
                        options(body, options).containsKey(4)
                                ? option(body, options, 4).getLong()
                                : 0));
            }
            default -> assertThat(type).isEqualTo(0x0a0d0d0a);
        }
    }

    private static ByteBuffer option(ByteBuffer body, int from, int code) {
        return Objects.requireNonNull(options(body, from).get(code));
    }

    private static Map<Integer, ByteBuffer> options(ByteBuffer body, int from) {
        var options = new HashMap<Integer, ByteBuffer>();
        for (int at = from; at < body.limit(); at += 4 + padded(body.getShort(at + 2))) {
            options.put(
                    (int) body.getShort(at),
                    body.slice(at + 4, body.getShort(at + 2)).order(LITTLE_ENDIAN));
        }
        return options;
    }

    private static int padded(int length) {
        return (length + 3) / 4 * 4;
    }
}
