package io.dunlin.gossip.sockets;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Looks up the current addresses of a host name. The JDK caches an answer for 30 s and a failure for 10 s, and those
 * settings belong to the application. However, its cache is case-sensitive, and host names are not (RFC 4343). Lookups
 * therefore cycle through spellings of the name, each of which has expired before it is used again.
 */
public final class HostLookup {
    /** Five letters give 32 spellings, which is one for each second of the cycle. */
    private static final int VARIED_LETTERS = 5;

    private static final int CYCLE_SECONDS = 32;

    private HostLookup() {}

    /** Blocks until the resolver has answered, and returns at least one address. */
    public static List<InetAddress> addresses(String host, long nowNanos) throws UnknownHostException {
        try {
            return List.of(InetAddress.getAllByName(spelling(host, nowNanos)));
        } catch (UnknownHostException _) {
            return List.of(InetAddress.getAllByName(host)); // An application's own resolver may be case-sensitive.
        }
    }

    static String spelling(String host, long nowNanos) {
        if (host.indexOf(':') >= 0) {
            return host; // The scope of an IPv6 address is case-sensitive.
        }
        int second = Math.floorMod(TimeUnit.NANOSECONDS.toSeconds(nowNanos), CYCLE_SECONDS);
        char[] name = host.toCharArray();
        // The highest bit comes first, so that the spellings of a short name are spread evenly over the cycle.
        int bit = VARIED_LETTERS - 1;
        for (int i = 0; i < name.length && bit >= 0; i++) {
            char lower = Character.toLowerCase(name[i]);
            if (lower >= 'a' && lower <= 'z') {
                name[i] = ((second >> bit) & 1) == 0 ? lower : Character.toUpperCase(lower);
                bit--;
            }
        }
        return new String(name);
    }
}
