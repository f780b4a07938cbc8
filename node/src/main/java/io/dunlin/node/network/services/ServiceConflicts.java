package io.dunlin.node.network.services;

import io.dunlin.lb.FlowTimeouts;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/** Compares two definitions of a service, and describes them for the message about a conflict. */
public final class ServiceConflicts {
    private ServiceConflicts() {}

    /** Returns whether a request fits an existing service. It need not name the virtual IPs. */
    public static boolean matches(ServiceSpec requested, ServiceSpec existing) {
        return isEquivalent(requested, existing)
                && (requested.vips().isEmpty() || requested.vips().equals(existing.vips()));
    }

    /** Returns whether the specifications differ at most in their virtual IPs and in the case of their names. */
    static boolean isEquivalent(ServiceSpec one, ServiceSpec other) {
        return one.name().equalsIgnoreCase(other.name())
                && with(one, other.name(), List.of()).equals(with(other, other.name(), List.of()));
    }

    static ServiceSpec with(ServiceSpec spec, String name, List<IpAddress> vips) {
        return new ServiceSpec(
                name,
                spec.mode(),
                vips,
                spec.ports(),
                spec.strategy(),
                spec.prefersLocal(),
                spec.timeouts(),
                spec.health());
    }

    /** Returns a human-readable summary of all settings except the name. */
    public static String describe(ServiceSpec spec) {
        var text = new StringBuilder(spec.mode().text());
        spec.vips().forEach(vip -> text.append(' ').append(vip));
        text.append(spec.ports().isEmpty() ? ", all ports" : ", ports");
        spec.ports().forEach(port -> text.append(' ').append(port));
        text.append(", ").append(spec.strategy().text());
        if (spec.prefersLocal()) {
            text.append(", prefers local");
        }
        if (!spec.timeouts().equals(FlowTimeouts.DEFAULT)) {
            text.append(", ").append(spec.timeouts());
        }
        return text.append(spec.health() == null ? "" : ", health " + spec.health())
                .toString();
    }
}
