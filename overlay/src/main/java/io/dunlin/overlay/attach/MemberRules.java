package io.dunlin.overlay.attach;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.RuleMode;
import java.io.IOException;

/** Applies the access rules with which a program starts. Until the start has succeeded, they affect no other node. */
final class MemberRules {
    private static final PrintableLog LOG = PrintableLog.of(MemberRules.class);

    private final EndpointSettings wanted;

    MemberRules(EndpointSettings wanted) {
        this.wanted = wanted;
    }

    /** Guards the program's endpoint from its first packet. */
    void beforeAttach(OverlayNetwork network) throws IOException {
        String service = wanted.spec().service();
        if (service == null || wanted.ruleMode() != RuleMode.OWN) {
            return;
        }
        AccessPolicy shared = network.policies().get(service);
        if (wanted.policy().isOpen() && !shared.isOpen()) {
            LOG.warn(
                    "this program accepts every caller, because it enforces only its own rules and has none;"
                            + " the shared rules of service {} are: {}",
                    service,
                    shared);
        }
        try {
            network.policies().setOwn(service, wanted.policy());
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Removes the service's shared rules, if the program asks for that. Returns whether it had any. */
    boolean afterStart(OverlayNetwork network) throws IOException {
        String service = wanted.spec().service();
        if (service == null || wanted.ruleMode() != RuleMode.CLEAR) {
            return false;
        }
        AccessPolicy before;
        try {
            before = network.policies().share(service, AccessPolicy.OPEN);
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (!before.isOpen()) {
            LOG.warn("removing the shared rules of service {} on all nodes: {}", service, before);
        }
        return !before.isOpen();
    }
}
