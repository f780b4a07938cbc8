package io.dunlin.lb.dns;

import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.dns.internal.DnsName;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;

/**
 * The DNS settings of a network. Immutable; the modifier methods return a copy.
 *
 * @param network the network's name, which is an optional suffix of every name in the zone
 * @param subnets the network's subnets. The zone is authoritative for reverse lookups in them, including those of
 *     unassigned addresses
 * @param isInternal whether unknown names get NXDOMAIN instead of being forwarded upstream
 * @param ttlSeconds the TTL of answers, from 0 to 604,800 (one week). A shorter TTL propagates removals sooner, and a
 *     longer one causes fewer queries
 */
public record ZoneSpec(String network, List<Cidr> subnets, boolean isInternal, int ttlSeconds) {
    /**
     * The default TTL. It is long enough for a busy client to reuse an answer for many connections, and short enough
     * for changes to appear promptly.
     */
    public static final int DEFAULT_TTL_SECONDS = 5;

    /** The TTL cap recommended by RFC 8767 section 4. */
    private static final int MAX_TTL_SECONDS = 604_800;

    public ZoneSpec {
        subnets = List.copyOf(subnets);
        if (DnsName.encode(network).length == 0) {
            throw new IllegalArgumentException(
                    "network name \"" + Excerpt.of(network)
                            + "\" is not a valid DNS name: expected up to 253 ASCII characters, in dot-separated labels of 1 to 63 characters");
        }
        if (ttlSeconds < 0 || ttlSeconds > MAX_TTL_SECONDS) {
            throw new IllegalArgumentException(
                    "invalid TTL " + ttlSeconds + " s: expected 0 to " + MAX_TTL_SECONDS + " s");
        }
    }

    /** Returns the specification of a zone that is not internal, with no subnets and the default TTL. */
    public static ZoneSpec named(String network) {
        return new ZoneSpec(network, List.of(), false, DEFAULT_TTL_SECONDS);
    }

    public ZoneSpec subnets(List<Cidr> subnets) {
        return new ZoneSpec(network, subnets, isInternal, ttlSeconds);
    }

    /** Returns a copy for an internal network, in which unknown names get NXDOMAIN and are not forwarded. */
    public ZoneSpec internal() {
        return new ZoneSpec(network, subnets, true, ttlSeconds);
    }

    public ZoneSpec ttlSeconds(int seconds) {
        return new ZoneSpec(network, subnets, isInternal, seconds);
    }
}
