package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.lb.dns.internal.Records;
import io.dunlin.vxlan.wire.Memory;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the host's DNS search domains to single-label names, such as {@code intranet}, that do not resolve on their
 * own. This is needed for musl, which skips the search domains when resolv.conf has {@code ndots:0}
 * ({@code name_from_dns_search} in lookup_name.c). Glibc tries them itself.
 *
 * <p>The response contains a CNAME record that maps the short name to the fully qualified name. Calls block the calling
 * thread.
 */
public final class SearchDomains {
    private static final int CNAME = 5;
    private static final int POINTER_TO_QUESTION = 0xc000 | DnsHeader.LENGTH;
    private static final int AUTHENTIC_DATA = 0x0020;
    private static final int MAX_NAME = 255;
    private static final int MAX_LABEL = 63;
    private static final int SOA_NUMBERS = 20;

    private final Upstreams upstreams;
    private final Supplier<List<String>> domains;

    /**
     * Creates a resolver that queries the given upstream servers.
     *
     * @param domains supplies the current search domains
     */
    public SearchDomains(Upstreams upstreams, Supplier<List<String>> domains) {
        this.upstreams = upstreams;
        this.domains = domains;
    }

    List<String> domains() {
        return domains.get();
    }

    /**
     * Resolves a query like {@link Upstreams#ask(byte[], boolean, long)}. The time limit applies to each search domain
     * separately.
     */
    byte @Nullable [] resolve(byte[] query, boolean isStream, long maxNanos) {
        byte[] answer = upstreams.ask(query, isStream, maxNanos);
        if (answer == null || rcode(answer) == Rcode.NOERROR || !isSingleLabel(query)) {
            return answer;
        }
        for (String domain : domains.get()) {
            byte[] qualified = qualified(query, domain);
            byte[] found = qualified == null ? null : upstreams.ask(qualified, isStream, maxNanos);
            if (found != null && rcode(found) == Rcode.NOERROR) {
                return aliasResponse(query, found);
            }
        }
        return answer;
    }

    private static int rcode(byte[] answer) {
        return DnsHeader.rcode(Memory.of(answer), 0);
    }

    /** Returns whether the query is an A or AAAA query for a single-label name. */
    private static boolean isSingleLabel(byte[] query) {
        int end = new Records(query).end();
        int label = query[DnsHeader.LENGTH];
        int type = Memory.of(query).u16(end - 4);
        return label > 0
                && DnsHeader.LENGTH + 1 + label + 1 + 4 == end
                && (type == RecordType.A || type == RecordType.AAAA);
    }

    /** Returns the query with the domain appended to its name, or null if the resulting name is invalid. */
    private static byte @Nullable [] qualified(byte[] query, String domain) {
        int root = DnsHeader.LENGTH + 1 + query[DnsHeader.LENGTH];
        var message = new ByteArrayOutputStream();
        message.write(query, 0, root);
        String relative = domain.endsWith(".") ? domain.substring(0, domain.length() - 1) : domain;
        for (String label : relative.split("\\.", -1)) {
            byte[] bytes = label.getBytes(StandardCharsets.US_ASCII);
            if (bytes.length == 0 || bytes.length > MAX_LABEL) {
                return null;
            }
            message.write(bytes.length);
            message.writeBytes(bytes);
        }
        if (message.size() + 1 - DnsHeader.LENGTH > MAX_NAME) {
            return null;
        }
        message.write(query, root, query.length - root);
        return message.toByteArray();
    }

    /**
     * Converts the response for the fully qualified name into a response for the short name. DNS name compression is
     * removed, because the names move to different offsets in the new message.
     */
    private static byte[] aliasResponse(byte[] query, byte[] found) {
        var message = new ByteArrayOutputStream();
        message.write(found, 0, DnsHeader.LENGTH);
        message.write(query, DnsHeader.LENGTH, new Records(query).end() - DnsHeader.LENGTH);
        int alias = message.size();
        var records = new Records(found);
        write(
                message,
                new byte[] {(byte) (POINTER_TO_QUESTION >> 8), (byte) POINTER_TO_QUESTION},
                CNAME,
                0,
                records.nameAt(DnsHeader.LENGTH));
        Memory memory = Memory.of(found);
        int answers = 1;
        int authorities = 0;
        int shortest = Integer.MAX_VALUE;
        while (records.next()) {
            byte[] data = data(found, records);
            if (data.length > 0) {
                int ttl = memory.i32(records.ttlAt());
                write(message, records.nameAt(records.start()), records.type(), ttl, data);
                shortest = Math.min(shortest, Math.max(ttl, 0));
                answers += records.section() == Records.ANSWER ? 1 : 0;
                authorities += records.section() == Records.AUTHORITY ? 1 : 0;
            }
        }
        byte[] bytes = message.toByteArray();
        Memory answer = Memory.of(bytes);
        answer.i32(alias + 6, answers + authorities == 1 ? 0 : shortest);
        DnsHeader.setId(answer, 0, DnsHeader.id(Memory.of(query), 0));
        // Clear the AD flag, because the synthesized CNAME record is not authenticated by DNSSEC.
        DnsHeader.setFlags(answer, 0, DnsHeader.flags(answer, 0) & ~AUTHENTIC_DATA);
        DnsHeader.setCounts(answer, 0, 1, answers, authorities, 0);
        return bytes;
    }

    /** Returns the RDATA of the current record, or an empty array if the record should be omitted from the response. */
    private static byte[] data(byte[] found, Records records) {
        boolean isAnswer = records.section() == Records.ANSWER;
        int type = records.type();
        if (isAnswer && (type == RecordType.A || type == RecordType.AAAA)) {
            return Arrays.copyOfRange(found, records.dataAt(), records.end());
        }
        if (isAnswer && type == CNAME) {
            return records.nameAt(records.dataAt());
        }
        if (records.section() == Records.AUTHORITY && type == RecordType.SOA) {
            // Clients ignore the SOA record's MNAME and RNAME fields, so both are set to the root domain.
            byte[] data = new byte[2 + SOA_NUMBERS];
            System.arraycopy(found, records.end() - SOA_NUMBERS, data, 2, SOA_NUMBERS);
            return data;
        }
        return new byte[0];
    }

    private static void write(ByteArrayOutputStream message, byte[] name, int type, int ttl, byte[] data) {
        message.writeBytes(name);
        byte[] fields = new byte[10];
        Memory memory = Memory.of(fields);
        memory.i32(0, type << 16 | RecordType.CLASS_IN);
        memory.i32(4, ttl);
        memory.u16(8, data.length);
        message.writeBytes(fields);
        message.writeBytes(data);
    }
}
