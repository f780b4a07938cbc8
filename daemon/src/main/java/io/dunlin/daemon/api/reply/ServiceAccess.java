package io.dunlin.daemon.api.reply;

import io.dunlin.daemon.config.AccessMode;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import java.util.List;

/**
 * The access rules of a service that has any, and their effect on the replying node.
 *
 * @param allowFrom the rules, in their canonical form
 * @param mode {@code enforce} or {@code audit}
 * @param denied the number of packets to the replying node's backends that the rules have refused
 * @param audited the number of packets to the replying node's backends that passed only because of the audit mode
 */
public record ServiceAccess(List<String> allowFrom, String mode, long denied, long audited) {
    public static ServiceAccess of(AccessPolicy policy, long denied, long audited) {
        List<String> rules = policy.rules().stream().map(AccessRule::toString).toList();
        return new ServiceAccess(rules, AccessMode.of(policy).text(), denied, audited);
    }
}
