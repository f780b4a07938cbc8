package io.dunlin.agent.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dunlin.agent.log.Console;
import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.lb.dns.internal.Records;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.internal.ResolvConf;
import io.dunlin.lb.dns.upstream.internal.SocketExchange;
import io.dunlin.lb.dns.upstream.internal.Upstreams;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Hides the Services that list the members from reverse lookups. CoreDNS gives a pod one PTR record for each Service that
 * selects it, in any order, and the C library returns only the first.
 */
final class ReverseNames {
    private static final int MAX_QUERY_BYTES = 128;

    private ReverseNames() {}

    static boolean isOfMemberService(String name) {
        return name.contains(".dunlin-permissive.") || name.contains(".dunlin-strict.");
    }

    /** Returns the name that an address would have without those Services, or, as the JDK does, its text if it has none. */
    static String otherNameOf(InetAddress address) {
        try {
            UpstreamConfig servers =
                    ResolvConf.upstream(Files.readString(Path.of("/etc/resolv.conf"), ISO_8859_1), _ -> 0, _ -> {});
            var random = new SecureRandom();
            byte[] response = new Upstreams(
                            () -> servers,
                            _ -> false,
                            new SocketExchange(random, System::nanoTime),
                            random,
                            System::nanoTime)
                    .ask(query(address), true);
            for (String name : response == null ? List.<String>of() : names(response)) {
                if (!isOfMemberService(name)
                        && Arrays.asList(InetAddress.getAllByName(name)).contains(address)) {
                    return name;
                }
            }
        } catch (IOException | SecurityException e) {
            Console.log(Console.Level.DEBUG, "cannot look up the names of " + address.getHostAddress(), e);
        }
        return address.getHostAddress();
    }

    static byte[] query(InetAddress address) {
        byte[] bytes = address.getAddress();
        var labels = new ArrayList<String>();
        for (int i = bytes.length - 1; i >= 0; i--) {
            labels.addAll(
                    bytes.length == 4
                            ? List.of(Integer.toString(bytes[i] & 0xff))
                            : List.of(Integer.toHexString(bytes[i] & 0xf), Integer.toHexString(bytes[i] >> 4 & 0xf)));
        }
        labels.addAll(List.of(bytes.length == 4 ? "in-addr" : "ip6", "arpa", ""));
        var query = ByteBuffer.allocate(MAX_QUERY_BYTES)
                .putChar(DnsHeader.FLAGS, (char) DnsHeader.RECURSION_DESIRED)
                .putChar(DnsHeader.QUESTIONS, (char) 1)
                .position(DnsHeader.LENGTH);
        labels.forEach(label -> query.put((byte) label.length()).put(label.getBytes(ISO_8859_1)));
        query.putChar((char) RecordType.PTR).putChar((char) RecordType.CLASS_IN);
        return Arrays.copyOf(query.array(), query.position());
    }

    static List<String> names(byte[] response) {
        var names = new ArrayList<String>();
        for (var records = new Records(response); records.next(); ) {
            if (records.type() == RecordType.PTR) {
                byte[] name = records.nameAt(records.dataAt());
                var labels = new ArrayList<String>();
                for (int at = 0; at < name.length && name[at] != 0; at += 1 + name[at]) {
                    labels.add(new String(name, at + 1, name[at], ISO_8859_1));
                }
                if (!labels.isEmpty()) {
                    names.add(String.join(".", labels));
                }
            }
        }
        return names;
    }
}
