package io.dunlin.docker.dns;

import io.dunlin.lb.dns.DnsHeader;
import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.Rcode;
import io.dunlin.lb.dns.Zone;
import io.dunlin.vxlan.wire.Memory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;

/**
 * Decides whether the overlay or Docker's embedded resolver answers one query of a container.
 *
 * <p>The overlay is consulted first, because Docker sends every name that it does not know to the host's servers. That would leak the
 * overlay's names, and make them depend on those servers.
 */
final class Lookup {
    /** The largest message that is handled over UDP. */
    static final int MAX_DATAGRAM = 4096;

    private enum Source {
        /** The overlay's response is final. */
        OVERLAY,
        /** Docker's response is used if it is positive; otherwise the overlay's response is used. */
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
     */
    static Optional<Lookup> of(byte[] query, boolean isStream, Optional<Zone> zone, Predicate<String> isLocal) {
        int capacity = Math.max(query.length, isStream ? DnsResponder.MAX_MESSAGE : MAX_DATAGRAM);
        Memory message = Memory.of(Arrays.copyOf(query, capacity));
        var responder = new DnsResponder();
        int length = zone.map(names -> isStream
                        ? responder.answerStream(message, 0, query.length, capacity, names)
                        : responder.answerDatagram(message, 0, query.length, capacity, names))
                .orElse(DnsResponder.ASK_UPSTREAM);
        boolean isForeign = length == DnsResponder.ASK_UPSTREAM;
        if (isForeign) {
            length = responder.fail(message, 0, query.length);
        }
        if (length == DnsResponder.NO_ANSWER) {
            return Optional.empty();
        }
        Source source = isForeign ? Source.DOCKER : source(message, isLocal);
        return Optional.of(new Lookup(source, message.toArray(0, length)));
    }

    private static Source source(Memory response, Predicate<String> isLocal) {
        return switch (DnsHeader.rcode(response, 0)) {
            case Rcode.NOERROR -> isLocal.test(name(response)) ? Source.DOCKER_FIRST : Source.OVERLAY;
            // An internal network offers no recursion and returns NXDOMAIN for all unknown names, even those that
            // Docker knows.
            case Rcode.NXDOMAIN ->
                (DnsHeader.flags(response, 0) & DnsHeader.RECURSION_AVAILABLE) == 0
                        ? Source.DOCKER_FIRST
                        : Source.OVERLAY;
            default -> Source.DOCKER_FIRST;
        };
    }

    /** Reads the name of a question that the responder has validated. */
    private static String name(Memory response) {
        var name = new StringJoiner(".");
        for (int at = DnsHeader.LENGTH; response.u8(at) != 0; at += 1 + response.u8(at)) {
            name.add(new String(response.toArray(at + 1, response.u8(at)), StandardCharsets.ISO_8859_1));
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
        byte[] truncated = response.clone(); // The client retries over TCP.
        Memory header = Memory.of(truncated);
        DnsHeader.setFlags(header, 0, (DnsHeader.flags(header, 0) & ~DnsHeader.RCODE) | DnsHeader.TRUNCATED);
        return truncated;
    }
}
