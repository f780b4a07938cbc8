package io.dunlin.overlay.attach;

import io.dunlin.gossip.log.PrintableLog;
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
        if (service == null || (wanted.policy().isOpen() && wanted.ruleMode() != RuleMode.OWN)) {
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

    /** Replaces or removes the service's shared rules, if the program asks for that. Returns whether they have changed. */
    boolean afterStart(OverlayNetwork network) throws IOException {
        String service = wanted.spec().service();
        boolean shares = switch (wanted.ruleMode()) {
            case SHARED -> !wanted.policy().isOpen();
            case CLEAR -> true;
            case OWN -> false;
        };
        if (service == null || !shares) {
            return false;
        }
        AccessPolicy before;
        try {
            before = network.policies().share(service, wanted.policy());
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        boolean hasChanged = !before.equals(wanted.policy());
        if (hasChanged && !before.isOpen()) {
            LOG.warn(
                    "replacing the rules of service {} on all nodes: {}, instead of {}",
                    service,
                    wanted.policy(),
                    before);
        }
        return hasChanged;
    }
}
