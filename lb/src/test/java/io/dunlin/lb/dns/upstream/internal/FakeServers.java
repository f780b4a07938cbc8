package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** In-memory DNS servers, with a virtual clock that advances while a query waits for them. */
final class FakeServers implements Exchange {
    private final Map<InetSocketAddress, Function<byte[], List<byte[]>>> servers = new HashMap<>();
    final List<InetSocketAddress> asked = new ArrayList<>();
    final List<Integer> ids = new ArrayList<>();
    /** The response delay of each server. */
    final Map<InetSocketAddress, Duration> delays = new HashMap<>();
    /** The number of open conversations. */
    int open;

    long nowNanos;

    /**
     * Adds a server.
     *
     * @param behaviour maps a query to the messages that the server sends back
     */
    void put(InetSocketAddress server, Function<byte[], List<byte[]>> behaviour) {
        servers.put(server, behaviour);
    }

    /** Returns a response to the query with the given response code. */
    static byte[] response(byte[] query, int rcode) {
        byte[] response = query.clone();
        Memory memory = Memory.of(response);
        DnsHeader.setFlags(memory, 0, DnsHeader.flags(memory, 0) | DnsHeader.RESPONSE | rcode);
        return response;
    }

    @Override
    public Conversation open(InetSocketAddress server, boolean isStream, long timeoutNanos) throws IOException {
        asked.add(server);
        Function<byte[], List<byte[]>> behaviour = servers.get(server);
        if (behaviour == null) {
            throw new ConnectException("nobody there");
        }
        Queue<byte[]> coming = new ArrayDeque<>();
        long due = nowNanos + delays.getOrDefault(server, Duration.ZERO).toNanos();
        open++;
        return new Conversation() {
            @Override
            public void send(byte[] message) {
                ids.add(DnsHeader.id(Memory.of(message), 0));
                coming.addAll(behaviour.apply(message));
            }

            @Override
            public byte @Nullable [] receive(long timeoutNanos) {
                if (!coming.isEmpty() && due - nowNanos > 0) {
                    boolean isDue = due - nowNanos <= timeoutNanos;
                    nowNanos += Math.min(due - nowNanos, timeoutNanos);
                    return isDue ? coming.poll() : null;
                }
                byte[] next = coming.poll();
                nowNanos += next == null ? timeoutNanos : 1_000_000;
                return next;
            }

            @Override
            public void close() {
                open--;
            }
        };
    }
}
