package io.dunlin.cli.service;

import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.node.AccessRule;
import java.util.List;

/** Points out valid access rules whose effect is easily overlooked. */
public final class AccessWarnings {
    private AccessWarnings() {}

    /**
     * Returns the warnings about a service that has just been created or updated.
     *
     * @param change the update that was applied to the rules
     */
    public static List<String> of(ServicesReply.Service service, AccessChange change) {
        ServiceAccess access = service.access();
        if (access == null) {
            return change.allowFromRemove().isEmpty()
                    ? List.of()
                    : List.of("warning: service " + service.name()
                            + " has no access rules left, so it accepts everything");
        }
        PublishedPorts published = service.endpoint();
        if (published != null
                && !published.format().isEmpty()
                && access.allowFrom().stream().noneMatch(AccessWarnings::mayAdmitOutside)) {
            return List.of("warning: service " + service.name() + " publishes " + published.format()
                    + ", but no access rule admits the clients of published ports: add the rule \"outside\"");
        }
        return List.of();
    }

    /** Returns the notices about a service that has just been removed, given its state before the removal. */
    public static List<String> ofRemoval(ServicesReply.Service service) {
        if (service.access() == null
                || service.backends().isEmpty()
                || service.maker().equals(ServicesReply.SWARM)) {
            return List.of();
        }
        return List.of("the access rules of service " + service.name()
                + " stay in force, because it still has backends: remove them with"
                + " \"overlay-node service update --network " + service.network() + " --allow-all " + service.name()
                + "\"");
    }

    private static boolean mayAdmitOutside(String rule) {
        AccessRule.Kind kind = AccessRule.parse(rule).kind();
        return kind == AccessRule.Kind.OUTSIDE || kind == AccessRule.Kind.SUBNET;
    }
}
