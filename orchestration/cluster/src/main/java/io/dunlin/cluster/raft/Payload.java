package io.dunlin.cluster.raft;

import io.dunlin.cluster.state.Request;

/**
 * The client request carried by a Raft log entry. It is kept in serialized form, so that its size in memory is known
 * and every manager applies exactly what was stored.
 */
final class Payload {
    private final byte[] bytes;

    private Payload(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Wraps an encoded request.
     *
     * @throws io.dunlin.cluster.bytes.MalformedBytesException if this version cannot parse the bytes as a request
     */
    static Payload of(byte[] bytes) {
        var _ = Request.read(bytes);
        return new Payload(bytes);
    }

    byte[] bytes() {
        return bytes;
    }

    Request request() {
        return Request.read(bytes);
    }
}
