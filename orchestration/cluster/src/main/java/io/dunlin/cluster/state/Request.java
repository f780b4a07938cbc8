package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;

/**
 * A command with its sender and sequence number. A sender that gets no response retries the request on any manager; the
 * request is applied only once.
 *
 * @param sender the ID of the sending node
 * @param number the sequence number, which increases monotonically for each sender, even across restarts
 * @param answeredBelow the acknowledgment watermark: the sender has received a response to every request with a lower
 *     sequence number, and will not retry those
 * @param nowMillis the time at which a manager received the request, in milliseconds since the epoch on that manager's
 *     clock
 */
public record Request(String sender, long number, long answeredBelow, long nowMillis, Command command) {
    public Request at(long otherMillis) {
        return new Request(sender, number, answeredBelow, otherMillis, command);
    }

    public byte[] toBytes() {
        var out = new ByteWriter()
                .string(sender)
                .int64(number)
                .int64(answeredBelow)
                .int64(nowMillis);
        CommandFormat.write(out, command);
        return out.toBytes();
    }

    /**
     * Parses the output of {@link #toBytes}.
     *
     * @throws MalformedBytesException if the bytes are malformed, or were written by a later version
     */
    public static Request read(byte[] bytes) {
        var in = new ByteReader(bytes);
        var request = new Request(in.string(), in.int64(), in.int64(), in.int64(), CommandFormat.read(in));
        in.requireEnd();
        return request;
    }
}
