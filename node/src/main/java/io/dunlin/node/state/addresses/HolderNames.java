package io.dunlin.node.state.addresses;

import io.dunlin.lb.internal.LegalName;
import java.util.Locale;

/**
 * Builds the names that identify address allocations. An endpoint's allocation uses the endpoint name. A service's
 * virtual IP allocation uses the name returned by {@link #ofVips}.
 */
public final class HolderNames {
    /**
     * The name prefix for a service's virtual IP allocation. It is not valid in an endpoint name, so the two cannot
     * collide.
     */
    private static final String VIP = "vip:";

    /** Stands for holders whose names are not known. */
    static final String UNNAMED = "unnamed.0";

    private HolderNames() {}

    /** Returns the form in which holders are compared. The names of services ignore case. */
    static String normalize(String holder) {
        return isVips(holder) ? holder.toLowerCase(Locale.ROOT) : holder;
    }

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
