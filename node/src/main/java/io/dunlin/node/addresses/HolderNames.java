package io.dunlin.node.addresses;

import io.dunlin.lb.LegalName;

/**
 * Builds the names under which addresses are allocated. An endpoint's addresses are allocated under the endpoint's
 * name, and a service's virtual IPs under the name returned by {@link #ofVips}.
 */
public final class HolderNames {
    /**
     * The prefix of the name under which a service's virtual IPs are allocated. It cannot occur in an endpoint name.
     */
    private static final String VIP = "vip:";

    private HolderNames() {}

    public static String ofVips(String service) {
        return VIP + service;
    }

    public static boolean isVips(String holder) {
        return holder.startsWith(VIP);
    }

    static boolean isHolder(String name) {
        return LegalName.isLegal(name.startsWith(VIP) ? name.substring(VIP.length()) : name);
    }

    /**
     * Describes the endpoint or service that an allocation belongs to, for use in messages. Examples are
     * {@code endpoint "web.1"} and {@code service "web"}.
     */
    public static String describe(String holder) {
        return holder.startsWith(VIP)
                ? "service \"" + holder.substring(VIP.length()) + "\""
                : "endpoint \"" + holder + "\"";
    }
}
