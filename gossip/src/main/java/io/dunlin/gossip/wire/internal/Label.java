package io.dunlin.gossip.wire.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/**
 * The name of a cluster, which separates clusters that gossip on the same network. It is not secret. The label precedes
 * every packet and the first message of every stream, and is authenticated if encryption is enabled:
 * <pre>
 *   244 | length, 1 byte | label, 1 to 255 bytes
 * </pre>
 */
final class Label {
    static final int MAX_LENGTH = 255;

    private final byte[] text;
    private final byte[] header;

    /** Creates a label. An empty string means no label. */
    Label(String label) {
        this.text = label.getBytes(UTF_8);
        if (text.length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "label of " + text.length + " bytes is too long: the maximum is " + MAX_LENGTH);
        }
        this.header = new byte[text.length == 0 ? 0 : 2 + text.length];
        if (text.length > 0) {
            header[0] = (byte) MessageType.LABEL;
            header[1] = (byte) text.length;
            System.arraycopy(text, 0, header, 2, text.length);
        }
    }

    /** Returns the label in UTF-8. The array must not be modified. */
    byte[] text() {
        return text;
    }

    /** Returns the header to prepend, which is empty if there is no label. The array must not be modified. */
    byte[] header() {
        return header;
    }

    /**
     * Checks that {@code bytes} starts with this cluster's label header, or has no label header if the cluster has no
     * label. Returns the offset of the first byte after the header.
     */
    int skipHeader(byte[] bytes) throws ProtocolException {
        boolean isHere =
                bytes.length >= header.length && Arrays.equals(bytes, 0, header.length, header, 0, header.length);
        boolean isAnother = header.length == 0 && bytes.length > 0 && (bytes[0] & 0xff) == MessageType.LABEL;
        if (!isHere || isAnother) {
            throw new ProtocolException(Refused.WRONG_LABEL, "label does not match this cluster's label");
        }
        return header.length;
    }
}
