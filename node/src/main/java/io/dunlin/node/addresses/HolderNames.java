package io.dunlin.node.addresses;

import io.dunlin.lb.LegalName;

/**
 * The names to which addresses are allocated. An endpoint uses its own name, and the virtual IPs of a service use the
 * name returned by {@link #ofVips}.
 */
public final class HolderNames {
    /** The prefix for service names, which cannot occur in an endpoint's name. */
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

    /** Describes a holder for messages, for example {@code endpoint "web.1"} or {@code service "web"}. */
    public static String text(String holder) {
        return holder.startsWith(VIP)
                ? "service \"" + holder.substring(VIP.length()) + "\""
                : "endpoint \"" + holder + "\"";
    }
}
