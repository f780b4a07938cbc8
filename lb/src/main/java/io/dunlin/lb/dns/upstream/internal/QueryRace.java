package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.Question;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.upstream.internal.Exchange.Conversation;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends one DNS query to several servers with overlapping attempts, so that a slow server does not delay failover to
 * the next server. Not thread-safe.
 *
 * <p>A server without EDNS support may return a header-only error response (RFC 6891 section 7). The query is then
 * retried immediately without EDNS.
 */
final class QueryRace implements AutoCloseable {
    /**
     * The maximum number of concurrent attempts. It matches the C library's limit on name servers in resolv.conf
     * (MAXNS).
     */
    static final int MAX_OPEN = 3;

    /** The polling time slice. When several attempts are pending, each server is polled for this long in turn. */
    private static final long SLICE_NANOS = 50_000_000;

    private static final int ID_BOUND = 0x10000;

    /** The connect timeout for a server. */
    private static final long CONNECT_NANOS = Upstreams.FAILOVER_DELAY_NANOS;

    private static final class Attempt {
        final InetSocketAddress server;
        final Conversation conversation;
        final long endNanos;
        byte[] sent;
        byte @Nullable [] answer;

        Attempt(InetSocketAddress server, Conversation conversation, long endNanos, byte[] sent) {
            this.server = server;
            this.conversation = conversation;
            this.endNanos = endNanos;
            this.sent = sent;
        }
    }

    private final Exchange exchange;
    private final RandomGenerator random;
    private final LongSupplier nanoClock;
    private final byte[] query;
    private final boolean isStream;
    private final Deque<Attempt> attempts = new ArrayDeque<>();
    private final Set<InetSocketAddress> responded = new HashSet<>();
    private final Set<InetSocketAddress> unresponsive = new HashSet<>();
    private byte @Nullable [] errorResponse;

    QueryRace(Exchange exchange, RandomGenerator random, LongSupplier nanoClock, byte[] query, boolean isStream) {
        this.exchange = exchange;
        this.random = random;
        this.nanoClock = nanoClock;
        this.query = query;
        this.isStream = isStream;
    }

    /** Returns the servers that responded. */
    Set<InetSocketAddress> responded() {
        return responded;
    }

    /** Returns the servers that timed out or were unreachable. */
    Set<InetSocketAddress> unresponsive() {
        return unresponsive;
    }

    /** Returns the last SERVFAIL, NOTIMP or REFUSED response, or null if there was none. */
    byte @Nullable [] errorResponse() {
        return errorResponse;
    }

    /**
     * Sends the query to another server.
     *
     * @param timeoutNanos how long to accept a response from the server
     * @return false if the server is unreachable
     */
    boolean start(InetSocketAddress server, long timeoutNanos) {
        unresponsive.add(server);
        long end = nanoClock.getAsLong() + timeoutNanos;
        Conversation conversation;
        try {
            conversation = exchange.open(server, isStream, Math.min(CONNECT_NANOS, timeoutNanos));
        } catch (IOException e) {
            return false;
        }
        if (attempts.size() == MAX_OPEN) {
            attempts.removeFirst().conversation.close();
        }
        var attempt = new Attempt(server, conversation, end, query);
        attempts.addLast(attempt);
        if (!send(attempt, query)) {
            end(attempt);
            return false;
        }
        return true;
    }

    private boolean send(Attempt attempt, byte[] message) {
        byte[] sent = message.clone();
        DnsHeader.setId(Memory.of(sent), 0, random.nextInt(ID_BOUND));
        if (!isStream) {
            Edns.limitUdpSize(sent);
        }
        attempt.sent = sent;
        try {
            attempt.conversation.send(sent);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Waits for a response from any server.
     *
     * @param latest the most recently queried server; the wait ends early if it fails or returns an error. If null, the
     *     method waits for all servers
     * @return the response, or null if no usable response arrived in time
     */
    byte @Nullable [] await(long nanos, @Nullable InetSocketAddress latest) {
        long until = nanoClock.getAsLong() + nanos;
        while (!attempts.isEmpty()) {
            long now = nanoClock.getAsLong();
            if (until - now <= 0) {
                return null;
            }
            Attempt attempt = attempts.removeFirst();
            // Move the attempt to the back of the queue, so that the attempts are polled in round-robin order.
            attempts.addLast(attempt);
            long wait = Math.min(attempt.endNanos, until) - now;
            boolean isDone = wait <= 0 || poll(attempt, attempts.size() == 1 ? wait : Math.min(wait, SLICE_NANOS));
            if (!isDone) {
                continue;
            }
            end(attempt);
            byte[] answer = attempt.answer;
            if (answer != null && !isErrorResponse(answer)) {
                return answer;
            }
            errorResponse = answer == null ? errorResponse : answer;
            if (attempt.server.equals(latest)) {
                return null;
            }
        }
        return null;
    }

    /** Waits for the server's response, and returns whether the attempt is finished. */
    private boolean poll(Attempt attempt, long waitNanos) {
        long end = nanoClock.getAsLong() + waitNanos;
        try {
            while (true) {
                long left = end - nanoClock.getAsLong();
                byte[] received = left > 0 ? attempt.conversation.receive(left) : null;
                if (received == null) {
                    return false;
                }
                boolean isAnswer = Question.isAnswered(attempt.sent, received);
                if (!isAnswer && !isBareError(attempt.sent, received)) {
                    continue;
                }
                responded.add(attempt.server);
                unresponsive.remove(attempt.server);
                byte[] plain = mayBeEdnsError(received) ? Edns.without(attempt.sent) : attempt.sent;
                if (plain.length == attempt.sent.length) {
                    attempt.answer = isAnswer ? received : null;
                    return true;
                }
                if (!send(attempt, plain)) {
                    return true;
                }
            }
        } catch (IOException e) {
            return true; // The server is unreachable, so fail the attempt without waiting for the timeout.
        }
    }

    private static boolean isErrorResponse(byte[] answer) {
        return switch (DnsHeader.rcode(Memory.of(answer), 0)) {
            case Rcode.SERVFAIL, Rcode.NOTIMP, Rcode.REFUSED -> true;
            default -> false;
        };
    }

    /** Returns whether the response is FORMERR or NOTIMP, which may mean that the server does not support EDNS. */
    private static boolean mayBeEdnsError(byte[] received) {
        int rcode = DnsHeader.rcode(Memory.of(received), 0);
        return rcode == Rcode.FORMERR || rcode == Rcode.NOTIMP;
    }

    private static boolean isBareError(byte[] sent, byte[] received) {
        Memory answer = Memory.of(received);
        return received.length == DnsHeader.LENGTH
                && DnsHeader.isResponse(answer, 0)
                && DnsHeader.id(answer, 0) == DnsHeader.id(Memory.of(sent), 0)
                && DnsHeader.questions(answer, 0) == 0
                && DnsHeader.rcode(answer, 0) != Rcode.NOERROR;
    }

    private void end(Attempt attempt) {
        attempts.remove(attempt);
        attempt.conversation.close();
    }

    @Override
    public void close() {
        attempts.forEach(attempt -> attempt.conversation.close());
        attempts.clear();
    }
}
