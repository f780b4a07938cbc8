package io.dunlin.gossip.hooks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.internal.ProtocolException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields that several formats share. A reader throws {@link java.nio.BufferUnderflowException} if the input ends.
 * <pre>
 *   address   length (1): 4 or 16 │ IP address │ port (2)
 *   name      length (1) │ UTF-8
 *   list      count (1) │ elements
 * </pre>
 */
public final class Fields {
    public static final int MAX_ADDRESS = 1 + 16 + 2;

    private Fields() {}

    /** Reads one element of a list. */
    public interface Reader<T> {
        T read(ByteBuffer in) throws ProtocolException;
    }

    public static void putAddress(ByteBuffer out, InetSocketAddress address) {
        byte[] ip = address.getAddress().getAddress();
        out.put((byte) ip.length).put(ip).putShort((short) address.getPort());
    }

    public static void putAddresses(ByteBuffer out, List<InetSocketAddress> addresses) {
        out.put((byte) addresses.size());
        addresses.forEach(address -> putAddress(out, address));
    }

    public static InetSocketAddress address(ByteBuffer in) throws ProtocolException {
        byte[] ip = bytes(in, in.get() & 0xff);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(ip), in.getShort() & 0xffff);
        } catch (UnknownHostException e) {
            throw new ProtocolException("IP address of " + ip.length + " bytes: expected 4 or 16");
        }
    }

    public static void putName(ByteBuffer out, String name) {
        byte[] text = name.getBytes(UTF_8);
        int length = Math.min(text.length, 0xff);
        out.put((byte) length).put(text, 0, length);
    }

    public static String name(ByteBuffer in) {
        return new String(bytes(in, in.get() & 0xff), UTF_8);
    }

    public static <T> List<T> list(ByteBuffer in, int max, Reader<T> element) throws ProtocolException {
        int count = in.get() & 0xff;
        if (count > max) {
            throw new ProtocolException("list of " + count + " elements is too long: the maximum is " + max);
        }
        var list = new ArrayList<T>(count);
        while (list.size() < count) {
            list.add(element.read(in));
        }
        return List.copyOf(list);
    }

    public static byte[] bytes(ByteBuffer in, int length) {
        var bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
