package io.dunlin.gossip.hooks;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.KeyAnnouncement;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.ProtocolException;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member that supports routing adds to its metadata. It follows the application's metadata, and precedes the
 * {@link KeyAnnouncement}, which must come last:
 * <pre>
 *   flags (1) │ list of node IDs (8 each) │ list of addresses │ [cluster name] │ length of these fields (1) │ "DRte" (4)
 * </pre>
 * The optional cluster name is a length (1) and ASCII text.
 *
 * @param relays whether the member relays data packets; bit 0 of the flags
 * @param homes the node IDs of an outbound-only member's home nodes
 * @param linkAddresses the addresses besides its gossip address at which the member accepts links
 */
public record RoutingAnnouncement(boolean relays, List<Long> homes, List<InetSocketAddress> linkAddresses) {
    /** The limit on each of the two lists. */
    public static final int MAX_ENTRIES = 4;

    private static final int MAGIC = 0x4452_7465;
    private static final int TRAILER = 1 + Integer.BYTES;
    private static final int MAX_LENGTH = 3 + MAX_ENTRIES * (Long.BYTES + Fields.MAX_ADDRESS) + TRAILER;

    public RoutingAnnouncement {
        homes = List.copyOf(homes);
        linkAddresses = List.copyOf(linkAddresses);
        if (homes.size() > MAX_ENTRIES || linkAddresses.size() > MAX_ENTRIES) {
            throw new IllegalArgumentException("cannot announce " + homes.size() + " home nodes and "
                    + linkAddresses.size() + " addresses: the maximum is " + MAX_ENTRIES + " of each");
        }
    }

    /** Returns whether the application's metadata leaves room for any announcement. */
    public static boolean fitsAfter(Bytes meta) {
        return meta.length() + MAX_LENGTH + KeyAnnouncement.MAX_LENGTH <= Message.MAX_META;
    }

    /** Returns the application's metadata with this announcement, or without it if there is no room. */
    public Bytes appendTo(Bytes meta) {
        return appendTo(meta, "");
    }

    /** Like {@link #appendTo(Bytes)}, with a cluster name of up to 63 characters if there is room for that too. */
    public Bytes appendTo(Bytes meta, String clusterName) {
        if (!fitsAfter(meta)) {
            return meta;
        }
        var out = ByteBuffer.allocate(Message.MAX_META - KeyAnnouncement.MAX_LENGTH)
                .put(meta.array());
        out.put((byte) (relays ? 1 : 0)).put((byte) homes.size());
        homes.forEach(out::putLong);
        Fields.putAddresses(out, linkAddresses);
        if (!clusterName.isEmpty() && out.remaining() > clusterName.length() + TRAILER) {
            out.put((byte) clusterName.length()).put(clusterName.getBytes(StandardCharsets.US_ASCII));
        }
        out.put((byte) (out.position() - meta.length())).putInt(MAGIC);
        return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
    }

    /** Returns the announcement in a member's complete metadata, or null if there is no valid one. */
    public static @Nullable RoutingAnnouncement find(Bytes metadata) {
        return parse(KeyAnnouncement.strip(metadata));
    }

    /** Returns the application's part of a member's complete metadata. */
    public static Bytes applicationPart(Bytes metadata) {
        Bytes meta = KeyAnnouncement.strip(metadata);
        return parse(meta) == null ? meta : Bytes.wrap(Arrays.copyOf(meta.array(), start(meta)));
    }

    /** Returns the cluster name in a member's complete metadata, or an empty string. */
    public static String clusterName(Bytes metadata) {
        ByteBuffer in = fields(KeyAnnouncement.strip(metadata));
        if (in == null || read(in) == null || !in.hasRemaining()) {
            return "";
        }
        var name = new byte[Math.min(in.get() & 0xff, in.remaining())];
        in.get(name);
        return new String(name, StandardCharsets.US_ASCII);
    }

    private static @Nullable RoutingAnnouncement parse(Bytes meta) {
        ByteBuffer in = fields(meta);
        return in == null ? null : read(in);
    }

    private static @Nullable ByteBuffer fields(Bytes meta) {
        int start = start(meta);
        return start < 0 ? null : ByteBuffer.wrap(meta.array(), start, meta.length() - TRAILER - start);
    }

    private static @Nullable RoutingAnnouncement read(ByteBuffer in) {
        try {
            return new RoutingAnnouncement(
                    (in.get() & 1) != 0,
                    Fields.list(in, MAX_ENTRIES, ByteBuffer::getLong),
                    Fields.list(in, MAX_ENTRIES, Fields::address));
        } catch (ProtocolException | BufferUnderflowException _) {
            return null; // Another application's metadata may end with the same four bytes.
        }
    }

    /** Returns the offset of the announcement, or a negative number if there is none. */
    private static int start(Bytes meta) {
        int trailer = meta.length() - TRAILER;
        if (trailer < 0 || ByteBuffer.wrap(meta.array()).getInt(trailer + 1) != MAGIC) {
            return -1;
        }
        return trailer - (meta.array()[trailer] & 0xff);
    }
}
