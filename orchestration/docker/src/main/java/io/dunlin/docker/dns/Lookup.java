package io.dunlin.docker.dns;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.vxlan.wire.Memory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;

/**
 * Decides whether a container's DNS query is answered from the overlay's DNS records or by Docker's embedded resolver.
 *
 * <p>The overlay is consulted first, because Docker forwards every unknown name to the host's DNS servers. Querying
 * Docker first would leak overlay names to those servers, and make overlay name resolution depend on them.
 */
final class Lookup {
    /** The maximum size of a DNS message over UDP, in bytes. */
    static final int MAX_DATAGRAM = 4096;

    private enum Source {
        /** The query is answered from the overlay's DNS records, without consulting Docker's resolver. */
        OVERLAY,
        /** Docker's resolver is queried first. If it does not return NOERROR, the overlay's response is used. */
        DOCKER_FIRST,
        /**
         * The name is outside the overlay, so Docker's response is used. The overlay's response is a SERVFAIL, sent
         * only if Docker does not respond.
         */
        DOCKER
    }

    private final Source source;
    private final byte[] response;

    private Lookup(Source source, byte[] response) {
        this.source = source;
        this.response = response;
    }

    /**
     * Looks up a query in the overlay. Returns empty if the message is not a query.
     *
     * @param zone the DNS zone of the container's overlay networks, or empty if none of them is open
     * @param isLocal tests whether Docker knows a name as belonging to a container on this host
     * @param mayAskDocker tests whether a container without a way out through the overlay may ask Docker for a name
     */
    static Optional<Lookup> of(
            byte[] query,
            boolean isStream,
            Optional<Zone> zone,
            Predicate<String> isLocal,
            Predicate<String> mayAskDocker) {
        int capacity = Math.max(query.length, isStream ? DnsResponder.MAX_MESSAGE : MAX_DATAGRAM);
        Memory message = Memory.of(Arrays.copyOf(query, capacity));
        var responder = new DnsResponder();
        int length = zone.map(names -> isStream
                        ? responder.answerStream(message, 0, query.length, capacity, names)
                        : responder.answerDatagram(message, 0, query.length, capacity, names))
                .orElse(DnsResponder.ASK_UPSTREAM);
        boolean isExternal = length == DnsResponder.ASK_UPSTREAM;
        if (isExternal) {
            length = responder.fail(message, 0, query.length);
        }
        if (length == DnsResponder.NO_ANSWER) {
            return Optional.empty();
        }
        Source source = isExternal ? Source.DOCKER : source(message, isLocal, mayAskDocker);
        return Optional.of(new Lookup(source, message.toArray(0, length)));
    }

    private static Source source(Memory response, Predicate<String> isLocal, Predicate<String> mayAskDocker) {
        return switch (DnsHeader.rcode(response, 0)) {
            case Rcode.NOERROR -> isLocal.test(name(response)) ? Source.DOCKER_FIRST : Source.OVERLAY;
            // An internal network does not support recursion. It returns NXDOMAIN for every name outside the overlay's
            // records, even if Docker could resolve the name. But Docker would forward an external name from the host's
            // namespace, and give the container a way to send data out.
            case Rcode.NXDOMAIN ->
                (DnsHeader.flags(response, 0) & DnsHeader.RECURSION_AVAILABLE) == 0 && mayAskDocker.test(name(response))
                        ? Source.DOCKER_FIRST
                        : Source.OVERLAY;
            default -> Source.DOCKER_FIRST;
        };
    }

    /** Returns the queried domain name from a DNS message whose question section has already been validated. */
    private static String name(Memory response) {
        var name = new StringJoiner(".");
        for (int offset = DnsHeader.LENGTH; response.u8(offset) != 0; offset += 1 + response.u8(offset)) {
            name.add(new String(response.toArray(offset + 1, response.u8(offset)), StandardCharsets.ISO_8859_1));
        }
        return name.toString();
    }

    boolean needsDocker() {
        return source != Source.OVERLAY;
    }

    /** Returns the response to send if Docker's resolver is not queried or does not respond. */
    byte[] withoutDocker() {
        return response;
    }

    /** Returns the response to send, given the response of Docker's resolver. */
    byte[] with(byte[] docker, boolean isStream) {
        if (!DnsHeader.checkLength(docker.length)
                || (source != Source.DOCKER && DnsHeader.rcode(Memory.of(docker), 0) != Rcode.NOERROR)) {
            return response;
        }
        if (isStream || docker.length <= MAX_DATAGRAM) {
            return docker;
        }
        // The response is too large for UDP. Set the TC flag, so that the client retries over TCP.
        byte[] truncated = response.clone();
        Memory header = Memory.of(truncated);
        DnsHeader.setFlags(header, 0, (DnsHeader.flags(header, 0) & ~DnsHeader.RCODE) | DnsHeader.TRUNCATED);
        return truncated;
    }
}
